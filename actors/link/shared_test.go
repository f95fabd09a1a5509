package link

import (
	"testing"

	"google.golang.org/protobuf/proto"

	"muster/clients/wire"
)

func entriesWith(body string) *Down {
	push := &wire.Push{Messages: []*wire.RoomMessage{{Room: "team:a", Offset: 7, Body: body}}}
	return &Down{Body: &Down_Entries{Entries: &RoomEntries{App: "app", Room: "team:a", Push: push}}}
}

func TestSharedMessagesArriveWithTheirOwnHeaders(t *testing.T) {
	shared := Share(entriesWith(`"hello"`))
	for term := range uint64(3) {
		sent, want, got := shared.For(remoteDownlink{}), entriesWith(`"hello"`), &Down{}
		if sent.Body != nil {
			t.Error("the link would encode the body again")
		}
		sent.Term, want.Term = term, term
		encoded, err := proto.Marshal(sent)
		if err == nil {
			err = proto.Unmarshal(encoded, got)
		}
		if err != nil || !proto.Equal(got, want) {
			t.Errorf("received %v, %v; want %v", got, err, want)
		}
	}
	if got := shared.For(downlink{}); !proto.Equal(got, entriesWith(`"hello"`)) {
		t.Errorf("a Pipe gets %v", got)
	}
}

func TestSharedMessageThatIsNoTextStaysInvalid(t *testing.T) {
	shared := Share(entriesWith("\xff"))
	for range 2 {
		if _, err := proto.Marshal(shared.For(remoteDownlink{})); err == nil {
			t.Error("the link would send a message that its receiver cannot decode")
		}
	}
}
