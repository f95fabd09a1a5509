package pusher

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"muster/actors/link"
	"muster/edge/hooks"
)

// WebhookEvents lists the events that a Pusher webhook can receive.
var WebhookEvents = []string{
	"channel_occupied", "channel_vacated", "member_added", "member_removed", "cache_miss", "client_event",
}

const (
	giveUpAfter = 5 * time.Minute
	hookTimeout = 15 * time.Second
	hookConns   = 8
)

// WebhookConfig configures a Webhook.
type WebhookConfig struct {
	Credentials
	URL    string
	Source hooks.Source
	Now    func() time.Time
	Log    *slog.Logger
}

// Webhook sends the backend the channel events of the shards that this node leads. Each channel's events arrive in
// order. An event is delivered at least once, unless it is too large for the receiver, or delivery still fails when the
// event is five minutes old.
type Webhook struct {
	*hooks.Feed
	cfg    WebhookConfig
	client *http.Client
	Events *prometheus.CounterVec
}

// NewWebhook returns a Webhook, which is idle until a shard is opened.
func NewWebhook(cfg WebhookConfig) *Webhook {
	transport := http.DefaultTransport.(*http.Transport).Clone()
	transport.MaxIdleConnsPerHost, transport.MaxConnsPerHost = hookConns, hookConns
	w := &Webhook{cfg: cfg, client: &http.Client{
		Transport: transport, Timeout: hookTimeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}
	w.Events = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "muster_pusher_webhook_events_total", Help: "Pusher webhook events, delivered or dropped.",
	}, []string{"outcome"})
	w.Feed = hooks.NewFeed(cfg.Source, cfg.Log, w.deliver)
	return w
}

// Close cancels the requests in flight and waits for the workers to exit.
func (w *Webhook) Close() {
	w.Feed.Close()
	w.client.CloseIdleConnections()
}

// deliver sends the channel events in a shard's batch, and reports whether there were any.
func (w *Webhook) deliver(ctx context.Context, events []*link.Event) bool {
	var list []string
	var newest int64
	for _, e := range events {
		if strings.HasPrefix(e.Type, link.ChannelEventType) {
			list, newest = append(list, e.Json), e.At
		}
	}
	relevant := list != nil
	for len(list) > 0 && ctx.Err() == nil {
		list = list[w.sendFirst(ctx, list, newest):]
	}
	return relevant
}

// sendFirst retries the first of some events, and returns how many it has delivered or dropped.
func (w *Webhook) sendFirst(ctx context.Context, events []string, newest int64) int {
	n := hooks.FitBatch(events)
	for try := 1; ctx.Err() == nil; try++ {
		body := fmt.Sprintf(`{"time_ms":%d,"events":[%s]}`, newest, strings.Join(events[:n], ","))
		err := w.post(ctx, body)
		switch {
		case err == nil:
			w.Events.WithLabelValues("delivered").Add(float64(n))
			return n
		case ctx.Err() != nil:
		case n == 1 && hooks.IsTooLarge(err, len(body)):
			return w.drop(1, err)
		case w.cfg.Now().Sub(time.UnixMilli(newest)) >= giveUpAfter:
			return w.drop(len(events), err)
		case try == 1:
			w.cfg.Log.Warn("pusher-webhook: delivery failed; retrying", "events", n, "error", err)
		}
		n = hooks.ShrinkBatch(n, err)
		select {
		case <-time.After(hooks.BackOff(try)):
		case <-ctx.Done():
		}
	}
	return 0
}

func (w *Webhook) drop(events int, cause error) int {
	w.cfg.Log.Error("pusher-webhook: delivery abandoned", "events", events, "error", cause)
	w.Events.WithLabelValues("dropped").Add(float64(events))
	return events
}

func (w *Webhook) post(ctx context.Context, body string) error {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, w.cfg.URL, strings.NewReader(body))
	if err != nil {
		return err
	}
	r.Header.Set("Content-Type", "application/json") // Pusher's libraries reject a charset
	r.Header.Set("X-Pusher-Key", w.cfg.Key)
	r.Header.Set("X-Pusher-Signature", w.cfg.sign(body))
	answer, err := w.client.Do(r)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	io.CopyN(io.Discard, answer.Body, 64<<10) // so that the connection can be reused
	if answer.StatusCode/100 != 2 {
		_, err = hooks.ParseFailure(answer, w.cfg.Now())
	}
	return err
}
