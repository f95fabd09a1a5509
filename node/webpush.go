package node

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/x509"
	"errors"
	"fmt"
	"os"

	"muster/actors"
	"muster/actors/link"
	"muster/edge/pushqueue"
	"muster/edge/secret"
	"muster/edge/webpush"
)

// devSubject is the contact that push services are given with Config.Dev. Apple takes none at localhost.
const devSubject = "mailto:dev@example.com"

func (c *Config) checkWebPush() error {
	if c.WebPushSubject == "" {
		if len(c.WebPushHosts) > 0 || c.WebPushCA != "" {
			return errors.New("webpush-hosts and webpush-ca need webpush-subject, such as mailto:ops@app.example")
		}
		return nil
	}
	if err := webpush.CheckSubject(c.WebPushSubject); err != nil {
		return fmt.Errorf("webpush-subject: %w", err)
	}
	if _, err := webpush.NewServices(c.WebPushHosts); err != nil {
		return fmt.Errorf("webpush-hosts: %w", err)
	}
	c.Push = true
	return nil
}

func (c *Config) pushServices() webpush.Services {
	services, _ := webpush.NewServices(c.WebPushHosts) // they were checked
	return services
}

// subscriptionCheck says what is wrong with a browser's subscription; nil without Web Push.
func (c *Config) subscriptionCheck() func(token string) error {
	if c.WebPushSubject == "" {
		return nil
	}
	return c.pushServices().Check
}

// pushRoots are the certificates of webpush-ca; nil: there is none.
func (c *Config) pushRoots() (*x509.CertPool, error) {
	if c.WebPushCA == "" {
		return nil, nil
	}
	text, err := os.ReadFile(c.WebPushCA)
	if err != nil {
		return nil, fmt.Errorf("webpush-ca: %w", err)
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(secret.PEM(text)) {
		return nil, fmt.Errorf("webpush-ca: %s contains no PEM certificate", c.WebPushCA)
	}
	return roots, nil
}

// startWebPush makes what sends pushes to browsers, if that is wanted. It begins with the shards that open.
func (n *Node) startWebPush(core *actors.Node) error {
	if n.cfg.WebPushSubject == "" {
		return nil
	}
	roots, err := n.cfg.pushRoots()
	if err != nil {
		return err
	}
	n.webPush = webpush.New(webpush.Config{
		Subject: n.cfg.WebPushSubject, Services: n.cfg.pushServices(), Roots: roots, TTL: n.cfg.WebPushTTL,
		Events: func(service string) pushqueue.Store { return core.PushEvents(service) },
		Key:    n.vapidKey, Drop: core.DropPushToken, Now: n.clock.Now, Log: n.log,
	})
	n.registry.MustRegister(n.webPush)
	n.feeds = append(n.feeds, n.webPush.Feeds()...)
	return nil
}

// vapidKey asks the shard that keeps it, wherever that is led.
func (n *Node) vapidKey(ctx context.Context) (*ecdsa.PrivateKey, error) {
	select {
	case <-n.linked:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	d, err := n.edge.Call(ctx, link.AskVapid(true))
	if err != nil {
		return nil, err
	}
	if answer := d.GetAnswer(); answer.GetCode() != link.Code_OK {
		return nil, errors.New(answer.GetMessage())
	}
	return ecdsa.ParseRawPrivateKey(elliptic.P256(), d.GetAnswer().GetVapid().GetPrivate())
}
