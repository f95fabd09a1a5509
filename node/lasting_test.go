package node_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	muster "muster/clients/go"
	"muster/clients/wire"
	"muster/node"
	"muster/test/testkit/wait"
)

// What was said in a room is there in order and once, for whoever was away, when the node that took it has died.
//
//muster:race release runs a whole cluster in one process
func TestRoomOutlivesItsNode(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	nodes := must(node.StartCluster(ctx, 3, node.Config{}))
	defer nodes.Stop()
	ann := must(muster.Dial(ctx, nodes[1].URL(), muster.Options{Token: must(nodes[1].Token("ann"))}))
	defer ann.Close()
	room := must(ann.CreateRoom(ctx, muster.NewRoom{Kind: "team", Members: []string{"bob"}}))
	const each = 20
	for i := range each {
		must(ann.Send(ctx, room, i))
	}
	nodes[0].Kill()
	for i := range each {
		must(ann.Send(ctx, room, each+i))
	}
	bob := must(muster.Dial(ctx, nodes[2].URL(), muster.Options{Token: must(nodes[2].Token("bob"))}))
	defer bob.Close()
	said := wholeLog(ctx, t, bob, room)
	if len(said) != 1+2*each || said[0].Members["bob"] != "member" || said[0].Members["ann"] != "owner" {
		t.Fatalf("%d entries, the first is %+v", len(said), said[0])
	}
	for i, m := range said[1:] {
		if string(m.Body) != fmt.Sprint(i) || m.Offset != uint64(i+2) || m.From != "ann" {
			t.Fatalf("entry %d: %+v", i, m)
		}
	}
	zoe := must(muster.Dial(ctx, nodes[2].URL(), muster.Options{Token: must(nodes[2].Token("zoe"))}))
	defer zoe.Close()
	for m, err := range zoe.History(ctx, room, 0) {
		if err == nil {
			t.Errorf("a stranger reads %+v", m)
		}
	}
}

// Whoever reads along goes on where it was when its edge dies, which may lead the room, too: once, in order and without
// a hole.
//
//muster:race release runs a whole cluster in one process
func TestReaderOutlivesItsEdge(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	nodes := must(node.StartCluster(ctx, 3, node.Config{}))
	defer nodes.Stop()
	ann := must(muster.Dial(ctx, nodes[1].URL(), muster.Options{Token: must(nodes[1].Token("ann"))}))
	defer ann.Close()
	id := must(ann.CreateRoom(ctx, muster.NewRoom{Kind: "team", Members: []string{"bob"}}))

	var edge atomic.Pointer[node.Node] // behind the load balancer
	edge.Store(nodes[2])
	toEdge := &http.Transport{DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "tcp", edge.Load().Addr().String())
	}}
	bob := must(muster.Dial(ctx, "ws://balancer.test", muster.Options{
		Token: must(nodes[2].Token("bob")), HTTPClient: &http.Client{Transport: toEdge},
		Rooms: []muster.RoomOptions{{Room: id}},
	}))
	defer bob.Close()
	const messages = 120
	for i := range messages {
		ann.Post(ctx, muster.Draft{Room: id, Body: i})
	}
	next := uint64(1)
	for m, err := range bob.Room(id).Messages(ctx, muster.Position{}) {
		if err != nil || m.Offset != next || m.Members == nil && string(m.Body) != fmt.Sprint(next-2) {
			t.Fatalf("%+v instead of number %d: %v", m, next, err)
		}
		if next++; next == messages/3 {
			edge.Store(nodes[1])
			nodes[2].Kill()
		}
		if next == messages+2 {
			break
		}
	}
}

// Who belongs to a room changes as its moderators say, and whoever is removed reads on no more.
func TestMembersOfRooms(t *testing.T) {
	t.Parallel()
	ctx, n := t.Context(), start(t, node.Config{})
	ann, zoe := connect(t, n, "ann", muster.Options{}), connect(t, n, "zoe", muster.Options{})
	id := must(ann.CreateRoom(ctx, muster.NewRoom{Kind: "team", Members: []string{"bob"}, Join: "everyone"}))
	if err := zoe.JoinRoom(ctx, id); err != nil {
		t.Fatal(err)
	}
	if err := ann.AddMembers(ctx, id, "moderator", "bob", "eve"); err != nil {
		t.Fatal(err)
	}
	room, reading := must(zoe.EnterRoom(ctx, muster.RoomOptions{Room: id})), make(chan error, 1)
	began := make(chan bool, 9)
	go func() {
		for _, err := range room.Messages(ctx, muster.Position{}) {
			if began <- true; err != nil {
				reading <- err
			}
		}
	}()
	<-began
	if err := errors.Join(ann.RemoveMembers(ctx, id, "eve"), ann.Ban(ctx, id, time.Time{}, "zoe")); err != nil {
		t.Fatal(err)
	}
	if err := <-reading; !errors.Is(err, &muster.Error{Code: wire.CodeUnknownTarget}) {
		t.Error(err)
	}
	if err := zoe.JoinRoom(ctx, id); err == nil {
		t.Error("zoe comes back")
	}
	members := map[string]string{}
	for m, err := range ann.Members(ctx, id) {
		if err != nil {
			t.Fatal(err)
		}
		members[m.User] = m.Role
	}
	if len(members) != 2 || members["ann"] != "owner" || members["bob"] != "moderator" {
		t.Error(members)
	}
	bob := connect(t, n, "bob", muster.Options{})
	if err := bob.QuitRoom(ctx, id); err != nil {
		t.Error(err)
	}
	must(ann.SetRoom(ctx, &muster.RoomSet{Room: id, Settings: &muster.RoomSettings{MaxMembers: new(uint32(2))}}))
	over := &muster.Error{}
	if err := ann.AddMembers(ctx, id, "", "ivy", "eve"); !errors.As(err, &over) || fmt.Sprint(over.Users) != "[eve]" {
		t.Errorf("two for one place: %v, of %v", err, over.Users)
	}
}

