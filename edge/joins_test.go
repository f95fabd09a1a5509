package edge_test

import (
	"fmt"
	"testing"
	"time"
)

// crowdJoins has 40 users join a lobby, and quit it at once, while nothing is committed. asked is how many of their
// commands the lobby has got.
func crowdJoins(t *testing.T, story func(w *world, asked func() int64, answers func() []string)) {
	talking(t, func(t *testing.T, w *world) {
		w.backend(`"room.create":{"room":"game:1","settings":{"join":"everyone","lobby":{"capacity":100}}}`)
		var crowd []*client
		for i := range 40 {
			crowd = append(crowd, user(w, fmt.Sprint("u", i)))
		}
		time.Sleep(3 * time.Second) // their own rows are written
		w.rows.Hold(true)
		quits := map[*client]uint64{}
		for _, c := range crowd {
			c.send(commandOf(t, joinGame))
			quits[c] = c.send(commandOf(t, `"room.quit":{"room":"game:1",$id}`))
		}
		story(w, w.node.Stats().Gated.Load, func() (all []string) {
			for c, id := range quits {
				all = append(all, asJSON(c.reply(id)))
			}
			return all
		})
	})
}

func TestJoinsTakeTurnsAndAreNotOvertaken(t *testing.T) {
	crowdJoins(t, func(w *world, asked func() int64, quits func() []string) {
		if time.Sleep(time.Second); asked() != 2*2 {
			t.Errorf("the lobby has %d commands, want the joins and quits of two", asked())
		}
		w.rows.Hold(false)
		for _, answer := range quits() {
			has(t, answer, `"room.quit"`)
		}
	})
}

func TestAJoinDoesNotWaitForItsTurnForEver(t *testing.T) {
	crowdJoins(t, func(w *world, asked func() int64, _ func() []string) {
		if time.Sleep(7 * time.Second); asked() != 2*40 {
			t.Errorf("the lobby has %d commands, want all", asked())
		}
		w.rows.Hold(false)
	})
}
