// Package notifyhost runs push notifications in a shard: each user's notifier, the owners of push tokens, the
// cluster's VAPID key, and what the sender asks and reports about each delivery.
package notifyhost

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/conversations"
	"muster/actors/domain"
	"muster/actors/internal/conversationshost"
	"muster/actors/internal/presencehost"
	"muster/actors/internal/profileshost"
	"muster/actors/inventory"
	"muster/actors/kernel"
	"muster/actors/link"
	"muster/actors/notify"
	"muster/actors/presence"
	"muster/actors/row/userrow"
	"muster/actors/shard"
	"muster/clients/wire"
)

// Config is shared by the hosts of all shards of a node.
type Config struct {
	Enabled      bool
	WithoutToken bool          // see actors.Config.PushWithoutToken
	UnreadAfter  time.Duration // see actors.Config
	// SendTest is actors.Config.SendTestPush. It may be nil.
	SendTest func(app, user string, devices []wire.PushDevice, badge uint64, done func([]link.PushDelivery))
}

// Host runs the push notifications of one shard.
type Host struct {
	cfg       *Config
	shard     *shard.Shard
	users     *presencehost.Host
	profiles  *profileshost.Host
	notifiers *shard.DurableKind
	tokens    *shard.DurableKind

	deliveries []delivery // oldest first
	tests      map[uint64]*pushTest
}

// New adds push notifications to a shard.
func New(s *shard.Shard, cfg *Config, users *presencehost.Host, profiles *profileshost.Host) *Host {
	h := &Host{cfg: cfg, shard: s, users: users, profiles: profiles, tests: map[uint64]*pushTest{}}
	h.notifiers = shard.RegisterDurable(s, shard.DurableSpec{
		Kind:    notify.Notifiers,
		Patient: true,
		Ready:   h.knowsAuthor,
		Ignores: h.ignoresReport,
		Prepare: h.prepare,
		Propose: func(step *shard.DurableStep, p *shard.Proposal, now time.Time) {
			h.retractPreviews(step, now)
			h.requestReports(step, p, now)
		},
		Events: func(string) bool { return cfg.Enabled }, // decisions may be left from when it was enabled
	})
	h.tokens = shard.RegisterDurable(s, shard.DurableSpec{Kind: notify.Tokens})
	s.On.Query.Add(h.answerQuery)
	s.On.Query.Add(h.answerTest)
	s.On.Query.Add(h.answerAlert)
	s.On.Stop.Add(func() { h.deliveries = nil }) // another leader could erase their users
	users.On.Erased.Add(h.eraseDeliveries)
	users.On.PushEnabled = cfg.Enabled
	users.On.Record.Add(h.forwardRecord)
	users.Erasures().Handle(inventory.PushNote, h.sweepNote)
	users.On.Message.Add(decodeTokenMessage)
	users.On.Explain.Add(func(k domain.Key, x *presencehost.Explanation) {
		if decisions := notify.Decisions(h.notifiers.Rows(k)); len(decisions) > 0 {
			x.Pushes = decisions
		}
		x.Deliveries = h.deliveriesOf(k)
	})
	if cfg.Enabled {
		users.On.Stepped.Add(h.wakeNotifier)
		users.On.PushSettingsChanged = h.recheckBadge
	}
	return h
}

// knowsAuthor reports whether the profile that a push for a room's report would show is at hand, and otherwise
// requests it. A notifier can wait for it too, but needs a second step and write for that.
func (h *Host) knowsAuthor(k domain.Key, message proto.Message, now time.Time) bool {
	m, _ := message.(*notify.Message)
	author := cmp.Or(m.GetUnread(), m.GetReplies()).GetLast().GetFrom()
	if author == "" || h.users.ActiveUntil(k) > now.UnixMilli() { // an active user gets no push yet
		return true
	}
	return h.profiles.Prefetch(domain.Key{App: k.App, ID: author}, k.ID, now)
}

func (h *Host) prepare(step *shard.DurableStep, now time.Time) {
	reach := h.reachOf(step.Key, now)
	if reach != nil {
		reach.ReportedAt = step.Cause.GetTransfer().GetAt()
	}
	step.In.Env = reach
}

// reachOf returns what a notifier needs to know about its user, or nil while the user is being erased.
func (h *Host) reachOf(k domain.Key, now time.Time) *notify.Reach {
	if h.users.Erasing(k) {
		return nil
	}
	u, ms := h.users.Peek(k, now), now.UnixMilli()
	o := u.Unacked(ms)
	outbox, committed := h.summarizeOutbox(k, o)
	var lastRoom string // a step usually asks about one room, several times
	var lastSettings *wire.ConversationSettings
	return &notify.Reach{
		Unknown: h.users.State().Settling() || !committed, ActiveUntil: u.ActiveUntil(), DND: u.DND(ms),
		Devices: u.PushDevices(ms), Outbox: outbox, Reading: o.Reading, Blocks: u.Blocks, Banned: u.IsBanned(ms),
		RemindAfter: h.cfg.UnreadAfter.Milliseconds(),
		NeedsToken:  h.needsToken(),
		TokenSince:  u.PushTokenSince(),
		Rooms: func(from string, n int) []string {
			return conversations.Rooms(h.shard.Storage.Rows(conversationshost.List(k)), from, n)
		},
		Erased: func(author string, at int64) (erased, message bool) {
			t := h.users.Erasures().Tombstones.Find(domain.Key{App: k.App, ID: author})
			return t.Covers(at) || author == wire.ErasedUser, t.CoversContent(at)
		},
		Conversation: func(room string) *wire.ConversationSettings {
			if room != lastRoom {
				lastRoom, lastSettings = room, conversations.Find(h.shard.Storage.Rows(conversationshost.List(k)), room)
			}
			return lastSettings
		},
		Closed: func(room string) *wire.ConversationSettings {
			return conversations.FindClosed(h.shard.Storage.Rows(conversationshost.List(k)), room)
		},
		Settings: func() (*wire.NotificationSettings, *time.Location) {
			settings := conversations.Notifications(h.shard.Storage.Rows(conversationshost.List(k)))
			return settings, conversationshost.Zone(settings.QuietHours.GetTimeZone())
		},
		Profile: func(user string) (*wire.Profile, int64) {
			retry := func(now time.Time) { h.notifiers.FireTimer(k, now) }
			return h.profiles.Lookup(domain.Key{App: k.App, ID: user}, k.ID, retry, now)
		},
	}
}

