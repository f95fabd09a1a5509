// Package notifyhost runs push notifications in a shard: each user's notifier, the owners of push tokens, and the
// cluster's VAPID key.
package notifyhost

import (
	"slices"
	"time"

	"muster/actors/conversations"
	"muster/actors/core"
	"muster/actors/internal/conversationshost"
	"muster/actors/internal/presencehost"
	"muster/actors/internal/profileshost"
	"muster/actors/inventory"
	"muster/actors/kernel"
	"muster/actors/link"
	"muster/actors/notify"
	"muster/actors/presence"
	"muster/actors/shard"
	"muster/clients/wire"
)

type host struct {
	shard     *shard.Shard
	users     *presencehost.Host
	profiles  *profileshost.Host
	notifiers *shard.DurableKind
	tokens    *shard.DurableKind
}

// Register adds push notifications to a shard. enabled is the setting. ready also requires that every node understands
// the messages of notifiers.
func Register(s *shard.Shard, users *presencehost.Host, profiles *profileshost.Host, enabled bool, ready func() bool) {
	h := &host{shard: s, users: users, profiles: profiles}
	h.notifiers = shard.RegisterDurable(s, shard.DurableSpec{
		Kind:    notify.Notifiers,
		Prepare: func(step *shard.DurableStep, now time.Time) { step.In.Env = h.reachOf(step.Key, now) },
		Propose: h.retractPreviews,
		Events:  func(string) bool { return enabled }, // decisions may be left from before it was switched off
	})
	h.tokens = shard.RegisterDurable(s, shard.DurableSpec{Kind: notify.Tokens})
	s.On.Query.Add(h.answerQuery)
	users.On.PushEnabled = ready
	users.On.Record.Add(h.forwardRecord)
	users.Erasures().Handle(inventory.PushNote, h.sweepNote)
	users.On.Message.Add(decodeTokenMessage)
	users.On.Explain.Add(func(k core.Key, x *presencehost.Explanation) {
		if decisions := notify.Decisions(h.notifiers.Rows(k)); len(decisions) > 0 {
			x.Pushes = decisions
		}
	})
	if enabled {
		users.On.Stepped.Add(h.wakeNotifier)
	}
}

// reachOf returns what a notifier needs to know about its user, or nil while the user is being erased.
func (h *host) reachOf(k core.Key, now time.Time) *notify.Reach {
	if h.users.Erasing(k) {
		return nil
	}
	u, ms := h.users.Peek(k, now), now.UnixMilli()
	o := u.Unacked(ms)
	return &notify.Reach{
		Unknown: h.users.State().Settling(), ActiveUntil: u.ActiveUntil(), DND: u.DND(ms), Devices: u.PushDevices(ms),
		Reading: o.Reading, Blocks: u.Blocks,
		Erased: func(author string, at int64) (erased, message bool) {
			t := h.users.Erasures().Tombstones.Find(core.Key{App: k.App, User: author})
			return t.Covers(at) || author == wire.ErasedUser, t.CoversMessage(at)
		},
		Conversation: func(room string) *wire.ConversationSettings {
			return conversations.Find(h.shard.Storage.Rows(conversationshost.List(k)), room)
		},
		Settings: func() (*wire.NotificationSettings, *time.Location) {
			settings := conversations.Notifications(h.shard.Storage.Rows(conversationshost.List(k)))
			return settings, conversationshost.Zone(settings.QuietHours.GetTimeZone())
		},
		Profile: func(user string) (*wire.Profile, int64) {
			retry := func(now time.Time) { h.notifiers.FireTimer(k, now) }
			return h.profiles.Lookup(core.Key{App: k.App, User: user}, retry, now)
		},
		Outbox: &notify.Unread{
			Epoch: o.Epoch, Read: o.Acked, Count: o.Count, Last: teaserOf(o.Last), Urgent: teaserOf(o.Critical),
		},
	}
}

func teaserOf(e *presence.Entry) *notify.Teaser {
	if e == nil {
		return nil
	}
	return &notify.Teaser{Offset: e.Offset, From: e.Sender, Class: presence.Urgencies[e.Class], ClientId: e.ClientID,
		At: core.Millis(e.At), Expires: core.Millis(e.Until)}
}

var checkOutbox = &notify.Message{What: &notify.Message_Outbox{Outbox: true}}

// forwardRecord reports a new outbox entry to the user's notifier, and a registered token to the token's actor. Both
// are transfers, so that they survive a failover.
func (h *host) forwardRecord(p *shard.Proposal, k core.Key, r presence.Record, now time.Time) {
	switch user := (core.Actor{Key: k}); r := r.(type) {
	case presence.EntryPut:
		// A transfer that is queued but not sent yet will find this entry too.
		if to := h.notifiers.Actor(k); h.users.On.PushEnabled() && h.shard.QueuedTransfers(user, to) < 2 {
			p.AddMessage(user, to, checkOutbox, now)
		}
	case presence.TokenHeld:
		token := h.tokens.Actor(core.Key{App: k.App, User: r.Key})
		p.AddMessage(user, token, &notify.Message{What: &notify.Message_Holds{Holds: r.Since}}, now)
	}
}

// decodeTokenMessage decodes a token's request that a user give it up.
func decodeTokenMessage(t *link.Transfer) presence.Transferred {
	if t.FromKind != notify.TokenKind {
		return nil
	}
	m, _ := notify.Tokens.DecodeMessage(t.GetTold()).(*notify.Message)
	return presence.TokenTaken{Since: m.GetHolds()}
}

// wakeNotifier steps a notifier that waits for its user to become inactive or to read the outbox.
func (h *host) wakeNotifier(k core.Key, lessActive bool, records []presence.Record, now time.Time) {
	switch {
	case lessActive && notify.Alarm(h.notifiers.Rows(k)) != 0:
		h.notifiers.FireTimer(k, now)
	case slices.ContainsFunc(records, shrinksOutbox) &&
		h.notifiers.Rows(k).Get(notify.NoteRow(wire.OutboxKey), &notify.Note{}):
		h.notifiers.Deliver(k, &shard.DurableStep{In: kernel.Input{Message: checkOutbox}}, now)
	}
}

func shrinksOutbox(r presence.Record) bool {
	switch r := r.(type) {
	case presence.CursorSet:
		return true
	case presence.EntriesDropped:
		return r.Reason != presence.GapCollapsed // the entry that replaces them is reported itself
	}
	return false
}

// sweepNote implements erasurehost.Handler. A notifier drops erased authors from its notes whenever it reads them.
func (h *host) sweepNote(_ *shard.Proposal, r inventory.Row, now time.Time) {
	h.notifiers.FireTimer(r.Owner.Key, now)
}

// retractPreviews removes the previews of deleted messages from the events that earlier steps have stored.
func (h *host) retractPreviews(step *shard.DurableStep, _ *shard.Proposal, now time.Time) {
	m, _ := step.In.Message.(*notify.Message)
	for _, offset := range m.GetUnread().GetDeleted() {
		h.users.Erasures().MessageDeleted(core.Key{App: step.Key.App, User: step.In.From}, offset, now)
	}
}
