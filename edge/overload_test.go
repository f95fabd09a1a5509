package edge_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"muster/actors/link"
	"muster/clients/wire"
)

// occupyHubs queues work in every hub that takes a given time.
func (w *world) occupyHubs(d time.Duration) {
	for _, h := range w.edge.Hubs() {
		h.Send(func() { time.Sleep(d) })
	}
}

func TestOverloadRejectsHeavyUsersFirst(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		heavy, light := user(w, "heavy"), user(w, "light")
		var sent []uint64
		w.occupyHubs(150 * time.Millisecond)
		for i := range 30 { // each command waits for 150 ms
			sent = append(sent, heavy.send(commandOf(t, fmt.Sprintf(`"status":{"text":"%d"}`, i))))
			synctest.Wait()
			w.occupyHubs(100 * time.Millisecond)
			time.Sleep(100 * time.Millisecond)
		}
		status := light.send(commandOf(t, `"status":{"text":"fine"}`))
		activity := heavy.send(commandOf(t, `"activity":{"away":true}`))
		heavy.raw(`{"block":{"add":["eve"]}}`)
		has(t, asJSON(light.reply(status)), `!"error"`)
		has(t, asJSON(heavy.reply(sent[0])), `!"error"`)
		last := heavy.reply(sent[29]).GetError()
		if wire.Code(last.GetCode()) != wire.CodeBusy || last.GetRetryAfterMs() == 0 {
			t.Errorf("the heavy user's last command got %v, want BUSY with a retry time", last)
		}
		has(t, asJSON(heavy.reply(activity)), `!"error"`)
		light.asks(`"query":{"users":["heavy"]}`, `"away"`, `!"text":"29"`)
		heavy.asks(`"contacts":{}`, "eve") // a command without an ID could not be retried
		if w.edge.Stats().Shed == 0 {
			t.Error("the rejections were not counted")
		}
	})
}

// Clients leave a node that does not answer their probe, so a ping must not wait for the commands before it.
func TestPingOvertakesWaitingCommands(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		ann := user(w, "ann")
		w.occupyHubs(time.Second)
		began := time.Now()
		status := ann.send(commandOf(t, `"status":{"text":"a"}`))
		ann.reply(ann.send(commandOf(t, `"ping":{}`)))
		if waited := time.Since(began); waited > 100*time.Millisecond {
			t.Errorf("the ping waited for %v", waited)
		}
		ann.reply(status)
	})
}

func TestOnePauseRejectsNothing(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		ann := user(w, "ann")
		w.occupyHubs(time.Second)
		ann.raw(strings.Repeat(`{"id":10,"status":{"text":"a"}}`+"\n", 30))
		for range 30 {
			has(t, asJSON(ann.reply(10)), `!"error"`)
		}
	})
}

func TestCallIsDroppedOnceItsCallerHasGivenUp(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		ann := user(w, "ann")
		w.occupyHubs(3 * time.Second)
		claim := &link.Claim{Id: "late", Source: "api", Text: "too late", Durable: true, Priority: -1, TtlMs: 60_000}
		act := &link.Act{App: app, User: "ann", What: &link.Act_Claim{Claim: claim}}
		up := &link.Up{Shard: link.ShardOf(app, link.KindUser, "ann"), Body: &link.Up_Act{Act: act}}
		if _, err := w.edge.Call(context.Background(), up); err == nil {
			t.Fatal("the call did not time out")
		}
		time.Sleep(2 * time.Second)
		ann.asks(`"query":{"users":["ann"]}`, `"online"`, `!too late`)
	})
}
