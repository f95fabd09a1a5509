package notify_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"muster/actors/actorstest"
	"muster/actors/chat"
	"muster/actors/chat/schema"
	"muster/actors/domain"
	"muster/actors/kernel"
	"muster/actors/lobby"
	. "muster/actors/notify"
	"muster/clients/wire"
	"muster/test/testkit/simtest"
)

// Users send, read, join and leave while shards fail over. The checkers know what happened, but nothing about rounds.

const (
	onTheWay = 600    // the longest delay of actor messages, in ms
	deleting = 5000   // until a deletion has reached all pushes
	overdue  = 56_000 // until an absent user has a push: two rounds, 30 s between pushes, and late timers
	lag      = 25_000 // the age of a push's count: two rounds and late timers

	// A crowded room can hold a message back for this much longer, if the user has not received the previous one.
	heldByRoom = PushEvery
)

var (
	simUsers = []string{"ann", "bob", "cy"}
	simRooms = []string{"team:a", "team:b"}
)

// owed is a message to one user.
type owed struct {
	offset  uint64
	at      int64
	urgent  bool
	toAll   bool  // it mentions everyone, which does not break through a mute
	void    int64 // from this time on, no push may show it; 0 while it is unread
	excused bool  // it requires no push
	pushed  bool  // a push has shown it
	covered bool  // a push has covered it
}

// represents reports whether a push for a message also stands for another one, even if that is later.
func (m *owed) represents(other *owed) bool {
	return !other.urgent && (m.urgent || m.toAll && !other.toAll)
}

// inbox is what a user was sent in a room, or its outbox.
type inbox struct {
	user, about string
	out         bool // the user is not in the room
	muted       int64
	messages    []*owed
	counts      []timed // the history of the unread count
	last, shown uint64  // the offsets of the last push, and of the one still displayed
	pushedAt    int64
}

type timed struct {
	at         int64
	n, deleted uint64
}

type pushSim struct {
	*town
	rnd     *rand.Rand
	boxes   []*inbox
	heads   map[string]uint64
	blocked map[string]int64  // when each user's pushes last had to be deferred
	gone    map[*owed]bool    // deleted
	badges  map[string]uint64 // the badge in each user's last event
	holding int64             // heldByRoom if the rooms are crowded
	said    string
	events  int
}

func (s *pushSim) fail(b *inbox, format string, args ...any) {
	if s.said == "" {
		s.said = fmt.Sprintf("at %d, %s in %s: ", s.now%1e7, b.user, b.about) + fmt.Sprintf(format, args...)
	}
}

func (s *pushSim) box(user, about string) *inbox {
	return s.boxes[slices.IndexFunc(s.boxes, func(b *inbox) bool { return b.user == user && b.about == about })]
}

func (b *inbox) message(offset uint64) *owed {
	if i := slices.IndexFunc(b.messages, func(m *owed) bool { return m.offset == offset }); i >= 0 {
		return b.messages[i]
	}
	return nil
}

func (s *pushSim) hear(user string, e *wire.PushEvent) {
	if e.Reason == wire.BadgeKey {
		if e.Badge() >= s.badges[user] {
			s.fail(s.box(user, wire.OutboxKey), "the badge is taken back without a cause")
		}
		s.badges[user] = e.Badge()
		return
	}
	b, r := s.box(user, e.CollapseKey), s.user(user)
	m, badge := b.message(e.Offset), s.badges[user]
	s.badges[user] = e.Badge()
	switch s.events++; {
	case m == nil:
		s.fail(b, "%d is no message for this user", e.Offset)
	case e.Reason != "":
		if lowersBadge := b.shown == 0 && e.Badge() < badge; b.shown != e.Offset && !lowersBadge || m.void == 0 {
			s.fail(b, "%d is taken back without a cause", e.Offset)
		}
		b.shown = 0
		return
	case s.now < r.ActiveUntil || r.Unknown:
		s.fail(b, "a push to somebody who is there")
	case r.DND && e.Class != "critical" || s.now < b.muted && !m.urgent:
		s.fail(b, "a push disturbs")
	case m.pushed || e.Offset <= b.last && !b.wasSkipped(m):
		s.fail(b, "%d is pushed twice, or after %d", e.Offset, b.last)
	case s.now < b.pushedAt+30_000:
		s.fail(b, "a push too soon after the last")
	case m.void != 0 && m.void < s.now:
		s.fail(b, "%d is pushed, and is stale", e.Offset)
	case !b.counted(e.Unread, s.now-lag-s.holding):
		s.fail(b, "a count of %d is stale: %v", e.Unread, b.counts)
	}
	b.last, b.shown, b.pushedAt = max(b.last, e.Offset), e.Offset, s.now
	if m != nil {
		m.pushed = true
	}
	for _, other := range b.messages {
		other.covered = other.covered || other.offset <= e.Offset || m != nil && m.represents(other)
	}
}

