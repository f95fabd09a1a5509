package edge_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/request"
)

// syncing connects with a sync of the list, and returns its first page.
func syncing(w *world, token, since string) (*client, *wire.SyncReply) {
	c := w.dial()
	m := &wire.Connect{Token: token, DeviceId: "d1", Conversations: true}
	m.Sync = &wire.Sync{Conversations: true, Token: since}
	return c, c.connectAs(m).GetSync()
}

func syncText(page *wire.SyncReply) string { return string(page.AppendJSON(nil)) }

func TestSyncSubscribesToRowsNamesAndMemberCounts(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		w.rename("bob", "Bob")
		w.backend(`"room.create":{"room":"team:a","members":["ann","bob"]}`)
		user(w, "bob").asks(`"send":{"room":"team:a",$id,"body":1}`)
		released := conversing(w, "bob")
		ann, page := syncing(w, "ann", "")
		has(t, syncText(page), `"reset_all":true`, `"members":2`, `"name":"Bob"`, `"unread":1`)

		ann.asks(`"profiles":{"unwatch":["bob"]}`) // the list still needs him
		w.rename("bob", "Robert")
		w.backend(`"room.add":{"room":"team:a","users":["cat"]}`)
		ann.heard(2*time.Second, "Robert", `"members":3`)
		released.heard(0, `!"members":3`)
	})
}

func TestSyncReturnsNoOutdatedOrPrivateName(t *testing.T) {
	seeking(t, func(t *testing.T, c *cluster) {
		w := &c.world
		w.rename("bob", "Bob")
		w.backend(`"room.create":{"room":"team:a","members":["ann","bob","cat"]}`)
		bob := user(w, "bob")
		bob.asks(`"send":{"room":"team:a",$id,"body":1}`)
		want := func(viewer, text string) {
			t.Helper()
			_, page := syncing(w, viewer, "")
			has(t, syncText(page), text)
		}
		want("ann", "Bob")
		w.rename("bob", "Robert")
		want("ann", "Robert")

		shard := link.ShardOf(app, link.KindUser, "bob")
		leader := c.home[shard]
		leader.sync(true)
		rename, from := commandOf(t, `"profile.set":{"name":"Unheard"}`), request.Caller{App: app, User: "bob"}
		go c.edge.Call(t.Context(), request.Of(rename).Messages(from, rename)[0])
		synctest.Wait()
		leader.link.Cut()
		leader.sync(false)
		synctest.Wait()
		c.move(shard, c.other(shard))
		time.Sleep(5 * time.Second)
		want("ann", "Unheard")

		bob.asks(`"audience":{"profile":{"rule":"only","users":["ann"]}}`)
		want("ann", "Unheard")
		want("cat", "!Unheard")
	})
}

func TestWatchesOfASyncDoNotCountTowardsTheLimit(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		user(w, "bob").asks(`"send":{"user":"ann",$id,"body":1}`)
		ann, _ := syncing(w, "ann", "")
		for from := 0; from < wire.MaxProfileWatches; from += wire.MaxProfiles {
			users := strings.Join(numbers(from, wire.MaxProfiles), `","`)
			ann.asks(`"profiles":{"watch":true,"users":["` + users + `"]}`)
		}
		ann.asks(`"profiles":{"watch":true,"users":["bob"]}`, "LIMIT_EXCEEDED")
	})
}

func numbers(from, n int) (all []string) {
	for i := range n {
		all = append(all, fmt.Sprint(from+i))
	}
	return all
}

func TestSyncObeysTheToken(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		w.rename("bob", "Bob")
		for _, room := range []string{"team:a", "support:1"} {
			w.backend(`"room.create":{"room":%q,"members":["ann","bob"]}`, room)
			user(w, "bob").asks(fmt.Sprintf(`"send":{"room":%q,$id,"body":"in %[1]s"}`, room))
		}
		const rooms = `[{"room":"team:a","limit":9},{"room":"support:1","limit":9}]`
		const both = `"sync":{"conversations":true,"rooms":` + rooms + `}`
		user(w, "ann|only=support:*").asks(both, "in support:1", "PERMISSION_DENIED", `!"team:a","epoch"`)
		user(w, "ann|caps=conversations").asks(both, "does not allow history")
		user(w, "ann|caps=history").asks(both, "does not allow conversations")
		user(w, "ann|caps=conversations,history").asks(both, "in team:a", "!Bob")
		user(w, "eve").asks(both, "UNKNOWN_TARGET", "!in team:a")
		user(w, "ann").asks(`"sync":{"token":"x"}`, "BAD_REQUEST")
	})
}

func TestActivityThatAUserCannotSeeLeavesTheirTokenAlone(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		w.backend(`"room.create":{"room":"team:a","members":["ann","bob"]}`)
		w.backend(`"room.create":{"room":"team:b","members":["bob"]}`)
		_, page := syncing(w, "ann", "")
		bob := user(w, "bob")
		bob.asks(`"send":{"room":"team:b",$id,"body":1}`)
		bob.asks(`"conversation":{"room":"team:a","hidden":true}`)
		if _, again := syncing(w, "ann", page.Token); syncText(again) != `{"unread":0}` {
			t.Errorf("the next sync returns %s", syncText(again))
		}
		_, stolen := syncing(w, "bob", page.Token)
		has(t, syncText(stolen), `"reset_all":true`, "team:a", "team:b")
	})
}

