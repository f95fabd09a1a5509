package edge_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"muster/actors"
	"muster/actors/chat/search/query"
	"muster/edge"
)

// withSearch runs a test in virtual time, with default rate limits. The kinds team and direct are searchable.
func withSearch(t *testing.T, test func(t *testing.T, w *world)) {
	synctest.Test(t, func(t *testing.T) {
		kinds, _ := query.ParseKinds([]string{"team", "direct"})
		w := newWorldOn(t, actors.Config{Search: kinds}, openToRooms, func(c *edge.Config) { c.NoPoller = true })
		time.Sleep(4 * time.Second)
		test(t, w)
	})
}

// searchAll returns the bodies on all pages of a search.
func (c *client) searchAll(text string, limit int) (bodies []string) {
	c.t.Helper()
	for after := ""; ; {
		page := c.asks(fmt.Sprintf(`"search":{"query":%q,"limit":%d,"after":%q}`, text, limit, after)).GetSearch()
		for _, m := range page.GetMessages() {
			bodies = append(bodies, m.Body)
		}
		if after = page.GetNext(); after == "" {
			return bodies
		}
		if len(page.Messages) != limit {
			c.t.Fatalf("a page has %d of %d messages", len(page.Messages), limit)
		}
	}
}

func TestSearchMergesConversations(t *testing.T) {
	withSearch(t, func(t *testing.T, w *world) {
		const rooms = 12
		for room := range rooms {
			w.backend(`"room.create":{"room":"team:%d","members":[%q]}`, room, []string{"bob", "ann"}[min(room, 1)])
		}
		rng, want := rand.New(rand.NewPCG(1, 1)), []string(nil)
		for i := range 400 {
			room, word := rng.IntN(1+rng.IntN(rooms)), []string{"pear", "plum", "fig", "fig"}[rng.IntN(4)]
			body := fmt.Sprintf(`"%s %d"`, word, i)
			w.backend(`"send":{"room":"team:%d",$id,"body":%s}`, room, body)
			if time.Sleep(10 * time.Millisecond); room != 0 && word != "fig" {
				want = slices.Insert(want, 0, body)
			}
		}
		ann := user(w, "ann")
		for _, limit := range []int{3, 20, 100} {
			if got := ann.searchAll("p", limit); !slices.Equal(got, want) {
				t.Errorf("pages of %d:\n got %v\nwant %v", limit, got, want)
			}
		}
	})
}

func TestSearchAccessAndErrors(t *testing.T) {
	withSearch(t, func(t *testing.T, w *world) {
		for _, room := range []string{"team:a", "team:b", "forum:c"} {
			w.backend(`"room.create":{"room":%q,"members":["ann"]}`, room)
			w.backend(`"send":{"room":%q,$id,"body":"hello"}`, room)
		}
		ann, bob := user(w, "ann"), user(w, "bob")
		bob.asks(`"send":{"user":"ann",$id,"body":"hello visible"}`)
		ann.asks(`"block":{"add":["bob"]}`)
		bob.asks(`"send":{"user":"ann",$id,"body":"hello hidden"}`)
		ann.asks(`"search":{"query":"hello"}`, "team:a", "team:b", "visible", `"skipped":1`,
			"!hidden", "!forum", "!next")
		bob.asks(`"search":{"query":"hello","user":"ann"}`, "visible", "hidden")
		bob.asks(`"search":{"query":"hello","room":"team:a"}`, "UNKNOWN_TARGET")
		bob.asks(`"search":{"query":"hello","room":"forum:c"}`, "UNKNOWN_TARGET")
		ann.asks(`"search":{"query":"hello","room":"forum:c"}`, "BAD_REQUEST", "not searchable")
		ann.asks(`"search":{"query":"?"}`, "BAD_REQUEST", "search.query")
		ann.asks(`"search":{"query":"hello","limit":101}`, "LIMIT_EXCEEDED")

		next := ann.asks(`"search":{"query":"hello","limit":1}`).GetSearch().GetNext()
		bob.asks(`"search":{"query":"hello","after":"`+next+`"}`, "!team", `!"error"`)
		ann.asks(`"search":{"query":"other","after":"`+next+`"}`, "BAD_REQUEST", "search.after")
		ann.asks(`"search":{"query":"hello","after":"`+next[:len(next)-4]+`"}`, "BAD_REQUEST", "search.after")

		restricted := user(w, "ann|only=team:a")
		restricted.asks(`"search":{"query":"hello"}`, "team:a", "!team:b", "!visible", "!skipped")
		restricted.asks(`"search":{"query":"hello","room":"team:b"}`, "PERMISSION_DENIED")
		restricted.asks(`"search":{"query":"hello","user":"bob"}`, "PERMISSION_DENIED")
	})
}