// wasSkipped reports whether a message is a mention that a later one had represented until that was deleted.
func (b *inbox) wasSkipped(m *owed) bool {
	isMention := func(m *owed) bool { return b.about != wire.OutboxKey && (m.urgent || m.toAll) }
	return isMention(m) && slices.ContainsFunc(b.messages, func(later *owed) bool {
		return later.offset > m.offset && isMention(later) && later.void != 0
	})
}

// counted reports whether the unread count was n at some time after since.
func (b *inbox) counted(n uint64, since int64) bool {
	for _, c := range slices.Backward(b.counts) {
		if fits := c.n <= n && n <= c.n+c.deleted; fits || c.at < since {
			return fits
		}
	}
	return false
}

// check looks for missing pushes and missing retractions.
func (s *pushSim) check() {
	for _, b := range s.boxes {
		r := s.user(b.user)
		if r.Unknown || s.now < r.ActiveUntil {
			s.blocked[b.user] = s.now
		}
		for _, m := range b.messages {
			outbox := b.about == wire.OutboxKey
			m.excused = m.excused || r.DND && !(outbox && m.urgent) || s.now < b.muted && !m.urgent
			due := max(m.at, s.blocked[b.user]) + overdue
			if !m.urgent && !m.toAll && !outbox {
				due += s.holding
			}
			if m.void == 0 && !m.excused && !m.covered && s.now > due {
				s.fail(b, "a push is missing for %d", m.offset)
			}
			if m.offset == b.shown && m.void != 0 && s.now > m.void {
				s.fail(b, "%d is not taken back", m.offset)
			}
		}
	}
}

func (s *pushSim) add(b *inbox, offset uint64, urgent bool) {
	b.messages = append(b.messages, &owed{offset: offset, at: s.now, urgent: urgent})
	s.clear(b, 0)
}

// clear marks the messages up to an offset as read and records the new count, which may include deleted messages.
func (s *pushSim) clear(b *inbox, upTo uint64) {
	c := timed{at: s.now}
	for _, m := range b.messages {
		if m.offset <= upTo {
			m.void = domain.Earlier(m.void, s.now+onTheWay)
			delete(s.gone, m)
		} else if m.void == 0 {
			c.n++
		} else if s.gone[m] {
			c.deleted++
		}
	}
	b.counts = append(b.counts, c)
}

func (s *pushSim) inRoom(room string, visit func(*inbox)) {
	for _, user := range simUsers {
		if b := s.box(user, room); !b.out {
			visit(b)
		}
	}
}

func (s *pushSim) act() {
	user, room := simUsers[s.rnd.IntN(len(simUsers))], simRooms[s.rnd.IntN(len(simRooms))]
	b, r := s.box(user, room), s.user(user)
	near := s.heads[room] - min(s.heads[room], s.rnd.Uint64N(3))
	switch what := s.rnd.IntN(40); {
	case what < 4:
		r.ActiveUntil = s.now + 60_000
	case what < 7: // the shard wakes the notifier
		r.ActiveUntil = 0
		s.step(s.at(NotifierKind, user), &kernel.Input{Timer: true})
	case what < 9:
		r.DND = s.rnd.IntN(3) == 0
	case what < 11:
		s.failover()
		r.Unknown = true
		s.run(3 * time.Second)
		r.Unknown = false
	case what < 15:
		s.publish(s.box(user, wire.OutboxKey), what < 14)
	case b.out || what < 16:
		s.comeOrGo(b)
	case what < 18:
		if until := s.now + s.rnd.Int64N(120_000); s.mute(room, user, until) {
			b.muted = until
		}
	case what < 19:
		s.deleteAt(room, near)
	case what < 22:
		s.got(room, user, s.heads[room])
	case what < 27:
		s.read(room, user, near)
		s.clear(b, near)
	default:
		s.write(room, user)
	}
}

