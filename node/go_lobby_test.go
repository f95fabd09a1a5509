package node_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	muster "muster/clients/go"
	"muster/clients/wire"
	"muster/node"
)

func patient(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	t.Cleanup(cancel)
	return ctx
}

// wantDeparture waits for the end of a lobby.
func wantDeparture(t *testing.T, l *muster.Lobby, reason string) {
	t.Helper()
	_, err := l.Await(patient(t), func(muster.LobbyState) bool { return false })
	if gone := (*muster.Departure)(nil); !errors.As(err, &gone) || gone.Reason != reason {
		t.Errorf("the lobby ends with %v, want %q", err, reason)
	}
}

// good fails at once for any error.
func good(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// wantSnapshot: what a client has made of the entries is what the server says.
func wantSnapshot(t *testing.T, c *muster.Client, l *muster.Lobby) {
	t.Helper()
	want := must(c.GetRoom(patient(t), l.ID()))
	want.Self = l.State().Self
	for change, err := range l.Changes(patient(t)) {
		if good(t, err); change.State.Head > want.Head { // a timer has fired
			wantSnapshot(t, c, l)
		} else if change.State.Head < want.Head {
			continue
		} else if got := change.State.RoomState; !proto.Equal(got, want) {
			t.Errorf("got  %s\nwant %s", got.AppendJSON(nil), want.AppendJSON(nil))
		}
		return
	}
}

func TestGoLobbySeats(t *testing.T) {
	t.Parallel()
	ctx, n := patient(t), start(t, node.Config{})
	ann, bob := connect(t, n, "ann", muster.Options{}), connect(t, n, "bob", muster.Options{})
	cat := connect(t, n, "cat", muster.Options{Outbox: new(muster.MemoryPosition)})
	anns := must(ann.CreateLobby(ctx, &muster.NewLobby{Kind: "game", Type: "red", Settings: &muster.RoomSettings{
		Lobby: &muster.LobbySettings{
			Capacity: new(uint32(2)),
			Types:    []*muster.SeatType{{Type: "red", Capacity: 2}, {Type: "blue", Capacity: 1}},
		},
	}}))
	good(t, anns.Reserve(ctx, &muster.Reservation{Users: []string{"bob"}, TtlMs: 120_000}),
		anns.Invite(ctx, &muster.Invitation{Users: []string{"cat"}}))
	bobs := must(bob.JoinLobby(ctx, &muster.Join{Room: anns.ID()}))
	_, err := cat.JoinLobby(ctx, &muster.Join{Room: anns.ID()})
	if !errors.Is(err, &muster.Error{Code: wire.CodeFull}) {
		t.Fatalf("the third of two: %v", err)
	}
	must(bobs.Send(ctx, "hi"))
	good(t, bobs.Move(ctx, &muster.Move{Type: "red"}), bobs.SetData(ctx, &muster.MemberData{Public: `{"hat":1}`}),
		anns.Set(ctx, &muster.LobbySettings{Spectators: new(uint32(3))}, &muster.RoomDocument{Public: `{"map":"ice"}`}))
	wantSnapshot(t, ann, anns)
	wantSnapshot(t, bob, bobs)

	waited := make(chan error)
	go func() {
		_, err := cat.JoinLobby(ctx, &muster.Join{Room: anns.ID(), Wait: true})
		waited <- err
	}()
	dan := connect(t, n, "dan", muster.Options{})
	good(t, anns.Invite(ctx, &muster.Invitation{Users: []string{"dan"}}))
	for inLine := false; !inLine; {
		_, err := dan.JoinLobby(ctx, &muster.Join{Room: anns.ID()})
		var full *muster.Error
		if !errors.As(err, &full) {
			t.Fatal(err)
		}
		inLine = full.Data == `{"waiting":1}`
	}
	good(t, anns.Kick(ctx, "bob"), <-waited)
	wantDeparture(t, bobs, "kicked")
	good(t, anns.Quit(ctx))
	wantDeparture(t, anns, "left")
}

func TestGoFindsLobbies(t *testing.T) {
	t.Parallel()
	ctx, n := patient(t), start(t, node.Config{})
	ann, bob := connect(t, n, "ann", muster.Options{}), connect(t, n, "bob", muster.Options{})
	var anns *muster.Lobby
	for page, err := range bob.WatchLobbies(ctx, &muster.LobbyQuery{Kind: "game"}) {
		if good(t, err); page.Total == 1 {
			break
		}
		anns = must(ann.JoinLobby(ctx, &muster.Join{Quick: &muster.QuickJoin{Kind: "game", Create: &wire.NewLobby{
			Settings: &muster.RoomSettings{Lobby: &muster.LobbySettings{Code: new(true)}},
		}}}))
	}
	if page := must(bob.ListLobbies(ctx, &muster.LobbyQuery{Kind: "game"})); page.Lobbies[0].Room != anns.ID() {
		t.Errorf("the list: %v", page)
	}
	coded := must(anns.Await(ctx, func(s muster.LobbyState) bool { return s.Lobby.Code != "" }))
	wantSnapshot(t, bob, must(bob.JoinLobby(ctx, &muster.Join{Code: coded.Lobby.Code})))
	wantSnapshot(t, ann, anns)
}

func TestGoMatch(t *testing.T) {
	t.Parallel()
	ctx := patient(t)
	kinds := []string{"duel:lobby.group=game", "party:lobby.group=party", "party:join=everyone"}
	n := start(t, node.Config{RoomDefaults: kinds, Pools: []string{"duel:max=2"}})
	ann, bob := connect(t, n, "ann", muster.Options{}), connect(t, n, "bob", muster.Options{})
	party := must(ann.CreateLobby(ctx, &muster.NewLobby{Kind: "party"}))
	must(bob.JoinLobby(ctx, &muster.Join{Room: party.ID()}))
	must(ann.Queue(ctx, &muster.NewTicket{Pool: "duel", Party: party.ID()}))
	came := make(chan error)
	go func() {
		_, err := bob.Match(ctx, "duel")
		came <- err
	}()
	duel := must(ann.Match(ctx, "duel"))
	good(t, <-came)
	if s := duel.State(); s.Seat("bob").GetState() != "taken" {
		t.Errorf("the match: %v", s.Lobby)
	}
	if mine := must(ann.Mine(ctx)); len(mine.Seats) != 2 {
		t.Errorf("Ann has %v", mine)
	}
	wantSnapshot(t, ann, duel)
	cat := connect(t, n, "cat", muster.Options{})
	must(cat.Queue(ctx, &muster.NewTicket{Pool: "duel"}))
	good(t, cat.LeaveQueue(ctx, "duel"))
}
