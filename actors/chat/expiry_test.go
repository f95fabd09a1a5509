package chat

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"muster/actors/chat/search/query"
	"muster/clients/wire"
)

// searchable returns the environment of a room with search and push notifications.
func searchable() *Env {
	kinds, _ := query.ParseKinds([]string{"*:/text"})
	return &Env{Push: true, Search: kinds.Of("team")}
}

// expiringRoom returns a room whose messages 2 to 4 contain "secret" and expire in 30 seconds. Message 2 is pinned,
// has a reaction and an edit, and its thread outlives it.
func expiringRoom(t *testing.T, threads bool) *world {
	w := roomWith(t, fmt.Sprintf(`"keep_ms":60000,"threads":%v`, threads))
	const content = `"body":{"text":"secret"},"preview":"secret"`
	w.do("ann", `"send":{`+content+`}`)
	w.do("ann", `"send":{"reply_to":2,"mentions":["bob"],`+content+`}`)
	w.do("ann", `"send":{`+content+`}`)
	w.pass(30 * time.Second)
	w.do("ann", `"edit":{"offset":2,`+content+`}`)
	w.do("ann", `"react":{"offset":2,"key":"secret"}`)
	w.do("ann", `"pin":{"offset":2}`)
	w.do("ann", `"send":{"reply_to":2,"body":"later"}`)
	return w
}

// Before the sweep, each command already rejects and omits what it does afterwards.
func TestNoCommandSeesExpiredMessages(t *testing.T) {
	cases := map[string][]string{
		"history": {
			``, `"after":0`, `"after":1,"limit":1`, `"before":5`, `"at":1`, `"messages_only":true`, `"top_level":true`,
			`"top_level":true,"after":0`, `"reply_to":2`, `"thread":2`, `"thread":2,"after":0`, `"thread":4`,
		},
		"threads":       {``, `"unread":true`},
		"search":        {`"query":"secret"`},
		"sync":          {`"rooms":[{"limit":100}]`},
		"pins":          {``},
		"reactions":     {`"offset":2`},
		"receipts":      {`"offset":3`},
		"download":      {`"offset":2`},
		"room.get":      {``},
		"room.members":  {``},
		"cast":          {`"body":1`},
		"read":          {``},
		"react":         {`"offset":2,"key":"x"`},
		"edit":          {`"offset":2,"body":1`},
		"pin":           {`"offset":4`},
		"thread.read":   {`"reply_to":2`},
		"thread.follow": {`"reply_to":2`, `"reply_to":4`},
	}
	for name := range commands {
		if spec := wire.SpecOf(name); !spec.GetWrites() && cases[name] == nil {
			t.Errorf("the read %s has no case", name)
		}
	}
	for name, arguments := range cases {
		for _, fields := range arguments {
			for _, user := range []string{"", "ann", "bob"} {
				compareWithSwept(t, true, user, fmt.Sprintf(`%q:{%s}`, name, fields))
				compareWithSwept(t, false, user, fmt.Sprintf(`%q:{%s}`, name, fields))
			}
		}
	}
}

func compareWithSwept(t *testing.T, threads bool, user, command string) {
	ask := func(w *world) (rejection, body string) {
		in := w.input(user, command)
		in.Env = searchable()
		r := w.step(in).Reply
		return r.Message, r.Body.String()
	}
	unswept, swept := expiringRoom(t, threads), expiringRoom(t, threads)
	unswept.now = unswept.now.Add(30*time.Second + time.Millisecond)
	swept.pass(31 * time.Second)
	rejection, body := ask(unswept)
	wantRejection, wantBody := ask(swept)
	if strings.Contains(body, "secret") {
		t.Errorf("threads %v, user %q: %s returns an expired message", threads, user, command)
	} else if rejection != wantRejection || strings.Count(body, "later") != strings.Count(wantBody, "later") {
		t.Errorf("threads %v, user %q: %s returns %s%s\nbut after the sweep %s%s", threads, user, command,
			rejection, body, wantRejection, wantBody)
	}
}

func TestReplyToExpiredMessageStaysInRoom(t *testing.T) {
	w := expiringRoom(t, true)
	w.now = w.now.Add(30*time.Second + time.Millisecond)
	if reply := entries(w.do("bob", `"send":{"reply_to":4,"body":1}`))[0]; reply.ThreadOnly {
		t.Error("the reply has started a thread")
	}
}
