package webpush

import (
	"context"
	"crypto/ecdsa"
	"crypto/x509"
	"log/slog"
	"net/http"
	"time"

	"golang.org/x/time/rate"

	"muster/edge/hooks"
	"muster/edge/pushqueue"
)

// Config is what a sender is made with. All but Roots must be set.
type Config struct {
	Subject  string // see CheckSubject
	Services Services
	Roots    *x509.CertPool // for the services that the operator has named; nil: those of the system
	TTL      time.Duration  // how long a push is of use, at most

	// Events are the events, with the cursor and the waiting pushes of a service.
	Events func(service string) pushqueue.Store
	// Key asks for the cluster's VAPID key.
	Key func(context.Context) (*ecdsa.PrivateKey, error)
	// Drop takes a token from a user who still has it.
	Drop func(app, user, token string)

	Now func() time.Time
	Log *slog.Logger
}

// Sender sends the pushes of the shards that are led here. Safe for concurrent use.
type Sender struct {
	cfg   Config
	vapid vapid
	lanes []*lane
	metrics
}

// lane is the way to one push service.
type lane struct {
	*Sender
	name   string
	feed   *hooks.Feed
	gate   *hooks.Gate
	client *http.Client
	seldom rate.Sometimes // for the log
}

// New makes a sender. It sends nothing before a shard is opened.
func New(cfg Config) *Sender {
	s := &Sender{cfg: cfg, vapid: vapid{subject: cfg.Subject, fetch: cfg.Key}, metrics: newMetrics()}
	if isLocalSubject(cfg.Subject) {
		cfg.Log.Warn("webpush-subject has no public domain, so Apple will reject all pushes to Safari and iOS; "+
			"use a contact such as mailto:ops@app.example", "subject", cfg.Subject)
	}
	for _, to := range cfg.Services.all {
		l := &lane{Sender: s, name: to.name, gate: hooks.NewGate(parallel), client: to.client(cfg.Roots)}
		l.seldom.Interval = time.Minute
		l.feed = pushqueue.NewFeed(pushqueue.Config{
			Store: cfg.Events(l.name), Pushes: l.pushesOf, Abandoned: func() { l.count(failed) }, Log: cfg.Log,
		})
		for _, o := range outcomes {
			s.pushes.WithLabelValues(l.name, string(o))
		}
		s.lanes = append(s.lanes, l)
	}
	return s
}

// Feeds are to be told of shards that open and close, and of new events.
func (s *Sender) Feeds() (feeds []*hooks.Feed) {
	for _, l := range s.lanes {
		feeds = append(feeds, l.feed)
	}
	return feeds
}

// Close ends all that is on the way, and returns when it has ended.
func (s *Sender) Close() {
	for _, l := range s.lanes {
		l.feed.Close()
		l.client.CloseIdleConnections()
	}
}
