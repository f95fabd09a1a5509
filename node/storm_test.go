package node_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"muster/actors/link"
	muster "muster/clients/go"
	"muster/clients/wire"
	"muster/node"
	"muster/test/testkit"
)

// For each of three lobbies 5,000 users join at once, and the node of the lobbies dies with the first answer.
// Exactly as many get a seat as there are, and they are those who were told so; all others are told FULL.
//
// The test is not parallel, because it keeps every processor busy by itself.
//
//muster:tier more
//muster:race release handles large amounts of data
func TestStormOfJoins(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	const users = 5000 / testkit.Slowdown
	nodes := must(node.StartCluster(ctx, 3, node.Config{APIKey: []string{backendKey}, ClientRooms: true}))
	t.Cleanup(nodes.Stop)
	victim, others := nodes[0], nodes[1:]
	clients := make([]*muster.Client, users)
	var all sync.WaitGroup
	for part := range 50 {
		all.Go(func() {
			for i := part; i < users; i += 50 {
				n := others[i%len(others)]
				insist(t, func() (err error) {
					token := must(n.Token(fmt.Sprint("u", i)))
					clients[i], err = muster.Dial(ctx, n.URL(), muster.Options{Token: token})
					return err
				})
			}
		})
	}
	if all.Wait(); t.Failed() {
		return
	}
	for _, c := range clients {
		t.Cleanup(c.Close)
	}
	var storms []*storm
	for _, seats := range []int{1, 4, 100} {
		s := &storm{room: roomOn(ctx, t, victim, fmt.Sprint("for", seats)), seats: seats}
		awaitAPI(ctx, t, others[0], "POST", "/v1/rooms", fmt.Sprintf(`{"room":%q,"settings":{"join":"everyone",`+
			`"lobby":{"capacity":%d,"grace_ms":%d,"empty_ms":%[3]d}}}`, s.room, seats, 1<<53-1), "")
		storms = append(storms, s)
	}
	kill, begin := sync.OnceFunc(victim.Kill), make(chan struct{})
	for i, c := range clients {
		for _, s := range storms {
			all.Go(func() {
				<-begin
				err := c.JoinRoom(ctx, s.room) // which sends the same id again while that can help
				kill()
				s.note(t, fmt.Sprint("u", i), err)
			})
		}
	}
	began := time.Now()
	close(begin)
	all.Wait()
	t.Logf("all are answered after %v", time.Since(began))
	for _, s := range storms {
		var state struct {
			Lobby struct{ Seats []struct{ User string } }
		}
		if err := json.Unmarshal(awaitAPI(ctx, t, others[0], "GET", "/v1/rooms/"+s.room, "", ""), &state); err != nil {
			t.Fatal(err)
		}
		var have []string
		for _, seat := range state.Lobby.Seats {
			have = append(have, seat.User)
		}
		slices.Sort(have)
		if slices.Sort(s.seated); len(have) != s.seats || !slices.Equal(have, s.seated) || s.full != users-s.seats {
			t.Errorf("%d seats: %v have one, %v were told so, %d were told FULL", s.seats, have, s.seated, s.full)
		}
	}
}

// storm is what those who have joined one lobby were told.
type storm struct {
	room  string
	seats int

	mu     sync.Mutex
	seated []string
	full   int
}

func (s *storm) note(t *testing.T, user string, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case err == nil:
		s.seated = append(s.seated, user)
	case errors.Is(err, &muster.Error{Code: wire.CodeFull}):
		s.full++
	case !t.Failed():
		t.Errorf("%s in %s: %v", user, s.room, err)
	}
}

// roomOn is the id of a room whose shard a node leads.
func roomOn(ctx context.Context, t *testing.T, n *node.Node, kind string) (id string) {
	await(ctx, t, func() string {
		var doc struct{ Shards []struct{ Leader string } }
		_ = json.Unmarshal(awaitAPI(ctx, t, n, "GET", "/v1/cluster", "", ""), &doc)
		for i := 0; i < 1000 && len(doc.Shards) >= link.Shards; i++ {
			id = fmt.Sprint(kind, ":", i)
			if doc.Shards[link.ShardOf("default", link.KindRoom, id)].Leader == n.Name() {
				return ""
			}
		}
		return n.Name() + " leads no shard"
	})
	return id
}
