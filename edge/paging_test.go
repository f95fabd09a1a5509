package edge_test

import (
	"context"
	"fmt"
	"log/slog"
	"net/http/httptest"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/api"
	"muster/internal/release"
)

// countingAPI is an HTTP API that counts the rooms that it reads.
type countingAPI struct {
	w     *world
	api   *api.API
	rooms atomic.Int64
	lists atomic.Int64 // reads of a user's whole list
}

func newCountingAPI(w *world, level release.Level) *countingAPI {
	c := &countingAPI{w: w}
	key, err := api.ParseKey("k", true)
	if err != nil {
		w.t.Fatal(err)
	}
	cfg := api.Config{Caller: c, Keys: []api.Key{key}, Log: slog.New(slog.DiscardHandler)}
	cfg.Level = func() release.Level { return level }
	if c.api, err = api.New(cfg); err != nil {
		w.t.Fatal(err)
	}
	return c
}

func (c *countingAPI) Call(ctx context.Context, up *link.Up) (*link.Down, error) {
	c.rooms.Add(int64(len(up.GetFollow().GetRooms())))
	if up.GetAct().GetRoom() != "" {
		c.rooms.Add(1)
	}
	if up.GetAct().GetList() {
		c.lists.Add(1)
	}
	return c.w.edge.Call(ctx, up)
}

func (c *countingAPI) get(path string, into wire.Message) {
	c.w.t.Helper()
	request := httptest.NewRequest("GET", path, nil)
	response := httptest.NewRecorder()
	request.Header.Set("Authorization", "Bearer k")
	c.api.ServeHTTP(response, request)
	if err := wire.Decode(response.Body.Bytes(), into); err != nil || response.Code != 200 {
		c.w.t.Fatalf("GET %s: %d %s", path, response.Code, response.Body)
	}
}

// createTiedRooms gives ann rooms whose last activity is at the same time, and returns them in the list's order.
func createTiedRooms(w *world, count int) (rooms []string) {
	for i := range count {
		rooms = append(rooms, fmt.Sprintf("team:%03d", i))
		w.backend(`"room.create":{"room":%q,"members":["ann"],"settings":{"threads":true}}`, rooms[i])
	}
	time.Sleep(time.Second)
	return rooms
}

func roomsOfPage(page *wire.ConversationsReply) (rooms []string) {
	for _, c := range page.GetConversations() {
		rooms = append(rooms, c.Room)
	}
	return rooms
}

func TestCursorPagesThroughEqualTimes(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		want := createTiedRooms(w, 25)
		ann := user(w, "ann")
		list := func(filter string) (got []string) {
			for next := ""; next != `,"after":""`; {
				page := ann.asks(`"conversations":{` + filter + `"limit":10` + next + `}`).GetConversations()
				if n := len(page.Conversations); n > 10 || page.More != (page.Next != "") || (page.More && n != 10) {
					t.Fatalf("a page has %d conversations, more %t and the cursor %q", n, page.More, page.Next)
				}
				got = append(got, roomsOfPage(page)...)
				next = fmt.Sprintf(`,"after":%q`, page.Next)
			}
			return got
		}
		if got := list(""); !slices.Equal(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
		ann.asks(`"conversation":{"room":"team:015","hidden":true}`)
		if got := list(`"hidden":false,`); !slices.Equal(got, slices.Concat(want[:15], want[16:])) {
			t.Errorf("without the hidden one, got %v", got)
		}
		ann.asks(`"conversations":{"after":"team:001"}`, "BAD_REQUEST", "conversations.after")
		for _, room := range want {
			w.backend(`"room.set":{"room":%q,"settings":{"closed":true}}`, room)
		}
		time.Sleep(time.Second)
		if got := list(`"closed":true,`); !slices.Equal(got, want) {
			t.Errorf("of the closed rooms, got %v", got)
		}
	})
}

