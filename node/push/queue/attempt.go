package queue

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/actors/link"
	"muster/clients/wire"
)

const (
	// Apple disconnects a sender that causes many errors, so a bad token is not tried again at once.
	badTokenFor   = time.Hour
	setupErrorFor = 5 * time.Minute // instead, if the operator may be fixing the cause
	maxBadTokens  = 10_000
)

type rejection struct {
	until  time.Time
	answer string
}

// push is one notification for one device.
type push struct {
	Notification
	to      wire.PushDevice
	address string
	hash    deviceID
	event   *link.Event // nil for a test
}

// noDevices is in the JSON of an event for a user without a push token. In a user's text, its quotes would be escaped.
const noDevices = `"devices":[]`

// pushesOf returns an event's pushes for this service.
func (l *lane) pushesOf(e *link.Event) (pushes []*push) {
	if strings.Contains(e.Json, noDevices) { // every lane reads every event, and decoding is most of that
		return nil
	}
	n := Notification{App: e.App, User: e.User, Cancel: e.Type == wire.EventPushCancel, At: time.UnixMilli(e.At)}
	if !n.Cancel && e.Type != wire.EventPushRequest || json.Unmarshal([]byte(e.Json), &n.PushEvent) != nil {
		return nil
	}
	n.Expires = n.At.Add(l.TTL)
	if own := time.UnixMilli(n.ExpiresAt); n.ExpiresAt != 0 && own.Before(n.Expires) {
		n.Expires = own
	}
	for _, d := range n.Devices {
		if address := l.Provider.Address(&n, d); address != "" {
			pushes = append(pushes, &push{n, d, address, deviceOf(address), e})
		}
	}
	return pushes
}

// load reads a push as its event is stored now. It returns nil if the event or the push no longer exists.
func (l *lane) load(shard uint32, d deviceID, seq uint64) (*push, error) {
	events, _, err := l.Store.ReadEvents(shard, seq-1, 1)
	if err != nil || len(events) == 0 || events[0].Seq != seq {
		return nil, err
	}
	pushes := l.pushesOf(events[0])
	if i := slices.IndexFunc(pushes, func(p *push) bool { return p.hash == d }); i >= 0 {
		return pushes[i], nil
	}
	return nil, nil
}

// timeLeft returns for how long a push may still be sent.
func (l *lane) timeLeft(p *push) time.Duration {
	if p.Lobby != "" {
		return p.Expires.Sub(l.cfg.Now()) - time.Second // providers count in whole seconds
	}
	return p.Expires.Sub(l.cfg.Now()) + l.Family.Late
}

// attempt tries a push once, unless it has become obsolete. The push that it returns may be nil.
func (l *lane) attempt(ctx context.Context, shard uint32, d deviceID, seq uint64) (*push, Result) {
	p, err := l.load(shard, d, seq)
	switch {
	case err != nil:
		return nil, Unsent("", Retrying, "")
	case p == nil:
		return nil, Unsent("", Withdrawn, "")
	case l.timeLeft(p) < 0:
		return p, Unsent("", Expired, "")
	}
	if answer := l.recentRejection(d); answer != "" {
		return p, Unsent("", BadToken, "not sent, because of an earlier answer: "+answer)
	}
	event, withdrawn, err := l.cfg.Users.ReviewPush(ctx, p.event, p.PushEvent, p.to)
	switch {
	case err != nil:
		return nil, Unsent("", Retrying, "")
	case withdrawn != "":
		return p, Unsent("", Withdrawn, withdrawn)
	}
	p.PushEvent = event
	if l.cfg.HidePreviews {
		p.Preview, p.Files, p.FileKind = "", 0, ""
	}
	return p, l.request(ctx, p)
}

// request has the provider send a push, and acts on what the answer says about the token.
func (l *lane) request(ctx context.Context, p *push) Result {
	r := l.send(ctx, p)
	if r.Repeat {
		p.Repeated = true
		r = l.send(ctx, p)
	}
	if errors.Is(ctx.Err(), context.Canceled) {
		return Unsent("", Retrying, "")
	}
	if r.Outcome == Gone {
		l.cfg.Users.DropPushToken(p.App, p.User, p.to.Token, r.InvalidAt)
	}
	l.report(r)
	l.noteRejection(p.hash, r)
	return r
}

// report counts and logs an error.
func (l *lane) report(r Result) {
	if r.Scope == "" {
		return
	}
	m := l.metrics[l.Family]
	m.errors.WithLabelValues(l.Name, string(r.Scope)).Inc()
	write, message := l.cfg.Log.Warn, "push: a notification was rejected"
	switch {
	case r.Outcome == Gone:
		return
	case r.againstKey():
		write, message = l.cfg.Log.Error, "push: the key was rejected; check it, its options and the clock"
	case r.Setup:
		m.setupErrors.WithLabelValues(l.Name).Inc()
		write, message = l.cfg.Log.Error, "push: some devices cannot be reached with this configuration"
	case r.Outcome == Retrying:
		message = "push: delivery failed"
	}
	if _, ok := l.logged.Allow(message + r.Hint); ok {
		write(message, "service", l.Name, "scope", r.Scope, "outcome", r.Outcome, "answer", r.Answer)
	}
}

// send counts a request, and removes the device's token from the answer, which may quote the request.
func (l *lane) send(ctx context.Context, p *push) Result {
	r := l.Provider.Send(ctx, &p.Notification, p.to.Token)
	if r.Status != "" {
		l.metrics[l.Family].requests.WithLabelValues(l.Name, r.Status).Inc()
	}
	for _, secret := range []string{p.to.Token, p.address} {
		if len(secret) >= 16 { // a shorter one is not real, and could match ordinary words
			r.Answer = strings.ReplaceAll(r.Answer, secret, "[token]")
		}
	}
	r.Answer = fmt.Sprintf("%.400s", strings.ToValidUTF8(strings.Join(strings.Fields(r.Answer), " "), "?"))
	return r
}

// noteRejection remembers a bad token, or forgets one that a test has shown to work.
func (l *lane) noteRejection(d deviceID, r Result) {
	l.badMu.Lock()
	defer l.badMu.Unlock()
	if r.Outcome != BadToken || r.Status == "" {
		delete(l.badTokens, d)
		return
	}
	if l.badTokens == nil || len(l.badTokens) >= maxBadTokens {
		l.badTokens = map[deviceID]rejection{}
	}
	skip := badTokenFor
	if r.Setup {
		skip = setupErrorFor
	}
	l.badTokens[d] = rejection{time.Now().Add(skip), r.Answer}
}

// recentRejection returns the answer with which the service has recently rejected a token, or "".
func (l *lane) recentRejection(d deviceID) string {
	l.badMu.Lock()
	defer l.badMu.Unlock()
	if bad := l.badTokens[d]; time.Now().Before(bad.until) {
		return bad.answer
	}
	return ""
}

// record passes an attempt to the user's shard, for explain.
func (l *lane) record(p *push, r Result) link.PushDelivery {
	d := link.PushDelivery{
		At: l.cfg.Now().UTC(), Device: p.to.Device, Provider: p.to.Provider, About: p.CollapseKey, Offset: p.Offset,
		Cancel: p.Cancel, Outcome: string(r.Outcome), Answer: r.Answer,
	}
	l.cfg.Users.RecordPush(p.App, p.User, p.At.UnixMilli(), d)
	return d
}
