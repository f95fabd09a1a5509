package edge_test

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestAcksOfAKnownUserAskNoShard(t *testing.T) {
	chatting(t, func(t *testing.T, w *world, ann, bob, _ *client) {
		bob.asks(ack(2))
		ann.asks(say)
		before := w.node.Stats().Up.Load()
		bob.asks(ack(3))
		synctest.Wait()
		if sent := w.node.Stats().Up.Load() - before; sent != 1 {
			t.Errorf("the ack took %d messages to core nodes, want 1", sent)
		}
	})
}

func TestAcksOfABusyNodeArriveTogether(t *testing.T) {
	chatting(t, func(t *testing.T, w *world, ann, bob, _ *client) {
		bob.asks(ack(1))
		time.Sleep(2 * time.Second)
		before := w.node.Stats().Up.Load()
		for _, offset := range []int{1, 1, 2} {
			bob.reply(bob.send(commandOf(t, ack(offset))))
		}
		synctest.Wait()
		if sent := w.node.Stats().Up.Load() - before; sent != 1 {
			t.Errorf("%d acks have left at once, want only the first", sent)
		}
		time.Sleep(2 * time.Second)
		ann.asks(`"receipts":{"room":"x:1","offset":2}`, `{"delivered":["bob"]}`)
	})
}

func TestCommandDoesNotOvertakeItsUsersAck(t *testing.T) {
	chatting(t, func(t *testing.T, _ *world, _, bob, _ *client) {
		bob.asks(ack(1))
		for _, offset := range []int{1, 2} {
			bob.reply(bob.send(commandOf(t, ack(offset))))
		}
		reply := bob.reply(bob.send(commandOf(t, `"read":{"room":"x:1","offset":1}`)))
		if reply.GetRead().GetAcked() != 2 {
			t.Errorf("after the ack of offset 2, the room is %v", reply)
		}
	})
}

func TestReceiptsObeyAChangeAfterAnAck(t *testing.T) {
	for name, hide := range map[string]func(ann, bob *client){
		"rule":       func(_, bob *client) { bob.asks(`"audience":{"receipts":{"rule":"nobody"}}`) },
		"block":      func(_, bob *client) { bob.asks(`"block":{"add":["ann"]}`) },
		"blocked by": func(ann, _ *client) { ann.asks(`"block":{"add":["bob"]}`) },
		"invisible":  func(_, bob *client) { bob.asks(`"status":{"state":"invisible"}`) },
	} {
		for _, report := range []string{ack(3), read(3)} {
			t.Run(name, func(t *testing.T) {
				chatting(t, func(_ *testing.T, _ *world, ann, bob, _ *client) {
					bob.asks(ack(2))
					ann.asks(say)
					hide(ann, bob)
					bob.asks(report)
					time.Sleep(2 * time.Second)
					ann.asks(`"receipts":{"room":"x:1","offset":3}`, "!bob")
				})
			})
		}
	}
}