func TestBeforePagesThroughEqualTimes(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		want := createTiedRooms(w, 25)
		current := newCountingAPI(w, release.Current)
		list := func(api *countingAPI, betweenPages func()) (got []string, sizes []int) {
			var before uint64
			for more := true; more; betweenPages() {
				page := &wire.ConversationsReply{}
				api.get(fmt.Sprintf("/v1/users/ann/conversations?limit=10&before=%d", before), page)
				got = append(got, roomsOfPage(page)...)
				sizes = append(sizes, len(page.Conversations))
				before = page.Conversations[len(page.Conversations)-1].At
				more = page.More
			}
			return got, sizes
		}
		if got, sizes := list(current, func() {}); !slices.Equal(got, want) || !slices.Equal(sizes, []int{10, 10, 5}) {
			t.Errorf("got %v in pages of %v", got, sizes)
		}
		// The next page could come from a node of the previous release, which cannot continue among equal times.
		if _, sizes := list(newCountingAPI(w, release.Previous), func() {}); !slices.Equal(sizes, []int{25}) {
			t.Errorf("during an upgrade, got pages of %v", sizes)
		}
		got, _ := list(current, func() { w.backend(`"send":{"room":"team:003",$id,"body":1}`) })
		if !slices.Equal(got, want) {
			t.Errorf("while a conversation of the first page is active, got %v", got)
		}
	})
}

func TestLaterPagesAreCurrent(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		createTiedRooms(w, 8)
		ann := user(w, "ann")
		restricted := w.dial()
		restricted.connectAs(&wire.Connect{Token: "ann|only=team:005", DeviceId: "restricted"})
		after := func(page *wire.Reply) string {
			return fmt.Sprintf(`"conversations":{"limit":3,"after":%q}`, page.GetConversations().Next)
		}
		first := ann.asks(`"conversations":{"limit":1}`)
		restricted.asks(after(first), "team:005", "!team:001", `!"next"`) // it caches the order
		third := after(ann.asks(after(first), "team:001", "team:003"))
		w.backend(`"room.end":{"room":"team:004"}`)
		w.backend(`"send":{"room":"team:005",$id,"body":1}`)
		ann.asks(`"conversation":{"room":"team:006","level":"none"}`)
		ann.asks(third, "!team:004", `"unread":1`, `"level":"none"`, `"next"`)

		createTiedRooms(w, 10) // a new listing must not use the order that lacks these
		first = ann.asks(`"conversations":{"limit":1}`, "team:008")
		ann.asks(after(first), "team:009")
	})
}

func TestPagingThroughConversationsIsLinear(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		want := createTiedRooms(w, 200)
		nodes := []*countingAPI{newCountingAPI(w, release.Current), newCountingAPI(w, release.Current)}
		var got []string
		page := &wire.ConversationsReply{More: true}
		for n := 0; page.More; n++ {
			path := "/v1/users/ann/conversations?limit=10&after=" + page.Next
			proto.Reset(page)
			nodes[n%2].get(path, page)
			got = append(got, roomsOfPage(page)...)
		}
		if !slices.Equal(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
		// The first page and each node read all rooms, and each later page its own.
		rooms := nodes[0].rooms.Load() + nodes[1].rooms.Load()
		lists := nodes[0].lists.Load() + nodes[1].lists.Load()
		if rooms > 4*200 || lists > 3 {
			t.Errorf("20 pages read %d rooms and %d lists", rooms, lists)
		}
	})
}

func TestListHasNoCursorDuringAnUpgrade(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		createTiedRooms(w, 1)
		createTiedRooms(w, 2)
		page := &wire.ConversationsReply{}
		if newCountingAPI(w, release.Previous).get("/v1/users/ann/conversations?limit=1", page); !page.More {
			t.Errorf("the list has only %v", page)
		}
		if page.Next != "" {
			t.Error("the reply has a cursor that an older node would reject")
		}
	})
}
