//go:build campaign && linux

package conformance

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"
	"golang.org/x/sys/unix"
)

const (
	smallAccount = 20 // conversations
	largeAccount = 2000
	creators     = 32               // the concurrent requests that create an account
	groupCount   = smallAccount / 4 // in both accounts; the other conversations are direct rooms

	startRepeats = 3
	pageRepeats  = 3
	callRepeats  = 10

	pauseAfterCall   = 20 * time.Millisecond
	pauseAfterSeries = 700 * time.Millisecond // longer than the delay before an SDK saves its cache
	idleShare        = 100                    // an idle adapter uses at most a hundredth of a core
)

// TestSDKCosts is a benchmark. It prints the CPU time of each selected SDK's main calls with a small and a large
// account. See docs/internals/performance.md.
func TestSDKCosts(t *testing.T) {
	sdks := selectSDKs(t)
	servers := startDeployment(t, singleNode)
	app := uniqueName("app")
	play := func(t *testing.T, a *adapter, body func(*run)) {
		r := &run{ctx: t.Context(), t: t, app: app, servers: servers, adapter: a, prefix: uniqueName("run")}
		if problem := r.play(body); problem != "" {
			t.Fatalf("%s\n\n%s", strings.Join(r.steps[max(0, len(r.steps)-10):], "\n"), problem)
		}
	}
	var small, large *phone
	play(t, nil, func(r *run) {
		small = r.newAccount(smallAccount)
		large = r.newAccount(largeAccount)
	})
	var rows []costRow
	for _, sdk := range sdks {
		t.Run(sdk.name, func(t *testing.T) {
			a, err := sdk.adapter()
			if err != nil {
				t.Fatal(err)
			}
			play(t, a, func(r *run) {
				r.measureCalls(small, smallAccount) // warms up the runtime
				smallCosts := r.measureCalls(small, smallAccount)
				largeCosts := r.measureCalls(large, largeAccount)
				for call, cost := range smallCosts {
					rows = append(rows, costRow{sdk.name, call, cost, largeCosts[call]})
				}
			})
		})
	}
	slices.SortFunc(rows, func(a, b costRow) int { return cmp.Compare(b.large, a.large) })
	printCosts("All calls", rows)
	printCosts("The ten worst by cost", rows[:min(10, len(rows))])
	slices.SortFunc(rows, func(a, b costRow) int { return cmp.Compare(b.growth(), a.growth()) })
	printCosts("The ten worst by growth", rows[:min(10, len(rows))])
}

// costRow is the CPU time of one call with each account, in milliseconds.
type costRow struct {
	sdk, call    string
	small, large float64
}

// growth adds 1 ms to both costs, so that noise in a cheap call does not count.
func (c costRow) growth() float64 { return (c.large + 1) / (c.small + 1) }

func printCosts(title string, rows []costRow) {
	fmt.Printf("\n%-40s %10s %10s %7s\n", title, "small, ms", "large, ms", "growth")
	for _, row := range rows {
		fmt.Printf("%-7s %-32s %10.1f %10.1f %7.1f\n", row.sdk, row.call, row.small, row.large, row.growth())
	}
}

// newAccount creates a user whose first group is long enough to page through. It starts no client.
func (r *run) newAccount(conversations int) *phone {
	p := r.newPhone(smallAccount)
	r.tabs = nil
	p.postAndRead(p.groups[0], 300)
	problems := make([]string, creators)
	var running sync.WaitGroup
	for i := range creators {
		creator := &run{ctx: r.ctx, t: r.t, app: r.app, servers: r.servers}
		running.Go(func() {
			problems[i] = creator.play(func(r *run) {
				for n := smallAccount + i; n < conversations; n += creators {
					r.addDirectRoom(p.user)
				}
			})
		})
	}
	running.Wait()
	forbid(joinLines(problems) != "", "%s", joinLines(problems))
	return p
}

// addDirectRoom gives the user a conversation with a new peer, whose one message they have read.
func (r *run) addDirectRoom(user string) {
	peer := uuid.NewString()
	r.api("PUT /users/"+peer+"/profile", object{"name": "A contact"})
	room := r.api("POST /users/"+peer+"/direct", object{"user": user}).str("room")
	offset := r.as(peer, "send", message(room, sampleText)).num("offset")
	r.as(user, "read", object{"room": room, "offset": offset})
}

