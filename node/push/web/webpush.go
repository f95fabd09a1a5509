package web

import (
	"context"
	"crypto/ecdsa"
	"crypto/x509"
	"log/slog"
	"time"

	"muster/node/push/queue"
)

// otherKey is the outcome for a subscription that was created with another VAPID key.
const otherKey queue.Outcome = "other_key"

var family = &queue.Family{
	Title: "Web Push", Metrics: "muster_webpush", Outcomes: []queue.Outcome{otherKey},
	Late: time.Minute, Patience: 10 * time.Minute, // a late push has a TTL of 0
}

// Config configures Web Push. All fields but Roots are required.
type Config struct {
	Subject  string // see CheckSubject
	Services Services
	Roots    *x509.CertPool // for the services that the operator has named; nil: those of the system
	TTL      time.Duration  // how long a push is useful, at most

	// Key fetches the cluster's VAPID key.
	Key func(context.Context) (*ecdsa.PrivateKey, error)

	Now func() time.Time
	Log *slog.Logger
}

// New returns the services for a queue.Sender.
func New(cfg Config) (services []queue.Service) {
	if isLocalSubject(cfg.Subject) {
		cfg.Log.Warn("webpush-subject has no public domain, so Apple will reject all pushes to Safari and iOS; "+
			"use a contact such as mailto:ops@app.example", "subject", cfg.Subject)
	}
	signer := &vapid{subject: cfg.Subject, fetch: cfg.Key}
	for _, to := range cfg.Services.all {
		services = append(services, queue.Service{
			Name: to.name, Family: family, TTL: cfg.TTL,
			Provider: &provider{cfg: cfg, name: to.name, vapid: signer, client: to.client(cfg.Roots)},
		})
	}
	return services
}
