package chat

import "testing"

const finishStream = `"append":{"offset":2,"at":6,"end":true}`

func TestEditOfAnothersFinishedStreamClearsItsText(t *testing.T) {
	w := streaming(t, "")
	w.do("bob", finishStream)
	w.do("", `"edit":{"offset":2,"body":"sources","keep_text":true}`)
	w.wantMessage(2, `"sources" so far done`)
	if e := entries(w.do("", `"edit":{"offset":2,"body":"removed"}`))[0]; e.Text != "" {
		t.Errorf("the edit is published as %v", e)
	}
	w.wantMessage(2, `"removed"  done`)
	w.wantNoRowWith("so far")
}

func TestEditOfAnErasedUsersStreamClearsItsText(t *testing.T) {
	w := streaming(t, "")
	w.do("bob", finishStream)
	w.erase("bob")
	w.wantMessage(2, `"first" so far done`)
	w.do("", `"edit":{"offset":2,"body":"removed"}`)
	w.wantMessage(2, `"removed"  done`)
}

func TestBackendKeepsTheTextOfAStreamThatItWrites(t *testing.T) {
	t.Run("as its author", func(t *testing.T) {
		w := streaming(t, "")
		w.do("bob", finishStream)
		edit := w.input("bob", `"edit":{"offset":2,"body":"sources"}`)
		edit.Backend = true
		w.expect(edit)
		w.wantMessage(2, `"sources" so far done`)
	})
	t.Run("as itself", func(t *testing.T) {
		w := roomWith(t, "")
		w.do("", `"send":{"body":"first","open":true}`)
		w.do("", `"append":{"offset":2,"text":"so far","end":true}`)
		w.do("", `"edit":{"offset":2,"body":"sources"}`)
		w.wantMessage(2, `"sources" so far done`)
	})
	t.Run("while it is open", func(t *testing.T) {
		w := streaming(t, "")
		w.do("", `"edit":{"offset":2,"body":"sources"}`)
		w.wantMessage(2, `"sources" so far done`)
	})
}
