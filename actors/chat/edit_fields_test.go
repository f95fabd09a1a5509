package chat

import (
	"testing"

	"google.golang.org/protobuf/proto"

	"muster/clients/wire"
)

func TestEditChangesOnlyTheBodyAndThePreview(t *testing.T) {
	w := roomWith(t, "")
	w.do("ann", `"send":{"body":"question"}`)
	w.do("bob", `"send":{"body":{"text":"old"},"preview":"old","reply_to":2,"mentions":["ann"]}`)
	read := func() *wire.RoomMessage {
		return w.history("ann", &wire.History{After: new(uint64(2)), Limit: 1}).Messages[0]
	}
	const body = `{"text":"new","card":{"id":7,"tags":["a",null]}}`
	want := proto.CloneOf(read())

	w.do("bob", `"edit":{"offset":3,"body":`+body+`,"preview":"new"}`)
	want.Body = body
	want.Preview = "new"
	want.EditedAt = uint64(w.now.UnixMilli())
	if got := read(); !proto.Equal(got, want) {
		t.Errorf("got  %v\nwant %v", got, want)
	}
}