func TestLaterPagesOfASyncReadNoRoomAgain(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		for i := range 200 {
			w.backend(`"room.create":{"room":"team:%d","members":["ann"]}`, i)
		}
		ann, page := syncing(w, "ann", "")
		if size := len(syncText(page)); !page.More || size > 14_000 {
			t.Fatalf("the first page has %d bytes, and more is %v", size, page.More)
		}
		for i := range 200 {
			w.backend(`"room.set":{"room":"team:%d","document":{"public":{"title":"later"}}}`, i)
		}
		rows := len(page.Conversations)
		for page.More {
			page = ann.asks(fmt.Sprintf(`"sync":{"conversations":true,"token":%q}`, page.Token), "!later").GetSync()
			rows += len(page.Conversations)
		}
		if rows != 200 {
			t.Errorf("the pages have %d rows", rows)
		}
	})
}

func TestSyncContinuesALargeRoomOnTheNextPage(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		epoch := w.backend(`"room.create":{"room":"team:a","members":["ann"]}`).GetRoomCreate().Epoch
		for range 12 {
			w.backend(`"send":{"room":"team:a",$id,"body":%q}`, strings.Repeat("x", 8000))
		}
		ann, messages := user(w, "ann"), 0
		for after := uint64(1); after < 13; {
			held := fmt.Sprintf(`{"room":"team:a","epoch":%q,"after":%d,"limit":100}`, epoch, after)
			r := ann.asks(`"sync":{"rooms":[` + held + `]}`)
			update := r.GetSync().Rooms[0]
			if update.From != after+1 || update.To <= after || len(asJSON(r)) > 30_000 {
				t.Fatalf("after %d, it has %d to %d in %d bytes", after, update.From, update.To, len(asJSON(r)))
			}
			after, messages = update.To, messages+len(update.Messages)
		}
		if messages != 12 {
			t.Errorf("the pages have %d messages", messages)
		}
		ann.asks(`"sync":{"rooms":[{"room":"team:a","epoch":"0000000000000001","after":5,"limit":1}]}`,
			`"discard":true`, `"from":13`)
		if size := len(asJSON(ann.asks(`"histories":{"rooms":[{"room":"team:a"}]}`))); size > 45_000 {
			t.Errorf("histories returns %d bytes, which a slow line takes too long for", size)
		}
	})
}

func TestSyncWaitsTwiceForAnUnavailableShard(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 2, false, faults{})
		defer c.close()
		time.Sleep(4 * time.Second)
		w, own := &c.world, c.home[link.ShardOf(app, link.KindUser, "ann")]
		var away string
		for i := range 20 {
			room := fmt.Sprint("team:", i)
			w.backend(`"room.create":{"room":%q,"members":["ann"]}`, room)
			if c.home[link.ShardOf(app, link.KindRoom, room)] != own {
				away = room
			}
		}
		ann, page := syncing(w, "ann", "")
		c.home[link.ShardOf(app, link.KindRoom, away)].link.Cut()
		time.Sleep(10 * time.Second)
		next := func(want ...string) {
			command := fmt.Sprintf(`"sync":{"conversations":true,"token":%q,"refresh":[%q]}`, page.Token, away)
			page = ann.asks(command, append(want, `"partial":true`, `!"gone"`, "!reset", "!unread")...).GetSync()
		}
		next("!conversations")
		next("!conversations")
		next("conversations")
	})
}

func TestFirstReturnAfterAnImportIsSmall(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		const rooms = 200
		const batch = `{"room":{"type":"room","id":%[1]q,"created_at":946684000000},
			"messages":[{"type":"message","room":%[1]q,"id":1,"at":946684001000,"from":"ann","body":1}],
			"members":[{"type":"member","room":%[1]q,"user":"ann","role":"member"},
				{"type":"member","room":%[1]q,"user":"bob","role":"member"}]}`
		call := w.calls()
		var acks []string
		for i := range rooms {
			room := fmt.Sprint("team:", i)
			_, result := call("POST", "/v1/archive/import?room="+room, fmt.Sprintf(batch, room))
			has(t, result, `"members":2`, `"messages":1`)
			acks = append(acks, fmt.Sprintf(`{"room":%q,"offset":2}`, room))
		}
		time.Sleep(time.Second)
		ann, page := syncing(w, "ann", "")
		for page.More {
			page = ann.asks(fmt.Sprintf(`"sync":{"conversations":true,"token":%q}`, page.Token)).GetSync()
		}
		for frame := range slices.Chunk(acks, 100) {
			ann.asks(`"ack":{"rooms":[` + strings.Join(frame, ",") + `]}`)
		}
		ann.heard(5*time.Second, `!"ticks"`) // a client would name the row in its next sync
		ann, again := syncing(w, "ann", page.Token)
		if syncText(again) != `{"unread":0}` {
			t.Errorf("the next sync returns %d conversations, and more is %t", len(again.Conversations), again.More)
		}

		user(w, "bob").asks(`"ack":{"rooms":[` + acks[0] + `]}`)
		ann.heard(5*time.Second, `"ticks":[{"room":"team:0","delivered":2`)
		_, later := syncing(w, "ann", page.Token)
		has(t, syncText(later), `"ticks":{"delivered":2`)
	})
}
