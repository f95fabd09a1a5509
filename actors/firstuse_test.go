package actors

import (
	"testing"
	"time"

	"muster/actors/link"
	"muster/actors/shard"
)

func TestFirstUseOfAKeyIsDurableForADay(t *testing.T) {
	var clock movable
	onDisk(t, 1, Config{Config: shard.Config{Clock: clock.now}}, func(c *cluster, d *disk) {
		const id = 5
		e := c.edges[0]
		ask := func(key string) uint64 {
			defer pass(time.Second)
			return e.ask(id, &link.Ask{What: &link.Ask_FirstUse{FirstUse: []byte(key)}})
		}
		usedAt := func(call uint64) int64 { return e.answer(call).GetAnswer().GetFirstUsedAt() }
		d.hold(true)
		first, concurrent := ask("a"), ask("a")
		if usedAt(first) != 0 || usedAt(concurrent) != 0 {
			t.Fatal("the shard answered before the commit")
		}
		d.hold(false)
		pass(time.Second)
		want := usedAt(first)
		if other := usedAt(ask("b")); want == 0 || usedAt(concurrent) != want || other <= want {
			t.Fatalf("first %d, concurrent %d, another key %d", want, usedAt(concurrent), other)
		}
		d.lose(id, true)
		for _, age := range []time.Duration{0, 23*time.Hour + 50*time.Minute, 24 * time.Hour} {
			clock.set(age)
			pass(2 * time.Minute) // the shard deletes expired rows
			if got := usedAt(ask("a")); got < want || (got == want) != (age < 24*time.Hour) {
				t.Errorf("after %v: %d, and at first %d", age, got, want)
			}
		}
	})
}
