//go:build linux

package bench

import (
	"fmt"
	"math/rand/v2"
	"time"

	"muster/clients/wire"
)

// What the players of the model do, with the commands that the clients give.

func pick[T any](of []T) T { return of[rand.IntN(len(of))] }

// take makes one of some lobbies busy that has so many players; nil if none is found.
func take(of []*modelTable, players int) *modelTable {
	for range 100 {
		if t := pick(of); !t.busy && len(t.players) >= players {
			t.busy = true
			return t
		}
	}
	return nil
}

// anybody is a player who stays, and its lobby.
func (s *share) anybody() (*member, string) {
	t := pick(s.seats)
	return pick(t.players[:max(len(t.players)-1, 1)]), t.room
}

// enter has a player join. Then it asks what has happened behind the snapshot, without anybody waiting for that.
func (s *share) enter(t *modelTable, m *member, then func()) {
	join := &wire.RoomJoin{Room: t.room, ClientId: clientID()}
	s.must(m, &wire.Command{Method: &wire.Command_RoomJoin{RoomJoin: join}}, func(r *wire.Reply) {
		behind := &wire.History{Room: t.room, After: new(r.GetRoomJoin().GetHead())}
		s.call(m, &wire.Command{Method: &wire.Command_History{History: behind}}, ignore)
		then()
	})
}

func (s *share) rejoin(int) {
	t := take(s.seats, 2)
	if t == nil {
		return
	}
	m, quit := t.players[len(t.players)-1], &wire.RoomQuit{Room: t.room, ClientId: clientID()}
	s.must(m, &wire.Command{Method: &wire.Command_RoomQuit{RoomQuit: quit}}, func(*wire.Reply) {
		begin := time.Now()
		s.enter(t, m, func() {
			s.join.since(begin)
			t.busy = false
		})
	})
}

// set has an owner change what the list shows.
func (s *share) set(int) {
	t := take(s.tables, 1)
	if t == nil {
		return
	}
	n := s.changes[t.mode].begin()
	m := &wire.RoomSet{
		Room: t.room, ClientId: clientID(), Document: &wire.RoomDocument{Public: fmt.Sprintf(`{"n":%d}`, n)},
	}
	s.must(t.players[0], &wire.Command{Method: &wire.Command_RoomSet{RoomSet: m}}, func(*wire.Reply) {
		s.changes[t.mode].end(n)
		t.busy = false
	})
}

// launch has a game begin, all its players get their tokens, and it ends.
func (s *share) launch(int) {
	t := take(s.tables, 1)
	if t == nil {
		return
	}
	owner, left := t.players[0], len(t.players)
	got := func(*wire.Reply) {
		left--
		if left == 0 {
			end := &wire.LobbyServer{Room: t.room, ClientId: clientID(), End: true}
			s.must(owner, &wire.Command{Method: &wire.Command_LobbyServer{LobbyServer: end}},
				func(*wire.Reply) { t.busy = false })
		}
	}
	start := &wire.LobbyStart{Room: t.room, ClientId: clientID()}
	s.must(owner, &wire.Command{Method: &wire.Command_LobbyStart{LobbyStart: start}}, func(*wire.Reply) {
		for _, m := range t.players {
			s.must(m, &wire.Command{Method: &wire.Command_LobbyToken{LobbyToken: &wire.LobbyToken{Room: t.room}}}, got)
		}
	})
}

func (s *share) list(int) {
	mode := rand.IntN(modes)
	ask := &wire.Command{Method: &wire.Command_LobbyList{LobbyList: latestOf(s.mode(mode), 50)}}
	s.must(pick(s.members), ask, func(r *wire.Reply) { s.listed.add(s.changes[mode].age(latestOn(r.GetLobbyList()))) })
}

func (s *share) setData(i int) {
	who, room := s.anybody()
	data, begin := &wire.MemberData{Public: fmt.Sprintf(`{"skin":%d}`, i)}, time.Now()
	m := &wire.Command_LobbySeat{LobbySeat: &wire.LobbySeat{Room: room, ClientId: clientID(), Data: data}}
	s.must(who, &wire.Command{Method: m}, func(*wire.Reply) { s.change.since(begin) })
}

func (s *share) send(int) {
	who, room := s.anybody()
	m := &wire.Send{Room: room, ClientId: clientID(), Body: `"good luck, have fun"`}
	s.must(who, &wire.Command{Method: &wire.Command_Send{Send: m}}, ignore)
}

func (s *share) cast(int) {
	who, room := s.anybody()
	m := &wire.Cast{Room: room, Key: "at", Body: `{"x":120,"y":340}`}
	s.must(who, &wire.Command{Method: &wire.Command_Cast{Cast: m}}, ignore)
}
