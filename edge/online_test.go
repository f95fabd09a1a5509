package edge_test

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"muster/actors"
	"muster/actors/link"
	"muster/actors/presence"
	"muster/clients/wire"
	"muster/edge"
)

// onlineWindow is a client's copy of a window. It consumes all that its client receives.
type onlineWindow struct {
	*client
	rows   []*wire.OnlineRow
	last   *wire.OnlinePush
	pushes []*wire.OnlinePush // since the last call of shows
}

// viewOnline subscribes a client. fields are those of room.online, apart from watch.
func viewOnline(c *client, fields string) *onlineWindow {
	c.t.Helper()
	c.asks(`"room.online":{"watch":"w",` + fields + `}`)
	return &onlineWindow{client: c}
}

func (v *onlineWindow) receive() {
	for _, frame := range v.frames() {
		push := frame.GetPush().GetOnline()
		if push == nil {
			continue
		}
		v.last, v.pushes = push, append(v.pushes, push)
		if push.All {
			v.rows = nil
		}
		for _, e := range push.Edits {
			v.rows = slices.Replace(v.rows, int(e.Index), int(e.Index+e.Remove), e.Rows...)
		}
	}
}

// shows checks the window once it is up to date, and returns the pushes since the last check. want is an error's name,
// or has the counts and the rows, as in "2/3 ann bob:dnd cat:offline".
func (v *onlineWindow) shows(want string) (pushes []*wire.OnlinePush) {
	v.t.Helper()
	time.Sleep(2200 * time.Millisecond)
	v.receive()
	got := fmt.Sprintf("%d/%d", v.last.GetOnline(), v.last.GetTotal())
	if v.last.GetError() != nil {
		got = v.last.Error.Name
	}
	for _, row := range v.rows {
		got += " " + strings.TrimSuffix(row.User+":"+row.State.Name(), ":online")
	}
	if v.last == nil || got != want {
		v.t.Fatalf("the window shows %q after %v, want %q", got, v.last, want)
	}
	pushes, v.pushes = v.pushes, nil
	return pushes
}

// stays is shows for a window that must not have received anything.
func (v *onlineWindow) stays(want string) {
	v.t.Helper()
	if pushes := v.shows(want); len(pushes) > 0 {
		v.t.Fatalf("the window has received %v", pushes)
	}
}

func enterAll(w *world, room string, users ...string) map[string]*client {
	all := map[string]*client{}
	for _, name := range users {
		all[name] = user(w, name)
		all[name].asks(`"room.enter":{"room":"` + room + `","enter_only":true}`)
	}
	return all
}

const (
	teamMembers   = `"room":"team:a","members":true`
	teamOccupants = `"room":"team:a"`
	createTeam    = `"room.create":{"room":"team:a","members":["ann","bob","cat","dan"]}`
)

func TestOnlineWindowOfManyOccupants(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		w.backend(`"room.create":{"room":"forum:a","settings":{"enter":"everyone"}}`)
		var names []string
		for i := range 250 {
			names = append(names, fmt.Sprintf("u%03d", i))
		}
		visitors := enterAll(w, "forum:a", names...)
		v := viewOnline(user(w, "viewer"), `"room":"forum:a","start":200,"limit":3`)
		v.shows("250/250 u200 u201 u202")

		visitors["u249"].status("dnd")
		v.stays("250/250 u200 u201 u202")
		visitors["u000"].asks(`"room.leave":{"room":"forum:a"}`)
		pushes := v.shows("249/249 u201 u202 u203")
		const edits = `"edits":[{"remove":1},{"index":2,"rows":[{"user":"u203","state":"online"}]}]`
		has(t, string(pushes[0].AppendJSON(nil)), edits)

		viewOnline(v.client, `"room":"forum:a","start":247`)
		v.shows("249/249 u248 u249:dnd")
		v.asks(`"room.online":{"watch":"w","end":true}`)
		visitors["u248"].status("dnd")
		v.stays("249/249 u248 u249:dnd")
	})
}

