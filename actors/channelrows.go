package actors

import (
	"cmp"
	"time"

	"muster/actors/core"
	"muster/actors/link"
	"muster/actors/occupancy"
	"muster/actors/row"
)

// Unlike other rooms a channel has rows, for which no subscriber waits. Its clients cannot resume, so the next leader
// must know whom to presume until they are back; and webhooks must say once who has come, and that it has gone.

var (
	cacheRow    = core.Row{Kind: 'c'} // the last event
	occupiedRow = core.Row{Kind: 'o'} // only while webhooks want to know
)

const memberKind = 'm' // by user

const vacateAfter = 3 * time.Second // so that a page that is loaded again makes no webhook

// channel is what the room of a channel has besides. Times are zero for never.
type channel struct {
	name     string
	occupied bool      // as its row says
	vacant   time.Time // when it is not any more
	cached   time.Time // when the last event ends
	missed   time.Time // when the application was told that there is none
	again    time.Time // when what the disk had no time for is tried again
}

// newChannel is nil if the room is none.
func newChannel(id string) *channel {
	if name, ok := link.ChannelOf(id); ok {
		return &channel{name: name}
	}
	return nil
}

// due is the first time at which the channel's rows are to change.
func (c *channel) due() time.Time {
	switch {
	case c == nil:
		return time.Time{}
	case !c.again.IsZero():
		return c.again
	case c.vacant.IsZero() || !c.cached.IsZero() && c.cached.Before(c.vacant):
		return c.cached
	}
	return c.vacant
}

// Deadline is that of the room, or of its channel.
func (r *roomState) Deadline() (time.Time, bool) {
	at, ok := r.Room.Deadline()
	if due := r.channel.due(); !due.IsZero() && (!ok || due.Before(at)) {
		return due, true
	}
	return at, ok
}

func (r *roomState) inUse() bool {
	users, subscriptions := r.Counts()
	return users+subscriptions > 0
}

// keepChannel makes the rows of a channel say what its room knows.
func (s *shardActor) keepChannel(a *activation, now time.Time) {
	r := a.room()
	if r.inUse() {
		r.channel.vacant = time.Time{}
	} else if r.channel.occupied && r.channel.vacant.IsZero() {
		r.channel.vacant = now.Add(vacateAfter)
	}
	if now.Before(r.channel.again) {
		return
	}
	next, puts, hooks := s.channelChanges(a, now)
	if len(puts) > 0 && (!s.keepsUp() || s.proposeChannel(a.key, puts, hooks, now) != nil) {
		r.channel.again = now.Add(time.Second)
		return
	}
	*r.channel = next
	r.ClearMembershipChanges()
}

// channelChanges is what there is to store of a channel, and how it stands after that.
func (s *shardActor) channelChanges(a *activation, now time.Time) (next channel, puts []core.Put, hooks []hook) {
	r := a.room()
	next = *r.channel
	next.again = time.Time{}
	change := func(p core.Put, h hook) { puts, hooks = append(puts, p), append(hooks, h) }
	if !next.occupied && r.inUse() && (s.wanted(a.key, "channel_occupied") || s.wanted(a.key, "channel_vacated")) {
		next.occupied = true
		change(core.Put{Row: occupiedRow, Value: &link.Channel{}}, hook{Name: "channel_occupied"})
	}
	come, gone := r.MembershipChanges()
	for _, o := range come {
		change(core.Put{Row: core.Row{Kind: memberKind, ID: o.User}, Value: &link.Occupant{Info: o.Info}},
			hook{Name: "member_added", User: o.User})
	}
	for _, user := range gone {
		change(core.Put{Row: core.Row{Kind: memberKind, ID: user}}, hook{Name: "member_removed", User: user})
	}
	if !next.vacant.IsZero() && !now.Before(next.vacant) {
		next.occupied, next.vacant = false, time.Time{}
		change(core.Put{Row: occupiedRow}, hook{Name: "channel_vacated"})
	}
	if !next.cached.IsZero() && !now.Before(next.cached) {
		next.cached, puts = time.Time{}, append(puts, core.Put{Row: cacheRow})
	}
	return next, puts, hooks
}

// storedChannel is what the rows of a channel say.
type storedChannel struct {
	key      core.Key
	occupied bool
	cached   time.Time
	members  []occupancy.Enter
}

// restoreChannels begins the channels that have rows. Members have the grace of a node that died, which some were on.
func (s *shardActor) restoreChannels(now time.Time) {
	if s.node.cfg.Channels == nil {
		return
	}
	until := now.Add(cmp.Or(s.node.cfg.Room.GraceSilence, 15*time.Second))
	for _, stored := range s.scanChannels() {
		a := s.roomFor(stored.key, now)
		if a == nil {
			continue
		}
		r := a.room()
		for _, m := range stored.members {
			r.Step(now, occupancy.Handover{Enter: m, Until: until})
		}
		r.ClearMembershipChanges()
		if r.channel.cached, r.channel.occupied = stored.cached, stored.occupied; stored.occupied {
			r.channel.vacant = until
		}
		a.setDeadline()
	}
}

func (s *shardActor) scanChannels() (all []*storedChannel) {
	span := row.AllChannels()
	s.must(s.node.store.Scan(s.shard, span.From, span.To, func(key, v []byte) bool {
		k, at, err := row.ParseChannel(key)
		s.must(err)
		if len(all) == 0 || all[len(all)-1].key != k {
			all = append(all, &storedChannel{key: k})
		}
		switch c := all[len(all)-1]; at.Kind {
		case occupiedRow.Kind:
			c.occupied = true
		case cacheRow.Kind:
			last := &link.ChannelEvent{}
			s.must(row.DecodeOwn(v, last))
			c.cached = unixMs(last.Until)
		case memberKind:
			o := &link.Occupant{}
			s.must(row.DecodeOwn(v, o))
			c.members = append(c.members, occupancy.Enter{User: at.ID, Session: "presumed " + at.ID, Info: o.Info})
		}
		return true
	}))
	return all
}
