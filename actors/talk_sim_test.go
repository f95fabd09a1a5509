package actors

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/link"
	"muster/actors/row"
	"muster/clients/wire"
	"muster/test/testkit/simtest"
)

// talkSim plays rooms that last on a core whose store holds commits back, refuses them and loses terms, and whose
// shards panic. Messages are sent again until they are answered. In the end the logs have what was acknowledged and
// what was told, and the users' lists agree with the rooms.
type talkSim struct {
	*sim
	bug      talkBug
	rooms    []string
	messages []*talkMessage
	wrong    []string
}

// talkMessage is one message with all its tries.
type talkMessage struct {
	act   *link.Act
	body  string
	calls []uint64
}

// talkBug breaks one rule.
type talkBug struct {
	name, in string
	disk     func(*disk)
	newIDs   bool
}

var talkBugs = []talkBug{
	{name: "message acknowledged before it is stored", in: "store", disk: func(d *disk) { d.hasty = true }},
	{name: "transfer to a conversation list not stored", in: "store", disk: func(d *disk) {
		d.drops = row.Transfers().From
	}},
	{name: "retry uses a new client ID", in: "edge", newIDs: true},
}

func (s *talkSim) fail(format string, args ...any) {
	s.wrong = append(s.wrong, fmt.Sprintf(format, args...))
}

func roomShardOf(room string) uint32 { return link.ShardOf(app, link.KindRoom, room) }

func (s *talkSim) step() {
	e, room, user := s.edges[0], pick(s.rng, s.rooms), simUser(s.rng.IntN(4))
	shard := pick(s.rng, []uint32{roomShardOf(room), shardOf(user)})
	switch op := s.rng.IntN(17); op {
	case 0, 1, 2, 3:
		s.write(user, room)
	case 4, 5:
		s.repeat()
	case 6, 7:
		s.note("%s is added to %s", user, room)
		e.tell(room, &wire.Command{Method: &wire.Command_RoomAdd{RoomAdd: &wire.RoomAdd{Users: []string{user}}}})
	case 8:
		s.note("%s quits %s", user, room)
		e.tellAs(user, room, &wire.Command{Method: &wire.Command_RoomQuit{RoomQuit: &wire.RoomQuit{}}})
	case 9:
		s.note("%s follows %s", user, room)
		follow := &link.Follow{Call: e.call(), App: app, User: user, Rooms: []string{room}}
		e.send(&link.Up{Shard: roomShardOf(room), Body: &link.Up_Follow{Follow: follow}})
	case 10:
		s.holdCommits()
	case 11:
		s.refuseCommits()
	case 12:
		s.loseTerm(shard)
	case 13:
		s.panicShard(shard)
	case 14:
		s.note("the shard of %s has no leader", user)
		s.disk.lose(shardOf(user), false)
	default:
		s.wait()
	}
	synctest.Wait()
}

func (s *talkSim) write(user, room string) {
	m := &talkMessage{body: fmt.Sprint(len(s.messages))}
	s.note("%s writes %s into %s", user, m.body, room)
	m.act = s.edges[0].roomAct(user, room, &wire.Command{
		Method: &wire.Command_Send{Send: &wire.Send{ClientId: m.body, Body: m.body}},
	})
	s.messages = append(s.messages, m)
	s.try(m)
}

// repeat sends one of the last messages again, whatever has become of it.
func (s *talkSim) repeat() {
	if len(s.messages) > 0 {
		m := pick(s.rng, s.messages[max(len(s.messages)-5, 0):])
		s.note("%s is sent again", m.body)
		s.try(m)
	}
}

func (s *talkSim) try(m *talkMessage) {
	a := proto.CloneOf(m.act)
	if a.Call = s.edges[0].call(); s.bug.newIDs {
		a.Id[15] = byte(a.Call)
	}
	m.calls = append(m.calls, a.Call)
	s.edges[0].send(&link.Up{Shard: roomShardOf(a.Room), Body: &link.Up_Act{Act: a}})
}

// log is the whole log of a room, by offset.
func (s *talkSim) log(room string) map[uint64]*wire.RoomMessage {
	e, log := s.edges[0], map[uint64]*wire.RoomMessage{}
	for more := true; more; {
		ask := &wire.History{After: new(uint64(len(log)))}
		page := e.replied(e.tell(room, &wire.Command{Method: &wire.Command_History{History: ask}})).GetHistory()
		for _, m := range page.Messages {
			log[m.Offset] = m
		}
		more = page.More
	}
	return log
}

