package webpush

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/hooks"
	"muster/edge/pushqueue"
)

const (
	parallel  = 64 // requests at once to one service
	timeout   = 10 * time.Second
	maxAnswer = 16 << 10 // bytes of its headers, and of its body

	late = time.Minute // how long after its expiry a push is still sent, with a TTL of 0
)

// errThrottled is the answer 429, which push services apply to a single subscription.
var errThrottled = errors.New("the push service is throttling a subscription (HTTP 429)")

// pushesOf finds the subscriptions with this service in an event. There are none in push.cancel: browsers punish a push
// that shows nothing.
func (l *lane) pushesOf(e *link.Event) (pushes []pushqueue.Push) {
	var event wire.PushEvent
	if e.Type != wire.EventPushRequest || json.Unmarshal([]byte(e.Json), &event) != nil {
		return nil
	}
	expires := time.UnixMilli(e.At).Add(l.cfg.TTL)
	if own := time.UnixMilli(event.ExpiresAt); event.ExpiresAt != 0 && own.Before(expires) {
		expires = own
	}
	for _, d := range event.Devices {
		if d.Provider != wire.WebPush {
			continue
		}
		if to, err := l.cfg.Services.parse(d.Token); err == nil && to.service == l.name {
			p := &push{&event, to, e.App, e.User, expires}
			pushes = append(pushes, pushqueue.Push{
				Address: to.Endpoint,
				Send:    func(ctx context.Context) (bool, time.Duration) { return l.send(ctx, p) },
			})
		}
	}
	return pushes
}

// key waits for the public VAPID key; "": ctx has ended.
func (l *lane) key(ctx context.Context) string {
	for try := 1; ctx.Err() == nil; try++ {
		key, err := l.vapid.publicKey(ctx)
		if err == nil {
			return key
		}
		l.warn(ctx, "web push: delivery is waiting for the VAPID key", "error", err)
		sleep(ctx, hooks.BackOff(try))
	}
	return ""
}

// send makes one attempt, and counts the outcome unless the push should be retried. It blocks while the whole service
// is paused.
func (l *lane) send(ctx context.Context, p *push) (retry bool, after time.Duration) {
	key := l.key(ctx)
	for ctx.Err() == nil {
		var result outcome
		var err error
		switch {
		case p.to.Key != key: // the service would reject it; the page subscribes again
			result = otherKey
		case l.cfg.Now().Sub(p.expires) > late:
			result = expired
		default:
			result, after, err = l.tryThroughGate(ctx, p)
		}
		if err == nil {
			l.count(result)
			return false, 0
		}
		if !hooks.Held(err) {
			l.warn(ctx, "web push: delivery failed", "error", err)
			break
		}
		sleep(ctx, min(after, p.expires.Sub(l.cfg.Now())+late+time.Second))
	}
	return true, after
}

// tryThroughGate is try, unless the service is paused. A throttled subscription's Retry-After does not pause the
// service, but failures of many subscriptions in a row do.
func (l *lane) tryThroughGate(ctx context.Context, p *push) (result outcome, after time.Duration, err error) {
	pause, err := l.gate.Pass(ctx, p.to.Endpoint, func() (_ time.Duration, err error) {
		if result, after, err = l.try(ctx, p, false); errors.Is(err, errThrottled) {
			return 0, err
		}
		return after, err
	})
	return result, max(after, pause), err
}

func (l *lane) count(o outcome) { l.pushes.WithLabelValues(l.name, string(o)).Inc() }

// try makes a request. It returns an error if the push should be retried.
func (l *lane) try(ctx context.Context, p *push, short bool) (_ outcome, retryAfter time.Duration, err error) {
	r, err := l.request(ctx, p, short)
	if err != nil {
		l.warn(ctx, "web push: cannot build the request", "error", err)
		return refused, 0, nil
	}
	resp, err := l.client.Do(r)
	if err != nil {
		l.requests.WithLabelValues(l.name, "error").Inc()
		if with := (*url.Error)(nil); errors.As(err, &with) {
			err = with.Err // without the endpoint, which is a secret
		}
		return "", 0, err
	}
	answer, _ := io.ReadAll(io.LimitReader(resp.Body, maxAnswer)) // for the log alone
	_ = resp.Body.Close()
	l.requests.WithLabelValues(l.name, strconv.Itoa(resp.StatusCode)).Inc()
	switch status := resp.StatusCode; {
	case status/100 == 2:
		return sent, 0, nil
	case status == http.StatusNotFound || status == http.StatusGone:
		l.cfg.Drop(p.app, p.user, p.to.token)
		return gone, 0, nil
	case status == http.StatusRequestEntityTooLarge && !short:
		return l.try(ctx, p, true)
	case status == http.StatusTooManyRequests:
		retryAfter, _ = hooks.Refusal(resp, l.cfg.Now())
		return "", retryAfter, errThrottled
	case status == http.StatusRequestTimeout || status >= 500:
		retryAfter, err = hooks.Refusal(resp, l.cfg.Now())
		return "", retryAfter, err
	}
	// This may be our fault, and hit all subscriptions at once: none is dropped for it.
	l.warn(ctx, "web push: rejected; check the clock and --webpush-subject", "status", resp.StatusCode,
		"answer", fmt.Sprintf("%.200s", answer))
	return refused, 0, nil
}

func (l *lane) request(ctx context.Context, p *push, short bool) (*http.Request, error) {
	now := l.cfg.Now()
	body, err := p.body(short)
	if err != nil {
		return nil, err
	}
	authorization, err := l.vapid.authorization(p.to.host, now)
	if err != nil {
		return nil, err
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, p.to.Endpoint, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	r.Header.Set("Authorization", authorization)
	r.Header.Set("Content-Encoding", "aes128gcm")
	r.Header.Set("Content-Type", "application/octet-stream")
	r.Header.Set("TTL", strconv.Itoa(int(min(max(p.expires.Sub(now), 0), l.cfg.TTL).Seconds())))
	r.Header.Set("Topic", p.topic())
	r.Header.Set("Urgency", p.urgency())
	r.Header.Set("User-Agent", "muster-webpush/1")
	return r, nil
}

// warn logs once a minute for each service: what goes wrong does so for many pushes.
func (l *lane) warn(ctx context.Context, message string, args ...any) {
	if ctx.Err() == nil {
		l.seldom.Do(func() { l.cfg.Log.Warn(message, append(args, "service", l.name)...) })
	}
}

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}
