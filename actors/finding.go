package actors

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/core"
	"muster/actors/directory"
	"muster/actors/kernel"
	"muster/actors/link"
	"muster/actors/lobby"
	"muster/actors/presence"
	"muster/actors/row"
	"muster/clients/wire"
)

// Which lobby a join means that names a code, a friend, or what it looks for. The edge asks, and then joins that one.

func (s *shardActor) askFind(e core.Edge, a *link.Ask, now time.Time) {
	h, find := heldFind{e, a, now}, a.GetFind()
	switch w := find.GetWhat().(type) {
	case *link.Find_Try:
		s.askTry(h, core.Key{App: a.App, User: find.User}, w.Try, now)
	case *link.Find_Code:
		code := core.Actor{Kind: lobby.CodeKind, Key: core.Key{App: a.App, User: w.Code}}
		s.answerRoom(h, lobby.CodeOwner(ownRows{s, code}), "no lobby has this code")
	case *link.Find_Friend:
		s.askFriend(h, core.Key{App: a.App, User: w.Friend}, now)
	default:
		s.askDirectory(h, now)
	}
}

func (s *shardActor) answerRoom(h heldFind, room, ifNone string) {
	if room == "" {
		s.answerFind(h, nil, directory.Refusal{Code: core.NotFound, Message: ifNone})
		return
	}
	s.answerFind(h, &link.Found{Room: room}, directory.Refusal{})
}

// askTry counts a code as wrong before it is looked up, so that many at once are no more, or takes that back.
func (s *shardActor) askTry(h heldFind, user core.Key, begins bool, now time.Time) {
	tries := within(s.tries[user], now)
	switch {
	case !begins:
		tries = tries[:max(len(tries)-1, 0)]
	case len(tries) < wire.MaxWrongCodes:
		tries = append(tries, now)
	default:
		s.node.stats.CodesLimited.Add(1)
		wait := &link.Found{WaitMs: uint64(tries[0].Add(failureWindow).Sub(now).Milliseconds()) + 1}
		s.answerFind(h, wait, directory.Refusal{Code: core.Slow, Message: "too many wrong codes"})
		return
	}
	if s.tries == nil {
		s.tries = map[core.Key][]time.Time{}
	}
	s.tries[user] = tries
	s.answerFind(h, nil, directory.Refusal{})
}

// askFriend says where a user sits to whoever sees that it can be joined.
func (s *shardActor) askFriend(h heldFind, friend core.Key, now time.Time) {
	room := ""
	if s.holds(friend, link.KindUser) {
		s.learn(friend, now)
		switch seen := s.core.ViewFor(now, friend, presence.Watcher{User: h.ask.GetFind().User}); {
		case seen.Pending:
			s.answerFind(h, nil, directory.Refusal{Code: core.Code(link.Code_UNAVAILABLE), Message: settles})
			return
		case seen.View != nil && seen.View.Joinable:
			room = s.lookAt(friend, now).JoinableIn()
		}
	}
	s.answerRoom(h, room, "this user cannot be joined")
}

// Pins stand in the order of the times in their client ids, and name no user.
var pins = core.Actor{Kind: "quick"}

const (
	pinAge   = 9 * time.Minute // of a client id; its row goes within a minute after that
	pinAhead = 10 * time.Minute
)

func pinRow(id []byte, app, user string) core.Row {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q", app, user))
	return core.Row{Kind: 'q', ID: string(id) + string(sum[:12])}
}