func TestOnlineWindowIsPushedOnceASecond(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		ann := enterAll(w, "page", "ann")["ann"]
		v, other := viewOnline(user(w, "bob"), `"room":"page"`), user(w, "cat")
		v.shows("1/1 ann")
		var times []time.Time
		for i := range 100 {
			ann.status([]string{"dnd", "away", "online"}[i%3])
			viewOnline(other, `"room":"page"`) // causes an additional round, and takes 100 ms
			if v.receive(); len(v.pushes) > len(times) {
				times = append(times, time.Now())
			}
		}
		for i := 1; i < len(times); i++ {
			if gap := times[i].Sub(times[i-1]); gap < time.Second {
				t.Errorf("push %d follows after %v", i, gap)
			}
		}
		if len(times) < 5 {
			t.Errorf("%d pushes in ten seconds", len(times))
		}
	})
}

func TestOnlineMembersComeFirstByPublicName(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		w.backend(createTeam)
		w.rename("ann", "Zoe")
		w.rename("dan", "Ábel")
		v := viewOnline(user(w, "cat"), teamMembers)
		v.shows("1/4 cat dan:offline bob:offline ann:offline")
		ann := user(w, "ann")
		v.shows("2/4 cat ann dan:offline bob:offline")
		ann.asks(`"audience":{"profile":{"rule":"nobody"}}`)
		v.shows("2/4 ann cat dan:offline bob:offline")
		w.rename("dan", "Dan")
		w.backend(`"room.add":{"room":"team:a","users":["eve","ann"],"role":"moderator"}`)
		v.shows("2/5 ann cat bob:offline dan:offline eve:offline")
		if v.rows[0].Role != "moderator" || v.rows[1].Role != "" {
			t.Errorf("the roles are %v", v.rows)
		}
		ann.raw(`{"bye":{}}`)
		w.backend(`"room.remove":{"room":"team:a","users":["bob"]}`)
		v.shows("1/4 cat ann:offline dan:offline eve:offline")
	})
}

func TestOnlineListLoadsMoreMembersThanOnePoll(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		w.backend(createTeam)
		for batch := range 5 {
			var users []string
			for i := range 500 {
				users = append(users, fmt.Sprintf("u%04d", 500*batch+i))
			}
			w.backend(`"room.add":{"room":"team:a","users":["%s"]}`, strings.Join(users, `","`))
		}
		v := viewOnline(user(w, "dan"), teamMembers+`,"start":2502`)
		if pushes := v.shows("1/2504 u2498:offline u2499:offline"); len(pushes) != 1 {
			t.Errorf("an incomplete list was pushed: %v", pushes)
		}
	})
}

func TestOnlineListsDifferByViewer(t *testing.T) {
	rules := presence.DefaultConfig()
	rules.Reciprocal = presence.FieldState
	withCore(t, actors.Config{Presence: &rules}, func(t *testing.T, w *world) {
		w.backend(createTeam)
		in := enterAll(w, "team:a", "ann", "bob", "cat", "dan")
		members := viewOnline(w.openTab("bob", "members"), teamMembers)
		occupants := viewOnline(w.openTab("bob", "occupants"), teamOccupants+`,"start":1,"limit":2`)
		others := viewOnline(w.openTab("dan", "occupants"), teamOccupants)
		for _, step := range []struct{ user, command, members, occupants, others string }{
			{"ann", `"block":{"add":["bob"]}`, "3/4 bob cat dan ann:offline", "3/3 cat dan", "4/4 ann bob cat dan"},
			{"ann", `"block":{"remove":["bob"]}`, "4/4 ann bob cat dan", "4/4 bob cat", "4/4 ann bob cat dan"},
			{"cat", `"audience":{"state":{"rule":"only","users":["bob"]}}`,
				"4/4 ann bob cat dan", "4/4 bob cat", "4/4 ann bob cat:offline dan"},
			{"cat", `"audience":{"receipts":{"rule":"only","users":["bob"]}}`,
				"4/4 ann bob cat dan", "4/4 bob cat", "3/3 ann bob dan"},
			{"ann", `"status":{"state":"invisible"}`, "3/4 bob cat dan ann:offline", "3/3 cat dan", "2/2 bob dan"},
			{"bob", `"audience":{"state":{"rule":"nobody"}}`,
				"1/4 bob ann:offline cat:offline dan:offline", "3/3 cat:offline dan:offline", "2/2 bob:offline dan"},
		} {
			in[step.user].asks(step.command)
			members.shows(step.members)
			occupants.shows(step.occupants)
			others.shows(step.others)
		}
	})
}