func (s *pushSim) write(room, user string) {
	m := &wire.Send{}
	if n := s.rnd.IntN(12); n < 4 {
		m.Mentions = []string{append(simUsers[:3:3], schema.MentionAll)[n]}
	}
	s.heads[room] = s.say(room, user, m)
	s.inRoom(room, func(b *inbox) {
		if b.user != user {
			s.add(b, s.heads[room], slices.Contains(m.Mentions, b.user))
			b.message(s.heads[room]).toAll = slices.Contains(m.Mentions, schema.MentionAll)
		}
	})
}

func (s *pushSim) deleteAt(room string, offset uint64) {
	s.delete(room, offset)
	s.inRoom(room, func(b *inbox) {
		m := b.message(offset)
		if m == nil || m.void != 0 {
			return
		}
		m.void, s.gone[m] = s.now+deleting, true
		s.clear(b, 0)
		for _, other := range b.messages { // the deleted message may have represented them
			other.excused = other.excused || other.offset < offset || m.urgent || m.represents(other)
		}
	})
}

func (s *pushSim) comeOrGo(b *inbox) {
	c := &wire.Command{Method: &wire.Command_RoomAdd{RoomAdd: &wire.RoomAdd{Users: []string{b.user}}}}
	if b.out = !b.out; b.out {
		c.Method = &wire.Command_RoomRemove{RoomRemove: &wire.RoomRemove{Users: []string{b.user}}}
		s.clear(b, s.heads[b.about])
	}
	s.ask(b.about, "", c)
	s.run(onTheWay * time.Millisecond)
	b.muted = 0
}

// publish adds an entry to an outbox, or acks all.
func (s *pushSim) publish(b *inbox, add bool) {
	was, n := s.user(b.user).Outbox, uint64(len(b.messages))
	u := &Unread{Epoch: 1, Read: n}
	if add {
		u.Read, u.Count, u.Urgent, u.Last = was.Read, was.Count+1, was.Urgent, &Teaser{Offset: n + 1}
		if s.rnd.IntN(3) == 0 {
			u.Last.Class, u.Urgent = "critical", u.Last
		}
		s.add(b, n+1, u.Urgent == u.Last)
	} else {
		s.clear(b, n)
	}
	s.outbox(b.user, u)
}

func (s *pushSim) run(d time.Duration) {
	for ; d > 0; d -= time.Second {
		s.check()
		s.pass(min(d, time.Second))
	}
}

// tidy reads everything and requires that no state is left.
func (s *pushSim) tidy() {
	for _, b := range s.boxes {
		if b.about == wire.OutboxKey {
			s.publish(b, false)
		} else if !b.out {
			s.read(b.about, b.user, s.heads[b.about])
			s.clear(b, s.heads[b.about])
		}
	}
	s.run(time.Minute * 2)
	for _, b := range s.boxes {
		if p := s.at(NotifierKind, b.user); p.rows.Get(NoteRow(b.about), &Note{}) || p.actor != nil ||
			len(p.alarms) > 0 {
			s.fail(b, "something is left over")
		}
	}
}

// simulatePush runs a seed. With bystanders, who are further members and get no push, the rooms are crowded.
func simulatePush(seed uint64, bug pushBug, bystanders ...string) *pushSim {
	s := &pushSim{
		rnd: rand.New(rand.NewPCG(seed, 0)), heads: map[string]uint64{}, blocked: map[string]int64{},
		gone: map[*owed]bool{}, badges: map[string]uint64{},
	}
	s.town = newTown(s.hear)
	s.bug, s.delay = bug, func() int64 { return s.rnd.Int64N(onTheWay - townTick) }
	for _, user := range bystanders {
		s.user(user).NeedsToken = true
		s.holding = heldByRoom
	}
	for _, about := range append(simRooms[:2:2], wire.OutboxKey) {
		for _, user := range simUsers {
			s.boxes = append(s.boxes, &inbox{user: user, about: about})
		}
		if about != wire.OutboxKey {
			s.create(about, slices.Concat(simUsers, bystanders)...)
		}
	}
	pace := []int{5, 50, 200}[seed%3]
	for i := 0; i < 150 && s.said == ""; i++ {
		s.act()
		s.run(time.Duration(1+s.rnd.IntN(pace)) * townTick * time.Millisecond)
	}
	s.run(2 * time.Minute)
	s.tidy()
	return s
}

const simSeeds = 150

func TestSimOfPush(t *testing.T) { runPushSim(t, simSeeds) }

