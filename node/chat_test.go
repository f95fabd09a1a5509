package node_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	muster "muster/clients/go"
	"muster/clients/go/backend"
	"muster/clients/wire"
	"muster/edge/auth"
	"muster/node"
)

// Streamed messages, scheduled messages, reactions, receipts, pins and followed threads survive the loss of a node.
func TestChatOutlivesANode(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	nodes := must(node.StartCluster(ctx, 3, node.Config{}))
	defer nodes.Stop()
	ann := connect(t, nodes[1], "ann", muster.Options{Conversations: true})
	post := func(d muster.Draft) muster.RoomMessage {
		s := ann.Post(ctx, d)
		<-s.Done()
		return must(s.Message(), s.Err())
	}
	texts := map[string]*muster.Growing{}
	for range 8 { // so that some are led by the node that dies
		room := must(ann.CreateRoom(ctx, muster.NewRoom{Kind: "team", Members: []string{"bob"}}))
		texts[room] = ann.Grow(ctx, post(muster.Draft{Room: room, Body: 1, Open: true}))
		fmt.Fprint(texts[room], "Zo\xc3")
		must(ann.React(ctx, room, 2, "👍", true))
		awaitConversation(ctx, t, ann, room, func(muster.Conversation) bool { return true })
		post(muster.Draft{Room: room, Body: "draft", ReplyTo: 2, Due: time.Now().Add(time.Hour)})
	}
	pinned := map[string]uint64{}
	for range 8 {
		room := must(ann.CreateRoom(ctx, muster.NewRoom{Kind: "team", Members: []string{"cat"}}))
		pinned[room] = must(ann.Send(ctx, room, "hello")).Offset
		must(ann.Commands().RoomSet(ctx, &wire.RoomSet{Room: room, Settings: &wire.RoomSettings{Threads: new(true)}}))
		post(muster.Draft{Room: room, Body: "reply", ReplyTo: pinned[room], Mentions: []string{"cat"}})
		must(ann.Commands().Pin(ctx, &wire.Pin{Room: room, Offset: pinned[room]}))
	}
	nodes[0].Kill()
	for _, l := range must(ann.Scheduled(ctx)) {
		fmt.Fprint(texts[l.Room], "\xab")
		l.Body, l.Due = "later", time.Now().Add(3*time.Second)
		must(0, errors.Join(texts[l.Room].Close(), ann.Reschedule(ctx, l.Draft)))
	}
	bob := connect(t, nodes[2], "bob", muster.Options{Conversations: true})
	for room := range texts {
		awaitConversation(ctx, t, ann, room, func(c muster.Conversation) bool { return c.Ticks.Delivered == 5 })
		if m := wholeLog(ctx, t, bob, room)[1]; m.Text != "Zoë" || m.Replies != 1 || len(m.Reactions) != 1 {
			t.Errorf("%+v", m)
		}
		for m, err := range bob.Thread(ctx, room, 2) {
			must(bob.Read(ctx, room, must(m, err).Offset))
		}
	}
	for room := range texts {
		awaitConversation(ctx, t, ann, room, func(c muster.Conversation) bool { return c.Ticks.Read == 5 })
		if _, read, err := ann.Receipts(ctx, room, 5); fmt.Sprint(read) != "[bob]" {
			t.Error(read, err)
		}
	}
	for room, offset := range pinned {
		wantPins(t, ann, room, offset)
	}
	cat := connect(t, nodes[2], "cat", muster.Options{})
	if page := must(cat.Commands().ThreadsUnread(ctx, &wire.UnreadThreads{})); len(page.Threads) != len(pinned) {
		t.Errorf("cat has the unread threads %v", page)
	}
}

func awaitConversation(ctx context.Context, t *testing.T, c *muster.Client, room string,
	is func(muster.Conversation) bool) {
	t.Helper()
	for change := range c.ConversationList().Changes(ctx) {
		if change.Conversation.Room == room && is(change.Conversation) {
			return
		}
	}
	t.Fatalf("%s is not as awaited: %+v", room, c.ConversationList().All())
}

func wantPins(t *testing.T, c *muster.Client, room string, want ...uint64) {
	t.Helper()
	var got []uint64
	for _, m := range must(c.Commands().Pins(t.Context(), &wire.Pins{Room: room})).Messages {
		got = append(got, m.Offset)
	}
	if !slices.Equal(got, want) {
		t.Errorf("%s has the pins %v, want %v", room, got, want)
	}
}

