package node_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/google/uuid"

	muster "muster/clients/go"
	"muster/node"
	"muster/test/testkit/rawsocket"
)

// raw is a session that speaks the protocol itself.
type raw struct {
	t  *testing.T
	ws *rawsocket.Conn
}

func dialRaw(t *testing.T, n *node.Node, user, device string) *raw {
	t.Helper()
	ws := rawsocket.Open(t, n.URL(), nil)
	r := &raw{t, ws}
	r.say(`{"id":1,"connect":{"token":"` + must(n.Token(user)) + `","device_id":"` + device +
		`","conversations":true}}`)
	return r
}

func (r *raw) say(line string) {
	r.t.Helper()
	r.ws.Send(line)
}

// until reads lines until one has all the texts.
func (r *raw) until(texts ...string) string {
	r.t.Helper()
	return r.ws.Until(texts...)
}

func all[T any](list []T, is func(T) bool) bool {
	for _, v := range list {
		if !is(v) {
			return false
		}
	}
	return true
}

// A user has one list of conversations on all devices, with what is unread, and hears what is said there.
func TestConversations(t *testing.T) {
	t.Parallel()
	n := start(t, node.Config{})
	ann := connect(t, n, "ann", muster.Options{})
	early := dialRaw(t, n, "bob", "phone")
	early.until(`"connect"`, `"conversations":{}`)
	room := must(ann.CreateRoom(t.Context(), muster.NewRoom{Kind: "team", Members: []string{"bob"}}))
	early.until(`"push"`, `"conversations"`, room)
	for i := range 3 {
		must(ann.Send(t.Context(), room, i))
	}
	early.until(`"messages"`, `"offset":4`, `"body":2`)

	late := dialRaw(t, n, "bob", "laptop")
	late.until(`"connect"`, room, `"unread":3`, `"head":4`)
	late.say(`{"id":2,"read":{"room":"` + room + `","offset":3}}`)
	late.until(`"id":2`, `"unread":1`, `"read":3`)
	early.until(`"push"`, `"conversations"`, `"unread":1`)
	late.say(`{"id":3,"conversation":{"room":"` + room + `","muted_until":99}}`)
	early.until(`"push"`, `"muted_until":99`)
	late.say(`{"id":4,"conversations":{}}`)
	line := late.until(`"id":4`, `"muted_until":99`, `"unread":1`)
	if !json.Valid([]byte(line)) {
		t.Error(line)
	}
}

// The Go client lists conversations, and says how far its user has read them.
func TestListedConversations(t *testing.T) {
	t.Parallel()
	n := start(t, node.Config{})
	ann, bob := connect(t, n, "ann", muster.Options{}), connect(t, n, "bob", muster.Options{})
	for range 3 {
		room := must(ann.CreateRoom(t.Context(), muster.NewRoom{Kind: "team", Members: []string{"bob"}}))
		must(ann.Send(t.Context(), room, "hi"))
	}
	list := must(bob.Conversations(t.Context()))
	if len(list) != 3 || list[0].At.Before(list[2].At) || list[0].Unread != 1 || list[0].Last.From != "ann" {
		t.Fatalf("%+v", list)
	}
	if left := must(bob.Read(t.Context(), list[0].Room, list[0].Head)); left.Unread != 0 {
		t.Errorf("%+v", left)
	}
	hidden := true
	if err := bob.ChangeConversation(t.Context(), list[1].Room,
		muster.ConversationChange{Hidden: &hidden}); err != nil {
		t.Fatal(err)
	}
	if list = must(bob.Conversations(t.Context())); list[0].Unread != 0 || !list[1].Hidden || list[2].Hidden {
		t.Errorf("%+v", list)
	}
}

// Who does not read for a while is not sent all that is said meanwhile, but told how far the room is, and stays
// connected.
func TestStalledFollower(t *testing.T) {
	t.Parallel()
	n := start(t, node.Config{})
	const messages, writers = 700, 50 // more than the kernel takes
	crowd := []string{"bob"}
	for i := range writers {
		crowd = append(crowd, fmt.Sprint("u", i))
	}
	room := must(connect(t, n, "ann", muster.Options{}).CreateRoom(t.Context(), muster.NewRoom{
		Kind: "team", Members: crowd,
	}))
	bob := dialRaw(t, n, "bob", "phone")
	bob.until(`"connect"`, room)
	body := strings.Repeat("x", 15<<10)
	var sending sync.WaitGroup
	for _, user := range crowd[1:] {
		c := connect(t, n, user, muster.Options{})
		sending.Go(func() {
			for range messages / writers {
				must(c.Send(t.Context(), room, body))
			}
		})
	}
	sending.Wait()
	told, last := 0, fmt.Sprintf(`"head":%d`, messages+1)
	for !strings.Contains(bob.until(), last) {
		told++
	}
	if told > messages*9/10 {
		t.Errorf("bob was sent %d of %d messages", told, messages)
	}
}

