package chat

import (
	"fmt"
	"testing"

	"google.golang.org/protobuf/proto"

	"muster/actors/chat/schema"
	"muster/actors/kernel"
	"muster/clients/wire"
)

// readLog returns the entries after an offset, as ann reads them.
func (w *world) readLog(after uint64) (log []*wire.RoomMessage) {
	for more := true; more; {
		page := w.history("ann", &wire.History{After: &after, Limit: 100})
		log, after, more = append(log, page.Messages...), page.To, page.More
	}
	return log
}

// After each step of an erasure, a client that catches up and fetches the invalidated ranges has the current log.
func TestErasureInvalidatesWhatItRewrites(t *testing.T) {
	for _, quits := range []bool{false, true} {
		w := roomWith(t, "")
		w.do("ann", `"send":{"body":"early","mentions":["bob"]}`)
		w.do("bob", `"react":{"offset":2,"key":"+"}`)
		for i := range erasuresPerStep + 20 {
			w.send("bob", fmt.Sprint(i), `"by bob"`)
		}
		if quits {
			w.quit("bob")
		}
		erased := &schema.Message{What: &schema.Message_Erased{Erased: true}, Bodies: true}
		for again := true; again; {
			before := w.readLog(0)
			out := w.step(&kernel.Input{From: "bob", Message: erased})
			again = out.Redeliver
			after := w.readLog(0)
			reload := after[len(after)-1].Reload
			if len(after) != len(before)+1 || reload == nil || !proto.Equal(entries(out)[0].Reload, reload) {
				t.Fatalf("published %v, and stored the range %v", entries(out), reload)
			}
			for i, m := range before {
				if m.Body != "" && !proto.Equal(m, after[i]) && (m.Offset < reload.From || m.Offset > reload.To) {
					t.Fatalf("%v became %v, outside of the range %v", m, after[i], reload)
				}
			}
		}
	}
}

func TestCommandForALostMessageIsRejected(t *testing.T) {
	w := roomWith(t, "")
	w.send("bob", "kept", `1`)
	head := &schema.Head{}
	w.rows.Get(kernel.HeadRow(), head)
	current := Restore("team:a", w.rows, 1).Epoch()
	w.send("bob", "new", `2`)
	afterRestore := func(epoch uint64, command string, want string) {
		t.Helper()
		room, in := Restore("team:a", w.rows, 2), w.input("bob", command)
		room.head.Began, in.Command.Epoch = head.Offset, wire.EpochWord(epoch)
		if r := room.Step(w.now, in, w.rows).Reply; r.OK() != (want == "ok") {
			t.Errorf("%s in epoch %x: %v %s, want %s", command, epoch, r.Code, r.Message, want)
		}
	}
	afterRestore(current, `"delete":{"offset":2}`, "ok")
	afterRestore(current, `"delete":{"offset":3}`, "lost")
	afterRestore(current, `"send":{"body":1,"reply_to":3}`, "lost")
	afterRestore(current+1, `"delete":{"offset":3}`, "ok")
	afterRestore(current-1<<16, `"delete":{"offset":2}`, "lost") // an earlier room with the same ID
}
