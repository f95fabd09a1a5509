//go:build linux

package bench

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"muster/clients/wire"
)

const (
	crowdEdges = 2
	restless   = 400                    // sessions that enter and leave, beside those that stay
	churnEvery = 5 * time.Millisecond   // one of them does: 100 enters and 100 leaves a second
	speakEvery = 330 * time.Millisecond // in step with no tick
)

var (
	enterFrame     = textFrame(`{"id":4,"room.enter":{"room":"bench:0"}}`)
	leaveFrame     = textFrame(`{"id":5,"room.leave":{"room":"bench:0"}}`)
	roomPushPrefix = []byte(`{"push":{"room":`)
	enteredPrefix  = []byte(`{"id":4,"room.enter":`)
	countField     = []byte(`"count":`)

	tickOf = map[string]time.Duration{
		wire.ModeFull: 100 * time.Millisecond, wire.ModeMerged: time.Second, wire.ModeCounted: 2 * time.Second,
	}
)

// audience is the occupants of one room, or as many sockets of a program that only writes. The first size members stay.
type audience struct {
	*talkers
	count   []int // per member: as it was told last
	changes []int // per member: pushes about who is there
	mode    string
	there   int     // occupants, once all that was sent has been done
	asked   []int64 // per member: when it has entered; 0: it is not in the room
	entries *hdrhistogram.Histogram
}

func newAudience(f *fleet, size, sessions int) *audience {
	c := &audience{
		talkers: &talkers{f: f, size: size, heard: make([]uint64, size), waiting: make([]bool, size)},
		count:   make([]int, sessions), changes: make([]int, sessions), asked: make([]int64, sessions),
		entries: hdrhistogram.New(1_000, 60_000_000_000, 3),
	}
	c.reset()
	return c
}

func (c *audience) line(from *client, text []byte) {
	user, entered := from.owner.user, bytes.HasPrefix(text, enteredPrefix)
	switch {
	case entered || bytes.HasPrefix(text, roomPushPrefix):
		end := text[max(0, len(text)-64):] // names come before
		_, count, _ := bytes.Cut(end, countField)
		c.count[user], c.mode = int(number(count)), cmp.Or(stringField(end, "mode"), c.mode)
		if !entered {
			c.changes[user]++
		} else if c.asked[user] != 0 {
			_ = c.entries.RecordValue(max(c.f.e.now()-c.asked[user], 1_000))
		}
	case user < c.size:
		c.talkers.line(from, text)
	default:
		line(from, text)
	}
}

// toggle has a member enter the room, or leave it.
func (c *audience) toggle(m *member) {
	if c.asked[m.user] == 0 {
		c.asked[m.user], c.there = c.f.e.now(), c.there+1
		c.f.e.send(&m.client, enterFrame)
		return
	}
	c.asked[m.user], c.there = 0, c.there-1
	c.f.e.send(&m.client, leaveFrame)
}

// agree waits until all who stay know how many are there.
func (c *audience) agree() error {
	knows := 0
	all := func() bool {
		for knows = 0; knows < c.size && c.count[knows] == c.there; knows++ {
		}
		return knows == c.size || c.f.err() != nil
	}
	if !c.f.e.until(time.Minute, all) {
		return fmt.Errorf("the room has %d occupants, but u%d received a count of %d", c.there, knows, c.count[knows])
	}
	return c.f.err()
}

// run has one after the other say something for a time, and calls churn in between. All must hear all.
func (c *audience) run(d time.Duration, say func(*member), churn func(), progress func(float64)) error {
	c.reset()
	begin, said := time.Now(), 0
	for due := time.Duration(0); due < d && c.f.err() == nil; due += churnEvery {
		for wait := due - time.Since(begin); wait > 0; wait = due - time.Since(begin) {
			c.f.e.pollFor(wait)
		}
		churn()
		if due%speakEvery == 0 {
			say(c.f.members[said*617%c.size])
			said++
			progress(due.Seconds())
		}
	}
	return c.settle()
}

// crowd measures a room of many occupants over two edges. Sockets of both sides do not fit into one process, so the
// floor runs before and after.
func (r *runner) crowd() error {
	if r.opt.URL != "" {
		return errors.New("crowd starts its own servers and does not accept --url")
	}
	n, d := r.conns(10_000), r.duration(20*time.Second)
	res := newResult("crowd", fmt.Sprintf("%s occupants, %d edges", figure(float64(n)), crowdEdges))
	floor := hdrhistogram.New(1_000, 60_000_000_000, 3)
	err := r.crowdFloor(n, d/2, floor)
	if err == nil {
		err = r.crowdRoom(n, d, res)
	}
	if err == nil {
		err = r.crowdFloor(n, d/2, floor)
	}
	if err == nil {
		res.putLatency("floor", floor)
		res.set("p99_times_floor", res.Values["message_p99_ms"]/res.Values["floor_p99_ms"])
		res.atMost("crowd", "frames_per_occupant_and_tick", 1, 1)
		res.atMost("crowd", "p99_times_floor", 2, 4)
	}
	return r.done(res, err)
}

