//go:build !race

package node_test

import (
	"context"
	"errors"
	"testing"
	"time"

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

func TestGoLobby(t *testing.T) {
	ctx, n := patient(t), start(t, node.Config{})
	ann, bob, cat := connect(t, n, "ann", muster.Options{}), connect(t, n, "bob", muster.Options{}),
		connect(t, n, "cat", muster.Options{})
	anns := must(ann.CreateLobby(ctx, &muster.NewLobby{Kind: "game", Settings: &muster.RoomSettings{
		Join: "everyone", Lobby: &muster.LobbySettings{Capacity: new(uint32(2))},
	}}))
	join := &muster.Join{Room: anns.ID()}
	bobs := must(bob.JoinLobby(ctx, join))
	if _, err := cat.JoinLobby(ctx, join); !errors.Is(err, &muster.Error{Code: wire.CodeFull}) {
		t.Fatalf("the third of two: %v", err)
	}
	must(anns.Await(ctx, func(s muster.LobbyState) bool { return s.Seat("bob") != nil }))
	if err := ann.RemoveMembers(ctx, anns.ID(), "bob"); err != nil {
		t.Fatal(err)
	}
	wantDeparture(t, bobs, "kicked")
}