func TestSearchFilters(t *testing.T) {
	withSearch(t, func(t *testing.T, w *world) {
		w.backend(`"room.create":{"room":"team:a","members":["ann","bob"]}`)
		ann, bob := user(w, "ann"), user(w, "bob")
		ann.asks(`"send":{"room":"team:a",$id,"body":"first","mentions":["bob"]}`)
		time.Sleep(time.Second)
		at := bob.asks(`"send":{"room":"team:a",$id,"body":"second"}`).GetSend().GetAt()
		time.Sleep(time.Second)
		bob.asks(`"send":{"user":"ann",$id,"body":"third"}`)
		ann.asks(`"block":{"add":["bob"]}`)
		bob.asks(`"send":{"user":"ann",$id,"body":"hidden","mentions":["ann"]}`)

		ann.asks(`"search":{"sender":"bob"}`, "second", "third", "!first", "!hidden")
		ann.asks(`"search":{"sender":"bob","user":"bob"}`, "third", "!second", "!hidden")
		ann.asks(`"search":{"mentions":"ann"}`, "!hidden")
		bob.asks(`"search":{"mentions":"bob"}`, "first", "!second")
		ann.asks(fmt.Sprintf(`"search":{"min_at":%d,"max_at":%[1]d}`, at), "second", "!first", "!third")
		ann.asks(fmt.Sprintf(`"history":{"room":"team:a","at":%d}`, at), "second", `!"body":"first"`)

		next := ann.asks(`"search":{"sender":"bob","limit":1}`, "third").GetSearch().GetNext()
		ann.asks(`"search":{"sender":"bob","after":"`+next+`"}`, "second", "!third")
		for command, field := range map[string]string{
			`"search":{"sender":"ann","after":"` + next + `"}`: "search.after",
			`"search":{}`:                                  "search.query",
			`"search":{"query":"?","sender":"bob"}`:        "search.query",
			`"search":{"sender":" "}`:                      "search.sender",
			`"search":{"mentions":" "}`:                    "search.mentions",
			`"search":{"min_at":2,"max_at":1}`:             "search.min_at",
			`"history":{"room":"team:a","at":1,"after":0}`: "history: at",
		} {
			ann.asks(command, "BAD_REQUEST", field)
		}
	})
}

//muster:race release handles large amounts of data
func TestSearchIsCharged(t *testing.T) {
	withSearch(t, func(t *testing.T, w *world) {
		for room := range 150 { // each with too little text to be indexed
			w.backend(`"room.create":{"room":"team:%d","members":["ann"]}`, room)
			w.backend(`"send":{"room":"team:%d",$id,"body":%q}`, room, strings.Repeat("filler ", 550))
		}
		ann, searches := user(w, "ann"), 0
		for ; searches < 40 && ann.asks(`"search":{"query":"absent"}`, `"id"`).GetError() == nil; searches++ {
		}
		if searches < 10 || searches == 40 {
			t.Errorf("the user could run %d expensive searches", searches)
		}
		ann.asks(`"send":{"room":"team:1",$id,"body":"still works"}`)
		time.Sleep(5 * time.Second)
		ann.asks(`"search":{"query":"works"}`, "still works")
	})
}

func TestLongSearchPauses(t *testing.T) {
	withSearch(t, func(t *testing.T, w *world) {
		w.backend(`"room.create":{"room":"team:1","members":["ann"]}`)
		for range 16 {
			w.backend(`"send":{"room":"team:1",$id,"body":%q}`, strings.Repeat("filler ", 2000))
		}
		ann := user(w, "ann")
		for limit, want := range map[int]time.Duration{1: 0, 16: 3 * time.Millisecond} {
			start := time.Now()
			command := commandOf(t, fmt.Sprintf(`"search":{"room":"team:1","query":"filler","limit":%d}`, limit))
			found := ann.reply(ann.send(command)).GetSearch().GetMessages()
			if took := time.Since(start); len(found) != limit || took != want {
				t.Errorf("found %d of %d messages after %v, want %v", len(found), limit, took, want)
			}
		}
	})
}