// summarizeOutbox converts a user's unacknowledged entries. committed is false if a lobby's notice is among them but
// cannot be read yet.
func (h *Host) summarizeOutbox(k domain.Key, o presence.Unacked) (u *notify.Unread, committed bool) {
	u = &notify.Unread{
		Epoch: o.Epoch, Read: o.Acked, Count: o.Count, Last: teaserOf(o.Last), Urgent: teaserOf(o.Critical),
	}
	if o.Lobby == nil {
		return u, true
	}
	stored, found, err := h.shard.Storage.Get(userrow.EntryKey(k, o.Lobby.Offset))
	h.shard.Must(err)
	if !found {
		return u, false
	}
	_, body, err := userrow.DecodeEntry(o.Lobby.Offset, stored)
	h.shard.Must(err)
	var notice struct {
		Room, Event string
		Until       int64
	}
	_ = json.Unmarshal(body, &notice) // the lobby has encoded it
	t := teaserOf(o.Lobby)
	t.Lobby, t.LobbyEvent, t.Expires = notice.Room, notice.Event, domain.Earlier(t.Expires, notice.Until)
	if t.Offset == u.Last.Offset {
		u.Last = t
	}
	if t.LobbyEvent != wire.LobbyRevoked {
		u.Offer = t
	}
	return u, true
}

func teaserOf(e *presence.Entry) *notify.Teaser {
	if e == nil {
		return nil
	}
	return &notify.Teaser{Offset: e.Offset, From: e.Sender, Class: presence.Urgencies[e.Class], ClientId: e.ClientID,
		At: domain.Millis(e.At), Expires: domain.Millis(e.Until)}
}

var checkOutbox = &notify.Message{What: &notify.Message_Outbox{Outbox: true}}

// forwardRecord reports a new outbox entry to the user's notifier, and a registered token to the token's actor. Both
// are transfers, so that they survive a failover.
func (h *Host) forwardRecord(p *shard.Proposal, k domain.Key, r presence.Record, now time.Time) {
	switch user := (domain.Actor{Key: k}); r := r.(type) {
	case presence.EntryPut:
		// A transfer that is queued but not sent yet will find this entry too.
		if to := h.notifiers.Actor(k); h.users.On.PushEnabled && h.shard.QueuedTransfers(user, to) < 2 {
			p.AddMessage(user, to, checkOutbox, now)
		}
	case presence.TokenHeld:
		token := h.tokens.Actor(domain.Key{App: k.App, ID: r.Key})
		p.AddMessage(user, token, &notify.Message{What: &notify.Message_Holds{Holds: r.Since}}, now)
		if r.Since != 0 && h.needsToken() && notify.IgnoresRooms(h.notifiers.Rows(k)) {
			p.AddMessage(user, h.notifiers.Actor(k), checkOutbox, now) // any step makes it catch up with the rooms
		}
	}
}

// decodeTokenMessage decodes a token's request that a user give it up.
func decodeTokenMessage(t *link.Transfer) presence.Transferred {
	if t.FromKind != notify.TokenKind {
		return nil
	}
	m, _ := notify.Tokens.DecodeMessage(t.GetActorMessage()).(*notify.Message)
	return presence.TokenTaken{Since: m.GetHolds()}
}

// wakeNotifier steps a notifier that waits for its user to become inactive or to read the outbox.
func (h *Host) wakeNotifier(k domain.Key, lessActive bool, records []presence.Record, now time.Time) {
	switch {
	case lessActive && notify.Alarm(h.notifiers.Rows(k)) != 0:
		h.notifiers.FireTimer(k, now)
	case slices.ContainsFunc(records, shrinksOutbox) &&
		h.notifiers.Rows(k).Get(notify.NoteRow(wire.OutboxKey), &notify.Note{}):
		h.notifiers.Deliver(k, &shard.DurableStep{In: kernel.Input{Message: checkOutbox}}, now)
	}
}

// recheckBadge lets a notifier lower the badge after its user has muted or archived a room, or it was closed.
func (h *Host) recheckBadge(k domain.Key, now time.Time) {
	if notify.Badge(h.notifiers.Rows(k)) > 0 {
		h.notifiers.FireTimer(k, now)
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
func (h *Host) sweepNote(_ *shard.Proposal, r inventory.Row, now time.Time) {
	h.notifiers.FireTimer(r.Owner.Key, now)
}

// retractPreviews removes the previews of deleted and edited messages from the events that earlier steps have stored.
func (h *Host) retractPreviews(step *shard.DurableStep, now time.Time) {
	m, _ := step.In.Message.(*notify.Message)
	room := domain.Key{App: step.Key.App, ID: step.In.From}
	for _, offset := range slices.Concat(m.GetUnread().GetDeleted(), m.GetReplies().GetDeleted()) {
		h.users.Erasures().MessageDeleted(room, offset, now)
	}
	for _, offset := range slices.Concat(m.GetUnread().GetEdited(), m.GetReplies().GetEdited()) {
		h.users.Erasures().MessageEdited(room, offset, now)
	}
}