func TestSimOfPushInCrowdedRooms(t *testing.T) { runPushSim(t, simSeeds/3, members(8)...) }

func runPushSim(t *testing.T, count uint64, bystanders ...string) {
	events := 0
	seeds := simtest.Run(t, simtest.Options{Seeds: count}, func(_ *testing.T, seed uint64) (trace, failure string) {
		s := simulatePush(seed, pushBug{}, bystanders...)
		events += s.events
		return fmt.Sprint(s.rnd.Uint64(), s.now, s.events, s.heads, s.badges), s.said
	})
	if events < 10*seeds {
		t.Errorf("only %d events", events)
	}
}

var pushCheckers = simtest.Checkers{
	{Name: "no push to who is there", Says: "who is there"},
	{Name: "no push disturbs", Says: "disturbs"},
	{Name: "no push twice", Says: "pushed twice"},
	{Name: "pushes 30 s apart", Says: "too soon"},
	{Name: "no stale push", Says: "is stale"},
	{Name: "no stale push", Says: "is no message"},
	{Name: "no push missing", Says: "is missing"},
	{Name: "pushes taken back", Says: "taken back"},
	{Name: "nothing left over", Says: "left over"},
}

func pushDefect(name, by string, b pushBug) simtest.Bug {
	return simtest.Bug{Name: name, In: map[string]string{chat.RoomKind: "room", NotifierKind: "notifier"}[b.kind],
		By:     by,
		Within: simSeeds, Sample: 50, Try: pushCheckers.Try(func(_ *testing.T, seed uint64) (trace, failure string) {
			return "", simulatePush(seed, b).said
		})}
}

// storing corrupts the notes that a notifier stores.
func storing(spoil func(*Note)) pushBug {
	return pushBug{kind: NotifierKind, out: func(_ *kernel.Input, out *kernel.Output) {
		for _, p := range out.Writes {
			if n, ok := p.Value.(*Note); ok {
				spoil(n)
			}
		}
	}}
}

func noAlarm(_ *kernel.Input, out *kernel.Output) { out.Timer.At = 0 }

var pushDefects = []simtest.Bug{
	pushDefect("push decided while presence is unknown", "no push to who is there",
		pushBug{kind: NotifierKind, in: func(in *kernel.Input) { in.Env.(*Reach).Unknown = false }}),
	pushDefect("deferred push ignores dnd", "no push disturbs",
		pushBug{kind: NotifierKind, in: func(in *kernel.Input) {
			in.Env.(*Reach).DND = in.Env.(*Reach).DND && !in.Timer
		}}),
	pushDefect("pushed offset not stored", "no push twice", storing(func(n *Note) { n.Decided = 0 })),
	pushDefect("push time not stored", "pushes 30 s apart", storing(func(n *Note) { n.PushedAt = 0 })),
	pushDefect("displayed notification not stored", "pushes taken back", storing(func(n *Note) { n.Shown = 0 })),
	pushDefect("push timer lost on failover", "no push missing", pushBug{kind: chat.RoomKind, out: noAlarm}),
	pushDefect("deferred push lost on failover", "no push missing", pushBug{kind: NotifierKind, out: noAlarm}),
	pushDefect("deferred push sent after a read", "no stale push",
		pushBug{kind: NotifierKind, in: func(in *kernel.Input) {
			m, _ := in.Message.(*Message)
			if u := m.GetUnread(); u != nil && u.Last == nil && in.Env.(*Reach).ActiveUntil != 0 {
				in.Message = nil
			}
		}}),
	pushDefect("deletion does not retract a push", "pushes taken back",
		pushBug{kind: chat.RoomKind, in: func(in *kernel.Input) {
			in.Env.(*lobby.Env).Push = in.Command.GetDelete() == nil
		}}),
	pushDefect("push state never deleted", "nothing left over",
		pushBug{kind: NotifierKind, out: actorstest.LoseWrites(func(p domain.Put) bool {
			return p.Kind == OfNote && p.Value == nil
		})}),
}

var allDefects = slices.Concat(pushDefects, tokenDefects, outletDefects)

// TestBugs shows that each injected bug turns its checker red.
//
//muster:tier more
func TestBugs(t *testing.T) { simtest.Found(t, allDefects) }

// TestVerification compares testdata/bugs.csv with the injected bugs.
func TestVerification(t *testing.T) { simtest.Table(t, allDefects) }