// Whoever is in a room that ends reads nothing on, and nobody has it in a list any more.
func TestRoomEnds(t *testing.T) {
	t.Parallel()
	ctx, n := t.Context(), start(t, node.Config{})
	ann, bob := connect(t, n, "ann", muster.Options{}), connect(t, n, "bob", muster.Options{})
	id := must(ann.CreateRoom(ctx, muster.NewRoom{Kind: "team", Members: []string{"bob"}}))
	began, reading := make(chan bool, 9), make(chan error, 1)
	room := must(bob.EnterRoom(ctx, muster.RoomOptions{Room: id}))
	go func() {
		for _, err := range room.Messages(ctx, muster.Position{}) {
			if began <- true; err != nil {
				reading <- err
			}
		}
	}()
	<-began
	if err := bob.EndRoom(ctx, id); !errors.Is(err, &muster.Error{Code: wire.CodePermissionDenied}) {
		t.Error("a member ends the room:", err)
	}
	if err := ann.EndRoom(ctx, id); err != nil {
		t.Fatal(err)
	}
	if err := <-reading; !errors.Is(err, &muster.Error{Code: wire.CodeExpired}) {
		t.Error("who is in it:", err)
	}
	if _, err := ann.Send(ctx, id, "late"); !errors.Is(err, &muster.Error{Code: wire.CodeExpired}) {
		t.Error("who writes to it:", err)
	}
	for _, c := range []*muster.Client{ann, bob} {
		wait.Until(t, "the room to leave a list", func() bool { return len(must(c.Conversations(ctx))) == 0 })
	}
}

// wholeLog reads a room from its beginning.
func wholeLog(ctx context.Context, t *testing.T, c *muster.Client, room string) (said []muster.RoomMessage) {
	t.Helper()
	for m, err := range c.History(ctx, room, 0) {
		if err != nil {
			t.Fatal(err)
		}
		said = append(said, m)
	}
	slices.Reverse(said)
	return said
}

// Whoever follows a room hears of all that is said there, or that there is more, when cores die and nobody writes
// again.
//
//muster:race release runs a whole cluster in one process
func TestFollowerHearsOfAll(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	nodes := must(node.StartCluster(ctx, 3, node.Config{}))
	defer nodes.Stop()
	ann := must(muster.Dial(ctx, nodes[1].URL(), muster.Options{Token: must(nodes[1].Token("ann"))}))
	defer ann.Close()
	bob := dialRaw(t, nodes[2], "bob", "phone")
	rooms := make([]string, 12) // so that some are led by the node that dies
	for i := range rooms {
		rooms[i] = must(ann.CreateRoom(ctx, muster.NewRoom{Kind: "team", Members: []string{"bob"}}))
	}
	heard := map[string]uint64{}
	hear := func(head uint64) {
		for !all(rooms, func(room string) bool { return heard[room] >= head }) {
			r := &wire.Reply{}
			if err := wire.Decode([]byte(bob.until()), r); err != nil {
				t.Fatal(err)
			}
			for _, m := range r.GetPush().GetMessages() {
				heard[m.Room] = max(heard[m.Room], m.Offset)
			}
			for _, c := range r.GetPush().GetConversations() {
				heard[c.Room] = max(heard[c.Room], c.Head)
			}
		}
	}
	hear(1)
	nodes[0].Kill()
	for _, room := range rooms {
		must(ann.Send(ctx, room, "still here"))
	}
	hear(2)
}

// A room has the settings of its kind, and the Go client all that its moderators need.
func TestModeration(t *testing.T) {
	t.Parallel()
	ctx, n := t.Context(), start(t, node.Config{RoomDefaults: []string{"club:join=ask", "club: slow_ms = 5"}})
	ann, zoe := connect(t, n, "ann", muster.Options{}), connect(t, n, "zoe", muster.Options{})
	id := must(ann.CreateRoom(ctx, muster.NewRoom{Kind: "club"}))
	must(ann.SetRoom(ctx, &muster.RoomSet{Room: id, Document: &muster.RoomDocument{Public: "{\n\"name\":1}"}}))
	err := zoe.JoinRoom(ctx, id)
	if r := must(zoe.GetRoom(ctx, id)); !r.Asking || r.Settings.GetSlowMs() != 5 || r.Document.Public != `{"name":1}` {
		t.Fatal(r, err)
	}
	for m, err := range ann.Asking(ctx, id) {
		err = errors.Join(err, ann.AddMembers(ctx, id, "", m.User),
			ann.MuteMembers(ctx, id, time.Now().Add(time.Hour), m.User))
		if err != nil {
			t.Fatal(err)
		}
	}
	if _, err := zoe.Send(ctx, id, "hi"); !errors.Is(err, &muster.Error{Code: wire.CodePermissionDenied}) {
		t.Error("who is muted writes:", err)
	}
	for _, wrong := range []string{"join=ask", "club:join=all", "club:jion=ask", "club:slow_ms=x",
		"direct:enter=everyone"} {
		if err := (&node.Config{RoomDefaults: []string{wrong}}).Check(); !strings.Contains(fmt.Sprint(err), wrong) {
			t.Errorf("%s: %v", wrong, err)
		}
	}
}
