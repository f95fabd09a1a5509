package chat

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"muster/actors/actorstest"
	"muster/actors/chat/schema"
	"muster/actors/chat/unread"
	"muster/actors/kernel"
)

func deleteAll(author string) string { return fmt.Sprintf(`"delete_all":{"author":%q}`, author) }

// remaining returns the offsets of a user's messages that are not deleted.
func (w *world) remaining(user string) (offsets []uint64) {
	for offset := uint64(1); offset <= w.last; offset++ {
		if e := schema.ReadEntry(w.rows, offset); e.IsMessage() && e.Message.From == user && !e.Message.Deleted {
			offsets = append(offsets, offset)
		}
	}
	return offsets
}

// The world restores the room from its rows before each step, as a new leader would.
func TestDeleteAllInSteps(t *testing.T) {
	w := roomWith(t, "")
	pinned, kept := w.sendMessage("bob"), w.sendMessage("ann")
	w.do("ann", pinCommand(pinned))
	for range 249 {
		w.sendMessage("bob")
	}
	request := w.input("ann", deleteAll("bob"))
	request.ClientID = actorstest.ClientID(w.now, "all")
	steps := []kernel.Output{w.expect(request, `"pending":true`)}
	later := w.sendMessage("bob")
	for range 4 {
		steps = append(steps, w.pass(time.Second)...)
	}
	deletions := 0
	for _, out := range steps {
		for _, m := range entries(out) {
			if m.Deleted && m.Edits != 0 && m.From == "" {
				deletions++
			}
		}
		if n := len(entries(out)); n > 100 {
			t.Errorf("one step appended %d entries", n)
		}
	}
	w.expect(request, "!pending") // a late copy
	if bob, ann := w.remaining("bob"), w.remaining("ann"); deletions != 250 || !slices.Equal(bob, []uint64{later}) ||
		!slices.Equal(ann, []uint64{kept}) {
		t.Errorf("%d deletions were published; Bob still has %v, and Ann %v", deletions, bob, ann)
	}
	w.wantPins("ann")

	w.do("ann", deleteAll("bob"), "!pending") // it reads only the new message
	if out := w.do("ann", deleteAll("bob"), "!pending"); len(out.Writes) > 0 || w.remaining("bob") != nil {
		t.Errorf("a repetition wrote %d rows, and Bob still has %v", len(out.Writes), w.remaining("bob"))
	}
}

func TestDeleteAllPermissions(t *testing.T) {
	w := roomWith(t, `"history":"since_join"`)
	early := w.sendMessage("bob")
	w.do("ann", `"room.add":{"users":["cid"],"role":"moderator"}`)
	w.sendMessage("bob")
	w.sendMessage("ann")
	w.do("zoe", deleteAll("bob"), noRoom)
	w.do("bob", deleteAll("zoe"), "refused: only moderators")
	w.do("cid", deleteAll("ann"), "refused: only moderators")
	w.do("bob", `"room.quit":{}`)
	if w.do("cid", deleteAll("bob")); !slices.Equal(w.remaining("bob"), []uint64{early}) {
		t.Errorf("a moderator who joined later leaves %v, want only %d", w.remaining("bob"), early)
	}
	if w.do("", deleteAll("bob")); w.remaining("bob") != nil || len(w.remaining("ann")) != 1 {
		t.Errorf("the backend leaves %v of Bob and %v of Ann", w.remaining("bob"), w.remaining("ann"))
	}
}

func TestDeleteAllOfABlockedUser(t *testing.T) {
	w, blockAnn := directRoom(t)
	seen := w.sendMessage("ann")
	blockAnn(true)
	w.sendMessage("ann")
	w.do("bob", deleteAll("ann"), "refused: only moderators")
	out := w.do("", deleteAll("ann"), "!pending")
	for user, want := range map[string]int{"ann": 2, "bob": 1} {
		var deleted []uint64
		for _, m := range pushTo(user, out).GetMessages() {
			if m.Deleted {
				deleted = append(deleted, m.Edits)
			}
		}
		if len(deleted) != want || !slices.Contains(deleted, seen) || w.remaining("ann") != nil {
			t.Errorf("%s learns of the deletion of %v, and %v remain", user, deleted, w.remaining("ann"))
		}
	}
}

// Bulk deletions and erasures begin with the newest message, which is the one that a push shows.
func TestManyDeletionsRetractTheNewestPushes(t *testing.T) {
	head := &schema.Head{}
	for offset := uint64(300); offset > 1; offset-- {
		unread.PlanDeletion(head, 1, offset)
	}
	round, scanner := head.NextRound, &unread.Scanner{Head: head}
	if len(round.Deleted) != 100 || !slices.Contains(round.Deleted, 300) {
		t.Errorf("the round reports %v", round.Deleted)
	}
	if !scanner.NeedsReport(round, "ann", &schema.Member{Read: 1, Notified: 2}, 0) {
		t.Error("a member whose push shows an older deleted message is skipped")
	}
}