// Pins work over the socket and over HTTP, require their own capability, and survive a restart.
func TestPins(t *testing.T) {
	t.Parallel()
	ctx, cfg := t.Context(), node.Config{Data: t.TempDir(), APIKey: []string{backendKey}, JWTKey: tokenSecret}
	n := start(t, cfg)
	ann, bob := connect(t, n, "ann", muster.Options{}), connect(t, n, "bob", muster.Options{})
	api := must(backend.New(backend.Options{URLs: apiURLs(n), Key: backendKey}))
	room := must(ann.CreateRoom(ctx, muster.NewRoom{Kind: "team", Members: []string{"bob"}}))
	first, second := must(bob.Send(ctx, room, "first")), must(bob.Send(ctx, room, "second"))

	token := must(cfg.Sign(auth.Claims{User: "ann", Caps: []string{"*"}}, time.Hour))
	wildcard := must(muster.Dial(ctx, n.URL(), muster.Options{Token: token}))
	defer wildcard.Close()
	_, pinErr := wildcard.Commands().Pin(ctx, &wire.Pin{Room: room, Offset: first.Offset})
	_, unpinErr := wildcard.Commands().Unpin(ctx, &wire.Unpin{Room: room, Offset: first.Offset})
	for _, err := range []error{pinErr, unpinErr} {
		if e, ok := errors.AsType[*muster.Error](err); !ok || e.Code != wire.CodePermissionDenied {
			t.Errorf("an owner whose token has only *: %v", err)
		}
	}

	must(ann.Commands().Pin(ctx, &wire.Pin{Room: room, Offset: second.Offset}))
	must(0, api.PinMessage(ctx, room, int64(first.Offset), backend.PinMessageRequest{}))
	wantPins(t, wildcard, room, first.Offset, second.Offset)
	must(0, api.UnpinMessage(ctx, room, int64(second.Offset)))
	if pins := must(api.As("bob").Pins(ctx, room, backend.PinsRequest{})).Messages; len(pins) != 1 {
		t.Errorf("the pins over HTTP: %+v", pins)
	}
	if m := wholeLog(ctx, t, bob, room)[second.Offset]; !m.Entry().PinsChanged || m.From != "ann" {
		t.Errorf("the entry after the messages: %+v", m)
	}

	n.Stop()
	wantPins(t, connect(t, start(t, cfg), "bob", muster.Options{}), room, first.Offset)
}

// A blocked user's entries neither reach the blocker nor push the blocker's messages out of the first page.
func TestBlockedEntriesAndMessageHistory(t *testing.T) {
	t.Parallel()
	ctx, n := t.Context(), start(t, node.Config{APIKey: []string{backendKey}, JWTKey: tokenSecret})
	ann, bob := connect(t, n, "ann", muster.Options{}), connect(t, n, "bob", muster.Options{})
	api, room := must(backend.New(backend.Options{URLs: apiURLs(n), Key: backendKey})), wire.DirectRoom("ann", "bob")
	first := must(bob.Commands().Send(ctx, &wire.Send{User: "ann", Body: `"hello"`})).Offset
	must(0, ann.Block(ctx, "bob"))
	must(0, bob.Edit(ctx, room, first, "edited"))
	must(bob.Send(ctx, room, "hidden"))
	for c, want := range map[*muster.Client]string{ann: `"hello"`, bob: `"hidden""edited"`} {
		got := ""
		for m, err := range c.MessageHistory(ctx, room, 0) {
			got += string(must(m, err).Body)
		}
		if got != want {
			t.Errorf("%s reads %s, want %s", c.Session().User, got, want)
		}
	}
	page := must(api.As("ann").History(ctx, room, backend.HistoryRequest{MessagesOnly: true, Limit: 1}))
	if len(page.Messages) != 1 || uint64(page.Messages[0].Offset) != first || page.More {
		t.Errorf("over HTTP, ann reads %+v", page)
	}
	_, err := ann.Commands().History(ctx, &wire.History{Room: room, MessagesOnly: true, After: &first})
	if e, ok := errors.AsType[*muster.Error](err); !ok || e.Code != wire.CodeBadRequest {
		t.Errorf("messages_only with after: %v", err)
	}
}