func TestOnlineListFollowsAccess(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		members := viewOnline(w.openTab("eve", "members"), teamMembers)
		occupants := viewOnline(w.openTab("eve", "occupants"), teamOccupants)
		check := func(wantMembers, wantOccupants string) {
			t.Helper()
			members.shows(wantMembers)
			occupants.shows(wantOccupants)
		}
		const unknown = "UNKNOWN_TARGET"
		check(unknown, unknown)
		w.backend(`"room.create":{"room":"team:a","members":["ann"]}`)
		enterAll(w, "team:a", "ann")
		members.stays(unknown)
		w.backend(`"room.set":{"room":"team:a","settings":{"enter":"everyone"}}`)
		check(unknown, "1/1 ann")
		w.backend(`"room.set":{"room":"team:a","settings":{"enter":"members"}}`)
		check(unknown, unknown)
		w.backend(`"room.add":{"room":"team:a","users":["eve"]}`)
		check("2/2 ann eve", "1/1 ann")
		w.backend(`"room.remove":{"room":"team:a","users":["eve"]}`)
		check(unknown, unknown)
		w.backend(`"room.add":{"room":"team:a","users":["eve"]}`)
		check("2/2 ann eve", "1/1 ann")
		w.backend(`"room.end":{"room":"team:a"}`)
		check(unknown, unknown)
	})
}

func TestOnlineListFollowsTheToken(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		w.backend(`"room.create":{"room":"team:a","members":["ann"]}`)
		const members = `"room.online":{"watch":"w",` + teamMembers + `}`
		const occupants = `"room.online":{"watch":"w",` + teamOccupants + `}`
		guest := user(w, "ann|only=team:a")
		guest.asks(members, "PERMISSION_DENIED")
		guest.asks(`"room.online":{"watch":"w","room":"page"}`, "PERMISSION_DENIED")
		guest.asks(occupants)
		user(w, "ann|caps=room.*").asks(members, "does not allow watch")
		user(w, "ann|caps=room.online").asks(occupants, "does not allow room.window")

		v := viewOnline(user(w, "ann"), teamMembers)
		v.shows("1/1 ann")
		v.asks(`"refresh":{"token":"ann|caps=room.*"}`)
		v.shows("PERMISSION_DENIED")
		v.asks(`"refresh":{"token":"ann"}`)
		v.shows("1/1 ann")
	})
}

func TestOnlineRejectsBadInput(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		ann := user(w, "ann")
		for fields, want := range map[string]string{
			`"room":"page"`: "room.online.watch", `"watch":"w"`: "room.online.room",
			`"watch":"w","room":"page","members":true`: "room.online.members",
			`"watch":"w","room":"page","limit":1001`:   "room.online.limit",
		} {
			ann.asks(`"room.online":{`+fields+`}`, "BAD_REQUEST", want)
		}
		subscribe := func(name int) string { return fmt.Sprintf(`"room.online":{"watch":"%d","room":"page"}`, name) }
		for name := range wire.MaxOnlineLists {
			ann.asks(subscribe(name))
		}
		ann.asks(subscribe(wire.MaxOnlineLists), "LIMIT_EXCEEDED")
		ann.asks(subscribe(0))
	})
}