// Two users have a room for themselves. Whoever is blocked writes on and does not notice; the other one hears nothing.
func TestDirectRoom(t *testing.T) {
	t.Parallel()
	n := start(t, node.Config{})
	ann, bob := dialRaw(t, n, "ann", "phone"), dialRaw(t, n, "bob", "phone")
	ann.say(`{"id":2,"send":{"user":"bob","client_id":"` + newID() + `","body":"hi"}}`)
	ann.until(`"id":2`, `"offset":2`)
	bob.until(`"conversations"`, `"user":"ann"`) // with the message, or before it
	bob.say(`{"id":9,"conversations":{}}`)
	bob.until(`"id":9`, `"user":"ann"`, `"unread":1`)
	bob.say(`{"id":2,"block":{"add":["ann"]}}`)
	bob.until(`"id":2`)
	bob.say(`{"id":3,"history":{"user":"ann"}}`)
	bob.until(`"id":3`, `"body":"hi"`)
	ann.say(`{"id":3,"send":{"user":"bob","client_id":"` + newID() + `","body":"why"}}`)
	ann.until(`"messages"`, `"body":"why"`)
	ann.until(`"id":3`, `"offset":3`)
	if line := bob.until(`"messages"`, `"offset":3`); strings.Contains(line, "why") || strings.Contains(line, "ann") {
		t.Errorf("bob hears %s", line)
	}
	bob.say(`{"id":4,"conversations":{}}`)
	if line := bob.until(`"id":4`, `"user":"ann"`); !strings.Contains(line, `"unread":1`) {
		t.Errorf("bob's list: %s", line)
	}
	bob.say(`{"id":5,"block":{"remove":["ann"]}}`)
	bob.until(`"id":5`)
	ann.say(`{"id":4,"send":{"user":"bob","client_id":"` + newID() + `","body":"again"}}`)
	bob.until(`"messages"`, `"body":"again"`)
}

func newID() string { return uuid.Must(uuid.NewV7()).String() }

// What is cast is shown to those who are in the room, or to one of them, and nobody finds it later.
func TestCast(t *testing.T) {
	t.Parallel()
	n := start(t, node.Config{})
	ann := connect(t, n, "ann", muster.Options{})
	room := must(ann.CreateRoom(t.Context(), muster.NewRoom{Kind: "team", Members: []string{"bob", "eve"}}))
	say := func(r *raw, id int, command, rest string) {
		r.say(fmt.Sprintf(`{"id":%d,%q:{"room":%q%s}}`, id, command, room, rest))
		r.until(fmt.Sprintf(`"id":%d`, id), fmt.Sprintf(`%q:{`, command))
	}
	bob, eve, away := dialRaw(t, n, "bob", "phone"), dialRaw(t, n, "eve", "phone"), dialRaw(t, n, "eve", "laptop")
	away.until(room) // it follows from here on
	bob.until(room)
	say(bob, 2, "room.enter", "")
	say(eve, 2, "room.enter", "")
	say(bob, 3, "cast", `,"key":"cursor","body":1`)
	eve.until(`"push":{"cast":[`, `"from":"bob","key":"cursor","body":1`)
	say(eve, 4, "cast", `,"to":"bob","body":"`+strings.Repeat("x", 8000)+`"`)
	bob.until(`"cast"`, `"from":"eve"`, `"to":"bob"`)
	bob.say(fmt.Sprintf(`{"id":5,"cast":{"room":%q,"body":"%s"}}`, room, strings.Repeat("x", 1100)))
	bob.until(`"id":5`, `"name":"TOO_LARGE"`)
	must(ann.Send(t.Context(), room, "after"))
	for _, r := range []*raw{away, bob} {
		if line := r.until(`"after"`); strings.Contains(line, "cursor") || !strings.Contains(line, `"offset":2`) {
			t.Error(line)
		}
	}
	zoe := dialRaw(t, n, "zoe", "phone")
	zoe.say(fmt.Sprintf(`{"id":2,"cast":{"room":%q,"body":1}}`, room))
	zoe.until(`"id":2`, `"name":"UNKNOWN_TARGET"`)
}
