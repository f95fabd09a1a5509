package chat

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"muster/clients/wire"
)

func (w *world) read(user string, to uint64) *wire.Conversation {
	w.t.Helper()
	return w.ask(user, &wire.Command{
		Method: &wire.Command_Read{Read: &wire.Read{Room: "team:a", Offset: to}},
	}).Reply.Body.GetRead()
}

// What is unread is what others have said since, whoever read how far and wrote in between.
func TestUnread(t *testing.T) {
	for seed := range uint64(20) {
		r := rand.New(rand.NewPCG(seed, 1))
		w := newWorld(t)
		w.create("bob", "carol")
		from := map[uint64]string{}
		read := map[string]uint64{"ann": 1, "bob": 1, "carol": 1}
		head := uint64(1)
		for i := range 200 {
			user := []string{"ann", "bob", "carol"}[r.IntN(3)]
			if r.IntN(3) > 0 {
				w.send(user, fmt.Sprint(i), `1`)
				head++
				from[head] = user
				continue
			}
			to := r.Uint64N(head + 3)
			read[user] = max(read[user], min(to, head))
			want := uint64(0)
			for at := read[user] + 1; at <= head; at++ {
				if from[at] != user {
					want++
				}
			}
			if c := w.read(user, to); c.Unread != want || c.Read != read[user] || c.Head != head {
				t.Fatalf("seed %d, step %d: %s has read %d of %d and %d are unread, want %d and %d", seed, i, user,
					c.Read, c.Head, c.Unread, read[user], want)
			}
		}
	}
}

// Who joins later has nothing unread of what was said before.
func TestUnreadOfNewcomer(t *testing.T) {
	w := newWorld(t)
	w.create("bob")
	w.send("bob", "1", `1`)
	if c := w.read("ann", 0); c.Unread != 1 || c.Last.GetFrom() != "bob" || c.Last.GetBody() != "" {
		t.Errorf("ann sees %v", c)
	}
}

// Who is mentioned sees how often since it has read, by name or with all.
func TestUnreadMentions(t *testing.T) {
	w := newWorld(t)
	w.create("bob", "carol")
	for i, mentions := range [][]string{{"bob"}, nil, {"room"}, {"bob", "carol"}} {
		m := &wire.Send{Room: "team:a", ClientId: fmt.Sprint(i), Body: "1", Mentions: mentions}
		w.ask("ann", &wire.Command{Method: &wire.Command_Send{Send: m}})
	}
	for _, c := range []struct {
		user string
		read uint64
		want uint64
	}{{"bob", 1, 3}, {"carol", 1, 2}, {"bob", 3, 2}, {"bob", 4, 1}, {"bob", 5, 0}, {"ann", 5, 0}} {
		if got := w.read(c.user, c.read); got.Mentions != c.want {
			t.Errorf("%s has read %d: %d mentions, want %d", c.user, c.read, got.Mentions, c.want)
		}
	}
}