func (s *talkSim) checkLog(room string) {
	log, at := s.log(room), map[string]uint64{}
	for _, offset := range slices.Sorted(maps.Keys(log)) {
		if body := log[offset].Body; at[body] != 0 && body != "" {
			s.fail("%s has %s twice: at %d and %d", room, body, at[body], offset)
		}
		at[log[offset].Body] = offset
	}
	for _, m := range s.messages {
		for _, call := range m.calls {
			r := s.edges[0].answer(call).GetResult().GetReply() // none: no offset
			if offset := r.GetSend().GetOffset(); m.act.Room == room && offset != 0 && offset != at[m.body] {
				s.fail("%s was acknowledged as entry %d of %s, and is at %d", m.body, offset, room, at[m.body])
			}
		}
	}
	s.edges[0].mu.Lock()
	defer s.edges[0].mu.Unlock()
	for _, m := range s.edges[0].entries {
		if is := log[m.Offset]; m.Room == room && (is.GetBody() != m.Body || is.GetAt() != m.At) {
			s.fail("followers were told %v, and stored is %v", m, is)
		}
	}
}

func (s *talkSim) checkLists(room string) {
	e := s.edges[0]
	ask := &wire.Command{Method: &wire.Command_RoomMembers{RoomMembers: &wire.RoomMembers{}}}
	members := e.replied(e.tell(room, ask)).GetRoomMembers().GetMembers()
	list := &wire.Command{Method: &wire.Command_Conversations{Conversations: &wire.Conversations{}}}
	for i := range 4 {
		user := simUser(i)
		has := e.replied(e.act(user, &link.Act{List: true, What: &link.Act_Command{Command: list}})).GetConversations()
		listed := slices.ContainsFunc(has.GetConversations(), func(c *wire.Conversation) bool { return c.Room == room })
		if is := slices.ContainsFunc(members, func(m *wire.RoomMember) bool { return m.User == user }); is != listed {
			s.fail("%s belongs to %s: %v; its list says %v", user, room, is, listed)
		}
	}
}

func playTalk(t *testing.T, seed uint64, bug talkBug) (trace, failure string) {
	onDisk(t, 1, Config{}, func(c *cluster, d *disk) {
		s := &talkSim{sim: &sim{cluster: c, rng: rand.New(rand.NewPCG(seed, 5)), disk: d}, bug: bug}
		s.rooms = []string{"team:a", "team:b"}
		for _, room := range s.rooms {
			first := &wire.RoomCreate{Kind: "team", Members: []string{simUser(0), simUser(1)}}
			c.edges[0].replied(c.edges[0].tell(room, &wire.Command{
				Method: &wire.Command_RoomCreate{RoomCreate: first},
			}))
		}
		if bug.disk != nil {
			d.mu.Lock()
			bug.disk(d)
			d.mu.Unlock()
		}
		for range 150 {
			s.step()
		}
		d.refuse(nil)
		d.hold(false)
		if seed%2 == 0 { // what is owed must come from the rows
			for _, room := range s.rooms {
				s.loseTerm(roomShardOf(room))
			}
		}
		for i := range 4 {
			s.loseTerm(shardOf(simUser(i)))
		}
		pass(2 * time.Minute)
		for _, room := range s.rooms {
			s.checkLog(room)
			s.checkLists(room)
		}
		trace, failure = simtest.JoinLines(s.trace, s.wrong)
	})
	return trace, failure
}

const talkSeeds = 20

func TestTalkSim(t *testing.T) {
	simtest.Run(t, simtest.Options{Seeds: talkSeeds}, func(t *testing.T, seed uint64) (trace, failure string) {
		return playTalk(t, seed, talkBug{})
	})
}

func talkDefects() (all []simtest.Bug) {
	checkers := simtest.Checkers{
		{Name: "one offset per id", Says: "twice"}, {Name: "I9 acked set", Says: "was acknowledged"},
		{Name: "gate", Says: "were told"}, {Name: "both sides agree", Says: "its list says"},
	}
	for _, b := range talkBugs {
		try := checkers.Try(func(t *testing.T, seed uint64) (trace, failure string) {
			return playTalk(t, seed, b)
		})
		all = append(all, simtest.Bug{Name: b.name, In: b.in, Within: talkSeeds, Sample: 50, Try: try})
	}
	return all
}