// askQuick answers where a quick-join is to go. That is stored before it is said: whoever asks again, of whichever
// leader, is sent to the lobby in which it may have a seat.
func (s *shardActor) askQuick(h heldFind, now time.Time) {
	find, pin := h.ask.GetFind(), &directory.Pin{}
	q := find.GetQuick()
	encoded, _ := proto.Marshal(q.Join) // for the stored digest; its strings were validated as UTF-8
	var id [16]byte
	copy(id[:], q.Id)
	at, asked, no := pinRow(id[:], h.ask.App, find.User), digest(string(encoded)), directory.Refusal{}
	switch known, age := (ownRows{s, pins}).Get(at, pin), now.Sub(row.IDTime(id)); {
	case age > pinAge || age < -pinAhead:
		no = directory.Refusal{Code: core.IDExpired, Message: "the timestamp in client_id is too far from server time"}
	case known && pin.Digest != asked:
		no = directory.Refusal{Code: core.IDReused, Message: "client_id was used for another join"}
	case !known || pin.Room == q.Refused:
		pin.Digest = asked
		no = s.repin(h, at, pin, now)
	}
	if no.Code != core.OK {
		s.answerFind(h, nil, no)
		return
	}
	s.whenDurable(func(err error) {
		if err != nil {
			no = directory.Refusal{Code: core.Code(link.Code_MOVING), Message: err.Error()}
		}
		s.answerFind(h, &link.Found{Room: pin.Room}, no)
	})
}

// repin picks a lobby after the one that has refused, if any has, and proposes that.
func (s *shardActor) repin(h heldFind, at core.Row, pin *directory.Pin, now time.Time) (no directory.Refusal) {
	if code, why := s.canKeep(needsSpace); code != link.Code_OK {
		return directory.Refusal{Code: core.Code(code), Message: why}
	}
	if pin.Room != "" {
		s.node.stats.QuickRefused.Add(1)
		pin.Refused = append(pin.Refused, pin.Room)
	}
	find := h.ask.GetFind()
	join := cmp.Or(find.GetQuick().Join, &wire.RoomJoin{})
	pin.Room, no = s.directory.Pick(now, &directory.Seeker{
		App: h.ask.App, User: find.User, Join: join, Refused: pin.Refused,
		Preview: func(room string) (*wire.ListedLobby, directory.Refusal) {
			defaults := wire.DefaultsOf(s.node.cfg.RoomDefaults, join.Quick.Kind)
			row, r := lobby.Preview(now, room,
				lobby.NewQuickCreate(room, join.Quick, find.GetQuick().Backend, defaults))
			return row, directory.Refusal{Code: r.Code, Message: r.Message}
		},
	})
	if no.Code != core.OK {
		return no
	}
	p := &proposal{byCommand: true, writes: row.Puts(nil, pins, []core.Put{{Row: at, Value: pin}})}
	if s.showUncommitted(p, 0); s.propose(p, now) != nil {
		return directory.Refusal{Code: core.Code(link.Code_UNAVAILABLE), Message: noRoom}
	}
	return no
}

// asSeeker prepares a join that has found its lobby. It has the rights of its user, even if the application has sent
// it, and a quick-join makes the lobby if it is the first to come.
func (s *shardActor) asSeeker(a *activation, in *kernel.Input) {
	join := in.Command.GetRoomJoin()
	if join.GetQuick().GetCreate() != nil && a.own().Actor.(*lobby.Room).Unused() {
		defaults := wire.DefaultsOf(s.node.cfg.RoomDefaults, wire.KindOf(a.key.User))
		a.PostUserMessage(&ownInput{in: *lobby.NewQuickCreate(join.Room, join.Quick, in.Backend, defaults)})
	}
	in.Backend = in.Backend && !join.Seeks()
}

// tidyFinding forgets old pins and tries, once a minute.
func (s *shardActor) tidyFinding(now time.Time) {
	for user, tries := range s.tries {
		if len(within(tries, now)) == 0 {
			delete(s.tries, user)
		}
	}
	oldest := binary.BigEndian.AppendUint64(nil, uint64(now.Add(-pinAge).UnixMilli())<<16)
	from, to := core.Row{Kind: 'q'}, core.Row{Kind: 'q', ID: string(oldest)}
	ownRows{s, pins}.Each(from, to, func(core.Row, func(proto.Message)) bool {
		s.obsolete = append(s.obsolete, row.OwnRange(pins, from, to).Delete())
		return false
	})
}