func TestOnlineListsDoNotNoticeAFailover(t *testing.T) {
	inCluster(t, 2, faults{}, func(t *testing.T, c *cluster) {
		w := &c.world
		w.backend(createTeam)
		in := enterAll(w, "team:a", "ann", "bob", "cat")
		in["ann"].status("dnd")
		in["cat"].asks(`"block":{"add":["bob"]}`)
		members := viewOnline(w.openTab("bob", "members"), teamMembers)
		occupants := viewOnline(w.openTab("bob", "occupants"), teamOccupants)
		members.shows("2/4 ann:dnd bob cat:offline dan:offline")
		occupants.shows("2/2 ann:dnd bob")

		for shard := range uint32(link.Shards) {
			c.shut(shard, c.home[shard])
		}
		time.Sleep(3 * time.Second)
		for shard := range uint32(link.Shards) {
			c.open(shard, c.other(shard))
		}
		time.Sleep(10 * time.Second)
		members.stays("2/4 ann:dnd bob cat:offline dan:offline")
		occupants.stays("2/2 ann:dnd bob")

		roomShard := link.ShardOf(app, link.KindRoom, "team:a")
		c.move(roomShard, c.other(roomShard))
		in["ann"].raw(`{"bye":{}}`)
		const removeDan = `"room.remove":{"room":"team:a","users":["dan"]}`
		if w.backend(removeDan) == nil { // it was on its way to the previous leader
			time.Sleep(time.Second)
			w.backend(removeDan)
		}
		time.Sleep(10 * time.Second)
		members.shows("1/3 bob ann:offline cat:offline")
		occupants.shows("1/1 bob")
	})
}

// addEdge links one more edge node to all cores. crash ends it without a word to them.
func (c *cluster) addEdge(t *testing.T, name string) (w *world, crash func()) {
	e, err := edge.New(edge.Config{Node: name, Auth: tokens{}, NoPoller: true})
	if err != nil {
		t.Fatal(err)
	}
	var links []*link.Pipe
	for _, m := range c.cores {
		links = append(links, link.NewPipe(name, 1, e.Core(), m.node))
		links[len(links)-1].Dial()
	}
	w = &world{t: t, edge: e, ln: &pipes{conns: make(chan net.Conn), done: make(chan struct{})}}
	w.pipes = &http.Server{Handler: e.Handler()}
	go w.pipes.Serve(w.ln)
	w.client = &http.Client{Transport: &http.Transport{
		DialContext: func(context.Context, string, string) (net.Conn, error) { return w.ln.dial() },
	}}
	crash = sync.OnceFunc(func() {
		e.Close()
		w.pipes.Close()
		w.client.CloseIdleConnections()
		for _, l := range links {
			l.Close(true)
		}
	})
	t.Cleanup(crash)
	time.Sleep(2 * time.Second)
	return w, crash
}

// One machine has held Ann's socket, her shard and the room.
func TestOnlineListsKeepTheUsersOfAFailedNode(t *testing.T) {
	inClusterOnce(t, faults{}, func(t *testing.T, c *cluster) {
		w := &c.world
		w.backend(createTeam)
		failing, crash := c.addEdge(t, "e2")
		in := enterAll(failing, "team:a", "ann", "cat")
		in["ann"].asks(`"activity":{"away":true}`)
		in["cat"].asks(`"block":{"add":["bob"]}`)
		members := viewOnline(w.openTab("bob", "members"), teamMembers)
		occupants := viewOnline(w.openTab("bob", "occupants"), teamOccupants)
		time.Sleep(5 * time.Second)
		members.shows("2/4 ann:away bob cat:offline dan:offline")
		occupants.shows("1/1 ann:away")

		crash()
		for shard := range uint32(link.Shards) {
			c.move(shard, c.other(shard))
		}
		time.Sleep(10 * time.Second)
		members.stays("2/4 ann:away bob cat:offline dan:offline")
		occupants.stays("1/1 ann:away")
		later, _ := c.addEdge(t, "e3")
		viewOnline(user(later, "dan"), teamOccupants+`,"start":1`).shows("2/2 cat")

		time.Sleep(2 * time.Minute)
		members.shows("2/4 bob dan ann:offline cat:offline")
		occupants.shows("0/0")
	})
}

