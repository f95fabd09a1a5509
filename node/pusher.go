package node

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"muster/actors"
	"muster/clients/wire"
	"muster/edge/hooks"
	"muster/edge/pusher"
)

// minPusherSecret is the minimum length of Config.PusherSecret. The secrets that Pusher issues have 20 characters.
const minPusherSecret = 16

func (c *Config) checkPusher() error {
	if !c.Pusher {
		if c.PusherKey+c.PusherSecret+c.PusherWebhook != "" {
			return errors.New("pusher-key, pusher-secret and pusher-webhook need --pusher")
		}
		return nil
	}
	switch app := c.pusherApp(); {
	case app.ID == "" || strings.Trim(app.ID, "0123456789") != "":
		return fmt.Errorf("pusher-app-id: %q is not a number; use digits only, such as 1", app.ID)
	case !wire.ValidID(app.Key):
		return errors.New("pusher-key: use letters and digits; `openssl rand -hex 10` generates a key")
	case len(app.Secret) < minPusherSecret && !c.Dev:
		return fmt.Errorf("pusher-secret: use at least %d random characters; `openssl rand -hex 16` generates a "+
			"secret",
			minPusherSecret)
	}
	for _, name := range c.PusherWebhookEvents {
		if !slices.Contains(pusher.WebhookEvents, name) {
			return fmt.Errorf("pusher-webhook-events: %q is unknown; use one of %s",
				name, strings.Join(pusher.WebhookEvents, ", "))
		}
	}
	if c.PusherWebhook == "" {
		return nil
	}
	if err := hooks.CheckURL(c.PusherWebhook, c.WebhookAllowHTTP); err != nil {
		return fmt.Errorf("pusher-%w", err)
	}
	return nil
}

func (c *Config) pusherApp() pusher.Credentials {
	app := pusher.Credentials{ID: c.PusherAppID, Key: c.PusherKey, Secret: c.PusherSecret}
	if c.Dev {
		app.Key, app.Secret = cmp.Or(app.Key, "dev"), cmp.Or(app.Secret, "dev")
	}
	return app
}

// startPusher creates the server for the Pusher protocol, if it is enabled and this node accepts clients.
func (n *Node) startPusher() {
	if !n.cfg.Pusher || !n.cfg.isEdge() {
		return
	}
	n.pusher = pusher.New(pusher.Config{
		Credentials: n.cfg.pusherApp(), Edge: n.edge, ClientEvents: n.cfg.PusherClientEvents,
		MaxEvent: n.cfg.PusherMaxEvent, MaxUserInfo: n.cfg.PusherMaxUserInfo,
		Now: n.clock.Now, Actions: n.actions,
	})
	n.registry.MustRegister(n.pusher.Collectors()...)
}

// startPusherWebhook creates the sender of Pusher webhooks, if a URL is set. It starts on each shard when that opens.
func (n *Node) startPusherWebhook(core *actors.Node) {
	if n.cfg.PusherWebhook == "" {
		return
	}
	n.pusherWebhook = pusher.NewWebhook(pusher.WebhookConfig{
		Credentials: n.cfg.pusherApp(), URL: n.cfg.PusherWebhook, Source: core.ChannelEvents(),
		Now: n.clock.Now, Log: n.log,
	})
	n.registry.MustRegister(n.pusherWebhook.Events)
	n.feeds = append(n.feeds, n.pusherWebhook.Feed)
}
