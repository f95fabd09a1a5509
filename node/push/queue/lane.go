package queue

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/hooks"
	"muster/internal/repeats"
)

const (
	stopFor = time.Minute // between the probes of a stopped service

	// Apple disconnects a sender that causes many errors, so a bad token is not tried again at once.
	badTokenFor  = time.Hour
	maxBadTokens = 10_000
)

// lane sends to one service.
type lane struct {
	*Sender
	Service
	Store Store

	feed    *hooks.Feed
	gate    *hooks.Gate
	stopped atomic.Bool // since the last accepted push, a result had Stop
	// Whatever goes wrong does so for many pushes, so each kind of message is logged once a minute.
	logged repeats.Filter

	badMu     sync.Mutex
	badTokens map[device]rejection
}

type rejection struct {
	at     time.Time
	answer string
}

func newLane(s *Sender, service Service) *lane {
	l := &lane{Sender: s, Service: service, Store: s.cfg.Store(service), gate: hooks.NewGate(Parallel)}
	l.logged = repeats.Filter{Interval: time.Minute, MaxKeys: 8} // more than there are kinds of message
	l.feed = hooks.NewShardFeed(l.Store, s.cfg.Log, l.openShard)
	s.metrics[l.Family].add(l)
	return l
}

// push is one notification for one device.
type push struct {
	Notification
	to      wire.PushDevice
	address string
	hash    device
	event   *link.Event // nil for a test
}

// pushesOf returns an event's pushes for this service.
func (l *lane) pushesOf(e *link.Event) (pushes []*push) {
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
func (l *lane) load(shard uint32, d device, seq uint64) (*push, error) {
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

// attempt tries a push once, and reports the result. It blocks while the whole service is paused. It calls slow from
// another goroutine if the request takes long.
func (l *lane) attempt(ctx context.Context, shard uint32, d device, e entry, slow func()) (r Result) {
	var p *push
	for {
		pause, err := l.gate.Pass(ctx, strconv.FormatUint(uint64(d), 16), func() (time.Duration, error) {
			defer time.AfterFunc(slowRequest, slow).Stop()
			p, r = l.reviewAndSend(ctx, shard, d, e.seq)
			return r.forGate()
		})
		if !hooks.IsBackingOff(err) {
			break
		}
		if p, r = l.loadCurrent(shard, d, e.seq); r.Outcome != "" {
			break
		}
		if !sleep(ctx, min(pause, l.timeLeft(p)+time.Second)) {
			break
		}
	}
	if ctx.Err() != nil {
		return Result{Outcome: Retrying}
	}
	if r.Outcome == Retrying && !e.since.IsZero() && time.Since(e.since) >= l.Family.Patience {
		r.Outcome = Failed
	}
	l.count(r.Outcome)
	if p != nil {
		l.record(p, r)
	}
	return r
}

// loadCurrent returns a push, and a result with an outcome if it cannot be sent. The push may then be nil.
func (l *lane) loadCurrent(shard uint32, d device, seq uint64) (*push, Result) {
	switch p, err := l.load(shard, d, seq); {
	case err != nil:
		return nil, Result{Outcome: Retrying}
	case p == nil:
		return nil, Result{Outcome: Withdrawn}
	case l.timeLeft(p) < 0:
		return p, Result{Outcome: Expired}
	default:
		return p, Result{}
	}
}

// reviewAndSend sends a push unless it has become obsolete. The push that it returns may be nil.
func (l *lane) reviewAndSend(ctx context.Context, shard uint32, d device, seq uint64) (*push, Result) {
	p, r := l.loadCurrent(shard, d, seq)
	if r.Outcome != "" {
		return p, r
	}
	if answer := l.recentRejection(d); answer != "" {
		return p, Result{Outcome: BadToken, Answer: "not sent, because of an earlier answer: " + answer}
	}
	event, withdrawn, err := l.cfg.Users.ReviewPush(ctx, p.event, p.PushEvent, p.to)
	switch {
	case err != nil:
		return nil, Result{Outcome: Retrying}
	case withdrawn != "":
		return p, Result{Outcome: Withdrawn, Answer: withdrawn}
	}
	p.PushEvent = event
	if l.cfg.HidePreviews {
		p.Preview = ""
	}
	return p, l.request(ctx, p)
}

// errNoEvidence tells the gate that an attempt says nothing about the service. The gate ignores canceled requests.
var errNoEvidence = fmt.Errorf("no evidence about the service: %w", context.Canceled)

// forGate returns what a result means for the whole service. Failures of many devices in a row pause it too.
func (r Result) forGate() (pause time.Duration, err error) {
	switch {
	case r.Stop:
		return stopFor, errors.New(r.Answer)
	case r.Pause > 0:
		return r.Pause, errors.New(r.Answer)
	case r.Status == "" || r.DeviceOnly:
		return 0, errNoEvidence
	case r.Outcome == Retrying:
		return 0, errors.New(r.Answer)
	}
	return 0, nil
}

// request has the provider send a push, and acts on what the answer says about the token or the service.
func (l *lane) request(ctx context.Context, p *push) Result {
	r := l.send(ctx, p)
	if r.Repeat {
		p.Repeated = true
		r = l.send(ctx, p)
	}
	if errors.Is(ctx.Err(), context.Canceled) {
		return Result{Outcome: Retrying}
	}
	log := func(write func(string, ...any), message string) {
		if _, ok := l.logged.Allow(message); ok {
			write(message, "service", l.Name, "outcome", r.Outcome, "answer", r.Answer)
		}
	}
	switch {
	case r.Stop:
		l.stopped.Store(true)
		log(l.cfg.Log.Error, "push: delivery is stopped; check the key, its options and the clock")
	case r.Outcome == Sent:
		l.stopped.Store(false)
	case r.Outcome == Gone:
		l.cfg.Users.DropPushToken(p.App, p.User, p.to.Token, r.InvalidAt)
	case r.Outcome == Retrying:
		log(l.cfg.Log.Warn, "push: delivery failed")
	case r.Outcome == Refused || r.Outcome == BadToken:
		log(l.cfg.Log.Warn, "push: a notification was rejected")
	}
	l.noteRejection(p.hash, r)
	return r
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
func (l *lane) noteRejection(d device, r Result) {
	l.badMu.Lock()
	defer l.badMu.Unlock()
	if r.Outcome != BadToken || r.Status == "" {
		delete(l.badTokens, d)
		return
	}
	if l.badTokens == nil || len(l.badTokens) >= maxBadTokens {
		l.badTokens = map[device]rejection{}
	}
	l.badTokens[d] = rejection{time.Now(), r.Answer}
}

// recentRejection returns the answer with which the service has recently rejected a token, or "".
func (l *lane) recentRejection(d device) string {
	l.badMu.Lock()
	defer l.badMu.Unlock()
	if bad, ok := l.badTokens[d]; ok && time.Since(bad.at) < badTokenFor {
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