func TestOnlineListKeepsContactsDuringAFailover(t *testing.T) {
	graph := func(_ string, _ []string, done func(map[string][]string, error)) {
		time.AfterFunc(2500*time.Millisecond, func() { done(map[string][]string{"ann": {"bob"}}, nil) })
	}
	withCore(t, actors.Config{Graph: graph}, func(t *testing.T, w *world) {
		w.backend(`"room.create":{"room":"team:a","members":["ann","bob"]}`)
		user(w, "ann").asks(`"audience":{"state":{"rule":"contacts"}}`)
		v := viewOnline(user(w, "bob"), teamMembers)
		time.Sleep(5 * time.Second)
		v.shows("2/2 ann bob")
		w.rows.Open(w.node, uint64(time.Now().Unix())+1)
		time.Sleep(10 * time.Second)
		v.stays("2/2 ann bob")
	})
}

// pollCounter counts the polls of online lists that reach a core node.
type pollCounter struct {
	link.Core
	polls, topics *atomic.Int64
}

func (k pollCounter) Up(m *link.Up) {
	if poll := m.GetAsk().GetOnlinePoll(); poll != nil {
		k.polls.Add(1)
		k.topics.Add(int64(len(poll.Add) + len(poll.Drop)))
	}
	k.Core.Up(m)
}

func TestOnlineListCostsCoresTheSameForAnyNumberOfViewers(t *testing.T) {
	var polls, topics atomic.Int64
	count := func(k link.Core) link.Core { return pollCounter{k, &polls, &topics} }
	inClusterOnce(t, faults{core: count}, func(t *testing.T, c *cluster) {
		w := &c.world
		ann := enterAll(w, "page", "ann", "bob")["ann"]
		cost := func() [2]int64 {
			// The 10 ms keep the measurement from coinciding with a round, where the scheduler would decide the order.
			time.Sleep(3*time.Second + 10*time.Millisecond)
			polls.Store(0)
			topics.Store(0)
			for range 2 {
				ann.asks(`"room.leave":{"room":"page"}`)
				time.Sleep(1900 * time.Millisecond)
				ann.asks(`"room.enter":{"room":"page"}`)
				time.Sleep(1900 * time.Millisecond)
			}
			return [2]int64{polls.Load(), topics.Load()}
		}
		var viewers []*onlineWindow
		costWith := func(n int) [2]int64 {
			for len(viewers) < n {
				viewers = append(viewers, viewOnline(user(w, fmt.Sprint("v", len(viewers))), `"room":"page"`))
			}
			return cost()
		}
		if none := costWith(0); none != [2]int64{} {
			t.Errorf("polls and topics without viewers: %v", none)
		}
		one, many := costWith(1), costWith(40)
		if one[1] == 0 || many != one {
			t.Errorf("polls and topics: %v for one viewer, %v for 40", one, many)
		}
		for _, v := range viewers {
			v.shows("2/2 ann bob")
			v.ws.CloseNow()
		}
		if after := cost(); after != [2]int64{} {
			t.Errorf("polls and topics after the last viewer: %v", after)
		}
	})
}

// answerLoser drops every other answer to a poll.
type answerLoser struct {
	link.Edge
	answers *atomic.Int64
}

func (e answerLoser) Down(m *link.Down) {
	news := m.GetAnswer().GetOnlineNews()
	if len(news.GetLists())+len(news.GetUsers()) == 0 || e.answers.Add(1)%2 == 0 {
		e.Edge.Down(m)
	}
}

func TestOnlineListRecoversLostAnswers(t *testing.T) {
	var answers atomic.Int64
	lose := func(e link.Edge) link.Edge { return answerLoser{e, &answers} }
	inClusterOnce(t, faults{edge: lose}, func(t *testing.T, c *cluster) {
		ann := enterAll(&c.world, "page", "ann")["ann"]
		v := viewOnline(user(&c.world, "bob"), `"room":"page"`)
		time.Sleep(time.Minute)
		v.shows("1/1 ann")
		ann.status("dnd")
		time.Sleep(30 * time.Second)
		v.shows("1/1 ann:dnd")
	})
}
