package conformance

import "strings"

// streamStories are about chunks that overtake the reply with their message. No later push reveals the loss.
var streamStories = storiesOf(sharedServers, chunkOvertakesCatchUp, chunkOvertakesMissedText)

func chunkOvertakesCatchUp(r *run) {
	t := r.open("ann", team)
	r.checkViews()
	t.goOffline()
	t.overtakeWithChunk(r.startStream(team, "one"), "one")
}

func chunkOvertakesMissedText(r *run) {
	t := r.open("ann", team)
	offset := r.startStream(team, "one")
	r.checkViews()
	t.goOffline()
	r.as("bob", "append", object{"room": team, "offset": offset, "at": len("one"), "text": " two"})
	t.overtakeWithChunk(offset, "one two")
}

// overtakeWithChunk lets an offline tab return, and extends a stream while the reply with its text is on the way.
func (t *tab) overtakeWithChunk(offset int64, text string) {
	const chunk = " three"
	r := t.run
	hasText := func(line string) bool { return strings.Contains(line, `"text":"`+text+`"`) }
	t.link.play(script{holdReply: hasText})
	t.goOnline()
	t.awaitHeld(text)
	r.as("bob", "append", object{"room": team, "offset": offset, "at": len(text), "text": chunk})
	r.await("the chunk", func() string { return when(t.link.countReceived(chunk) == 0, "it has not arrived") })
	t.link.play(script{})
	t.link.set(healthy, false)
	r.checkViews()
	// This fails if the view was only repaired by the entry with which the server abandons a stream.
	r.as("bob", "append", object{"room": team, "offset": offset, "at": len(text + chunk), "text": ".", "end": true})
}