// meter measures the calls of one SDK with one account.
type meter struct {
	*phone
	conversations int
	costs         map[string]float64 // the least cost of each call, in milliseconds
}

// measureCalls returns the cost of each call in milliseconds.
func (r *run) measureCalls(account *phone, conversations int) map[string]float64 {
	p := &phone{tab: r.newTab(account.user, ""), groups: account.groups}
	p.watch = account.watch
	p.options = object{"cache": r.adapter.cache, "user": p.user}
	m := &meter{phone: p, conversations: conversations, costs: map[string]float64{}}
	m.measureStarts()
	m.measureReconnects()
	m.measureList()
	m.measureOpening()
	m.measureMessages()
	m.measurePaging()
	m.link.hangUp()
	m.close()
	r.tabs = nil // comparing their views is not part of the benchmark
	return m.costs
}

// cpuTime returns the CPU time of the adapter's process, including that of threads that have ended.
func (m *meter) cpuTime() time.Duration {
	const sched = 2 // CPUCLOCK_SCHED of the process whose complement is in the upper bits
	var now unix.Timespec
	if err := unix.ClockGettime(int32(^m.run.adapter.cmd.Process.Pid)<<3|sched, &now); err != nil {
		m.run.fail("reading the adapter's CPU time: %v", err)
	}
	return time.Duration(now.Nano())
}

// isWaiting reports whether the client has a command without a reply.
func (m *meter) isWaiting() bool {
	if m.client == "" {
		return false
	}
	m.link.mu.Lock()
	defer m.link.mu.Unlock()
	open := 0
	for _, p := range m.link.packets {
		if p.id > 0 && !p.socket.clientGone {
			open += choose(p.isCommand, 1, -1)
		}
	}
	return open > 0
}

// awaitIdle waits until the adapter has had nothing to do for the length of a pause.
func (m *meter) awaitIdle(pause time.Duration) {
	since := time.Now()
	used := m.cpuTime()
	m.run.await("the adapter to be idle", func() string {
		if now := m.cpuTime(); now-used > pause/idleShare || m.isWaiting() {
			since = time.Now()
			used = now
		}
		return when(time.Since(since) < pause, "it is busy")
	})
}

// measure records the mean cost of a series of calls, and returns the view after it. A step must not ask for a view.
// Callers check the view without waiting, which shows that the work was done while the clock ran.
func (m *meter) measure(call string, repeats int, step func(i int)) (view object) {
	m.logf("measures %s", call)
	m.awaitIdle(pauseAfterSeries)
	before := m.cpuTime()
	for i := range repeats {
		step(i)
		m.awaitIdle(pauseAfterCall)
	}
	m.awaitIdle(pauseAfterSeries)
	cost := (m.cpuTime() - before).Seconds() * 1000 / float64(repeats)
	m.costs[call] = min(cost, cmp.Or(m.costs[call], cost))
	return m.view()
}

// awaitCommand takes an action, and waits until the client has sent another command that contains the text.
func (m *meter) awaitCommand(text string, action func()) {
	_, earlier := m.link.sent()
	action()
	m.run.await("a command with "+text, func() string {
		_, commands := m.link.sent()
		return when(!strings.Contains(strings.Join(commands[len(earlier):], "\n"), text), "there is none")
	})
}

// complete makes a call through the SDK, and waits until it has reached the proxy and succeeded.
func (m *meter) complete(method string, params object) {
	m.awaitCommand(`"`+method+`":`, func() { m.run.awaitResult(m.call(method, params)) })
}

// receive has another member send a message, and waits until the proxy has passed it on.
func (m *meter) receive(g group) (offset int64) {
	text := m.run.marker()
	offset = m.mustSend(g.authors[0], "send", message(g.room, text)).num("offset")
	m.run.await("the message", func() string { return when(m.link.countReceived(text) == 0, "it has not arrived") })
	return offset
}

