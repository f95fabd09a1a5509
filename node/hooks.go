package node

import (
	"context"
	"errors"
	"fmt"

	"muster/actors"
	"muster/cluster"
	"muster/edge/api"
	"muster/edge/hooks"
	"muster/edge/request/runner"
	"muster/edge/secret"
)

// startAudience makes the client of the webhook that knows the contacts, if there is one.
func (n *Node) startAudience() (err error) {
	if n.cfg.AudienceHook == "" {
		return nil
	}
	n.audience, err = hooks.NewAudience(hooks.AudienceConfig{
		URL: n.cfg.AudienceHook, AllowHTTP: n.cfg.WebhookAllowHTTP, Secrets: secret.CleanAll(n.cfg.WebhookSecret),
		Now: n.clock.Now, Log: n.log,
	})
	if err != nil {
		return fmt.Errorf("audience-hook: %w", err)
	}
	return nil
}

// startChecker makes what asks the application about messages, if it wants that.
func (n *Node) startChecker() (check runner.Moderation, err error) {
	c := n.cfg
	if c.CheckHook == "" {
		return check, nil
	}
	secrets := secret.CleanAll(c.WebhookSecret)
	if n.checker, err = hooks.NewChecker(c.CheckHook, c.WebhookAllowHTTP, secrets, c.CheckTimeout,
		n.clock.Now); err != nil {
		return check, fmt.Errorf("check-hook: %w", err)
	}
	return runner.Moderation{Kinds: c.checkedKinds(), Ask: n.checker.Ask}, nil
}

// startWebhook makes what sends the events, if there is a webhook. It begins with the
// shards that open.
func (n *Node) startWebhook(core *actors.Node) (err error) {
	if n.cfg.Webhook == "" {
		return nil
	}
	n.webhook, err = hooks.New(hooks.Config{
		URL: n.cfg.Webhook, AllowHTTP: n.cfg.WebhookAllowHTTP,
		Secrets: secret.CleanAll(n.cfg.WebhookSecret), Source: core, Registerer: n.registry,
		Now: n.clock.Now, Log: n.log,
	})
	if err != nil {
		return fmt.Errorf("webhook: %w", err)
	}
	n.feeds = append(n.feeds, n.webhook.Feed)
	return nil
}

// news tells of new events.
func (n *Node) news(shard uint32) {
	for _, f := range n.feeds {
		f.Notify(shard)
	}
}

// replayer is the webhook as the API sees it: nil without one.
func (n *Node) replayer() api.Replayer {
	if n.webhook == nil {
		return nil
	}
	if n.members == nil {
		return n.webhook
	}
	return everywhere{n}
}

// everywhere replays shards that other cores lead too.
type everywhere struct{ n *Node }

func (e everywhere) Replay(ctx context.Context, shard uint32, seq uint64) error {
	err := e.n.webhook.Replay(ctx, shard, seq)
	if errors.Is(err, hooks.ErrNotHere) {
		err = e.n.members.Replay(ctx, shard, seq)
	}
	return err
}

// replayHere is what another core asks for.
func (n *Node) replayHere(ctx context.Context, shard uint32, seq uint64) error {
	if n.webhook == nil {
		return errors.New("this core node has no webhook configured")
	}
	return n.webhook.Replay(ctx, shard, seq)
}

// leading is who is told what this node leads: the core, and after it those who read its events.
func (n *Node) leading() cluster.Leading { return leaders{n.core, n.feeds} }

type leaders struct {
	*actors.Node
	feeds []*hooks.Feed
}

func (l leaders) Opened(shard uint32, term, generation uint64, at int64) {
	l.Node.Opened(shard, term, generation, at)
	for _, f := range l.feeds {
		f.Opened(shard, term, generation, at)
	}
}

func (l leaders) Closed(shard uint32, term uint64) {
	for _, f := range l.feeds {
		f.Closed(shard, term)
	}
	l.Node.Closed(shard, term)
}
