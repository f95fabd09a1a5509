package match

import (
	"math/rand/v2"
	"testing"

	"muster/actors/domain"
)

// A user switches away and asks to come back as soon as they are answered. In whatever order the actors' messages
// arrive, they end where the last answer says.
func TestSwitchAndBack(t *testing.T) {
	for _, c := range []struct{ first, second, command string }{
		{"game:a", "game:b", `{"room.join":{"switch":true}}`},
		{"game", "arena", `{"queue.join":{"switch":true}}`},
	} {
		for seed := range uint64(50) {
			w, rng := newWorld("game:matcher=outside", "arena:matcher=outside"), rand.New(rand.NewPCG(seed, 0))
			for _, room := range []string{"game:a", "game:b"} {
				w.want(t, domain.OK, "", room, `{"room.create":{}}`)
			}
			join := func(to string) domain.Code {
				call := w.send("ann", to, c.command)
				for call.reply == nil {
					w.carry(rng.IntN(len(w.buckets)))
				}
				return call.reply.Code
			}
			first, away := join(c.first), join(c.second)
			if away == domain.Busy { // the user's seats actor still has the first join as pending
				w.settle()
				away = join(c.second)
			}
			if back := join(c.first); first != domain.OK || away != domain.OK || back != domain.OK {
				t.Fatalf("seed %d: the answers were %v, %v and %v", seed, first, away, back)
			}
			w.settle()
			if holds := holdsOf(w.rowsOf("ann")); len(holds) != 1 || holds[0].holder != c.first {
				t.Fatalf("seed %d: the answer was %s, but the user holds %v", seed, c.first, holds)
			}
		}
	}
}