func (m *meter) checkList(view object) {
	status := view.str("conversations_status")
	count := len(view.list("conversations"))
	forbid(status != "ready" || count != m.conversations, "the list is %s with %d conversations", status, count)
}

// measureStarts leaves a client running.
func (m *meter) measureStarts() {
	start := func(int) {
		m.link = m.run.newLink(healthy)
		m.awaitCommand(`"connect":`, func() { m.start(m.link.url(), m.run.token(m.user)) })
	}
	for i := range startRepeats {
		if i > 0 {
			m.close()
		}
		m.storage = uniqueName("storage")
		m.checkList(m.measure("first start", 1, start))
	}
	if m.run.adapter.cache {
		m.close()
		m.checkList(m.measure("start from the cache", 1, start))
	}
	m.awaitConnected()
}

func (m *meter) measureReconnects() {
	m.checkList(m.measure("reconnect, nothing changed", callRepeats, func(int) {
		m.awaitCommand(`"connect":`, m.cut)
	}))
}

// measureList measures what changes the conversation list while no room is open.
func (m *meter) measureList() {
	heads := make([]int64, groupCount)
	checkRows := func(view object, field string, want func(i int) int64) {
		for i, g := range m.groups {
			got := find(view.list("conversations"), "room", g.room).num(field)
			forbid(got != want(i), "%s of %s is %d instead of %d", field, g.room, got, want(i))
		}
	}
	head := func(i int) int64 { return heads[i] }

	view := m.measure("receive in a closed room", groupCount, func(i int) { heads[i] = m.receive(m.groups[i]) })
	checkRows(view, "last.offset", head)

	view = m.measure("mark as read", groupCount, func(i int) {
		m.complete("read", object{"room": m.groups[i].room, "offset": heads[i]})
	})
	checkRows(view, "read", head)

	until := time.Now().Add(time.Hour).UnixMilli()
	view = m.measure("mute a conversation", groupCount, func(i int) {
		m.complete("conversation", object{"room": m.groups[i].room, "muted_until": until})
	})
	checkRows(view, "settings.muted_until", func(int) int64 { return until })
	for _, g := range m.groups {
		m.mustSend(m.user, "conversation", object{"room": g.room, "muted_until": 0})
	}
}

// measureOpening leaves the first group open.
func (m *meter) measureOpening() {
	view := m.measure("open a room", groupCount, func(i int) {
		room := m.groups[i].room
		m.awaitCommand(room, func() { m.show(append(m.rooms, room)...) })
	})
	for _, id := range m.rooms {
		room := view.room(id)
		forbid(room.str("status") != "ready" || len(shownMessages(room)) == 0, "%s has %s", id, summary(room))
	}
	m.show(m.groups[0].room)
}

func (m *meter) measureMessages() {
	g := m.groups[0]
	offsets := make([]int64, callRepeats)
	texts := make([]string, callRepeats)
	shown := func(view object, field string, value any) object {
		found := find(shownMessages(view.room(g.room)), field, value)
		forbid(found.num("offset") == 0, "no stored message has the %s %v", field, value)
		return found
	}

	view := m.measure("receive in the open room", callRepeats, func(i int) { offsets[i] = m.receive(g) })
	for _, offset := range offsets {
		shown(view, "offset", offset)
	}

	view = m.measure("send", callRepeats, func(i int) {
		texts[i] = m.run.marker()
		m.complete("send", message(g.room, texts[i]))
	})
	for i, text := range texts {
		offsets[i] = shown(view, "body", text).num("offset")
	}

	view = m.measure("edit", callRepeats, func(i int) {
		texts[i] = m.run.marker()
		m.complete("edit", object{"room": g.room, "offset": offsets[i], "body": texts[i]})
	})
	for _, text := range texts {
		shown(view, "body", text)
	}
}

func (m *meter) measurePaging() {
	room := m.groups[0].room
	oldest := func(view object) int64 { return shownMessages(view.room(room))[0].num("offset") }
	before := oldest(m.view())
	view := m.measure("page back", pageRepeats, func(int) {
		m.awaitCommand(`"history":`, func() { m.request("older", object{"room": room}) })
	})
	forbid(oldest(view) >= before, "the room still starts at %d", before)
}
