package link

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"muster/clients/wire"
)

// Earlier releases declare these fields as bytes that hold the encoded payload. Both forms must have one encoding.
func TestPayloadsAreEncodedAsBytes(t *testing.T) {
	send := &wire.Command{Id: 7, Method: &wire.Command_Send{Send: &wire.Send{Room: "team:a", Body: `"hi"`}}}
	newer := &wire.Command{Id: 8} // with a method that this build does not know
	newer.ProtoReflect().SetUnknown(protowire.AppendString(protowire.AppendTag(nil, 3000, protowire.BytesType), "new"))
	push := &wire.Push{Messages: []*wire.RoomMessage{{Offset: 1, Body: strings.Repeat("1", 200)}}}
	lobby := &wire.ListedLobby{Room: "game:1", Free: 2}
	for _, c := range []struct {
		holder  proto.Message
		field   protowire.Number
		payload proto.Message
	}{
		{&Act{}, 26, send},
		{&Act{}, 26, newer},
		{&Result{}, 8, &wire.Reply{Body: &wire.Reply_Send{Send: &wire.SendReply{Offset: 3}}}},
		{&RoomEntries{}, 3, push},
		{&Following{}, 4, push},
		{&Listing{}, 3, lobby},
		{&Find{}, 2, &wire.LobbyList{Kind: "game"}},
		{&Quick{}, 1, &wire.RoomJoin{Quick: &wire.QuickJoin{Kind: "game"}}},
		{&Found{}, 2, &wire.LobbyPage{Lobbies: []*wire.ListedLobby{lobby}}},
	} {
		field := c.holder.ProtoReflect().Descriptor().Fields().ByNumber(c.field)
		for _, payload := range []proto.Message{c.payload, c.payload.ProtoReflect().New().Interface()} {
			inner, _ := proto.Marshal(payload)
			asBytes := protowire.AppendBytes(protowire.AppendTag(nil, c.field, protowire.BytesType), inner)
			if err := proto.Unmarshal(asBytes, c.holder); err != nil {
				t.Fatal(field.FullName(), err)
			}
			if got := c.holder.ProtoReflect().Get(field).Message().Interface(); !proto.Equal(got, payload) {
				t.Errorf("%s: decoded %v, want %v", field.FullName(), got, payload)
			}
			if got, _ := proto.Marshal(c.holder); !bytes.Equal(got, asBytes) || proto.Size(c.holder) != len(asBytes) {
				t.Errorf("%s: encoded %x, want %x", field.FullName(), got, asBytes)
			}
		}
	}
}

// A payload counts towards the bound of the queue and of a message, and one that cannot be encoded is dropped alone.
func TestPayloadsAreBounded(t *testing.T) {
	for _, c := range []struct {
		body         string
		bound        int
		queued, lost bool
	}{
		{strings.Repeat("1", 900), 1000, true, false},
		{strings.Repeat("1", 1000), 1000, false, true},
		{strings.Repeat("1", maxMessage), 2 * maxMessage, false, true},
		{"\xff", 1000, false, false},
	} {
		q := sendQueue{remote: &Remote{cfg: RemoteConfig{Queue: c.bound, Log: slog.New(slog.DiscardHandler)}}}
		q.setEpoch(1)
		said := &RoomEntries{Push: &wire.Push{Messages: []*wire.RoomMessage{{Body: c.body}}}}
		q.enqueueMessage(Commands, 1, 0, &Down{Body: &Down_Entries{Entries: said}})
		if l := &q.classes[Commands]; bytes.Contains(l.current, []byte(c.body)) != c.queued || l.overflowed != c.lost {
			t.Errorf("a body of %d bytes: %d bytes queued, lost: %v", len(c.body), len(l.current), l.overflowed)
		}
	}
}