func (r *Result) putLatency(name string, ns *hdrhistogram.Histogram) {
	r.set(name+"_p50_ms", float64(ns.ValueAtQuantile(50))/1e6)
	r.set(name+"_p99_ms", float64(ns.ValueAtQuantile(99))/1e6)
}

// crowdFloor adds how long a message to n sockets takes in a program that only writes.
func (r *runner) crowdFloor(n int, d time.Duration, latency *hdrhistogram.Histogram) error {
	t, err := r.floorChild(FloorRaw, n, n)
	if err != nil {
		return err
	}
	f, err := newFleet(t, r.opt)
	if err != nil {
		return errors.Join(err, t.stop())
	}
	c := newAudience(f, n, n)
	defer func() { _ = c.close() }()
	if err := f.addFloor(n); err != nil {
		return err
	}
	for _, m := range f.members {
		m.line = c.line
	}
	if err := f.connect(f.members, 128, time.Minute, nil); err != nil {
		return err
	}
	say := func(m *member) { // it relays the very frame
		c.said++
		const push = `{"push":{"messages":[{"room":"bench:0","offset":%d,"at":%d,"from":"u%d","body":"%s"}]}}`
		text := fmt.Sprintf("%d.%s", f.e.now(), filler)[:sendBody-2]
		f.e.send(&m.client, textFrame(push, c.said, time.Now().UnixMilli(), m.user, text))
	}
	err = c.run(d, say, func() {}, func(s float64) { r.bar.Show("crowd: baseline", s, d.Seconds()) })
	latency.Merge(c.latency)
	return err
}

// crowdRoom measures Muster: all are members, follow their conversations, and are in the room.
func (r *runner) crowdRoom(n int, d time.Duration, res *Result) error {
	p, err := r.startProcesses(1, crowdEdges)
	if err != nil {
		return err
	}
	defer p.stop()
	f, err := newFleet(p.target(), r.opt)
	if err != nil {
		return err
	}
	defer f.e.close()
	c := newAudience(f, n, n+restless)
	if err := c.gather(func(done int) { r.bar.Show("crowd: entering", float64(done), float64(n)) }); err != nil {
		return err
	}
	clear(c.changes)
	c.entries.Reset()
	random, tick := rand.New(rand.NewPCG(1, 1)), tickOf[c.mode]
	churn := func() {
		c.toggle(f.members[n+random.IntN(restless)])
		tick = min(tick, tickOf[c.mode])
	}
	cost, err := r.measured(f, func() error {
		err := c.run(d, c.say, churn, func(s float64) { r.bar.Show("crowd: muster", s, d.Seconds()) })
		return errors.Join(err, c.agree())
	})
	if err != nil {
		return err
	}
	res.Notes["mode"] = c.mode
	res.putLatency("message", c.latency)
	res.putLatency("enter", c.entries)
	cost.put(res)
	return c.countFrames(int(cost.wall/tick)+1, res)
}

// gather makes the room, and lets those who stay and half of the others enter.
func (c *audience) gather(progress func(done int)) error {
	f, sessions := c.f, len(c.count)
	if err := f.t.post("/v1/rooms", `{"room":"bench:0","settings":{"max_members":100000}}`); err != nil {
		return err
	}
	var users []string
	for i := range sessions {
		m, err := f.add(i, "d1")
		if err != nil {
			return err
		}
		m.follows, m.line = true, c.line
		if i < c.size+restless/2 {
			m.after = func() { c.toggle(m) }
		}
		if users = append(users, strconv.Quote(userName(i))); len(users) < 500 && i < sessions-1 {
			continue
		}
		if err := f.t.post("/v1/rooms/bench:0/members", `{"users":[`+strings.Join(users, ",")+`]}`); err != nil {
			return err
		}
		users = nil
	}
	f.reply = func(m *member) {
		if m.user < c.size {
			c.answered(m)
		}
	}
	if err := f.connect(f.members, 128, 2*time.Minute, progress); err != nil {
		return err
	}
	return c.agree()
}

// countFrames fails if somebody was told more often than the room has ticked.
func (c *audience) countFrames(ticks int, res *Result) error {
	frames := 0
	for user, n := range c.changes[:c.size] {
		frames += n
		if n > ticks {
			return fmt.Errorf("u%d received %d occupant updates in %d ticks", user, n, ticks)
		}
	}
	res.set("ticks", float64(ticks))
	res.set("presence_frames", float64(frames))
	res.set("frames_per_occupant_and_tick", float64(frames)/float64(c.size*ticks))
	return nil
}
