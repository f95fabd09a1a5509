//go:build linux

package bench

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// talkers are people who follow rooms that last, each one room. Centrifugo keeps as much: a channel with history for
// each.
type talkers struct {
	f         *fleet
	size      int
	heard     []uint64 // per member: the last offset that it was told
	waiting   []bool   // per member: what it said is not answered
	running   bool
	said      uint64
	delivered uint64
	latency   *hdrhistogram.Histogram // ns, from before it is said until somebody hears it
}

// newTalkers has rooms with as many members each, and connects them all.
func (r *runner) newTalkers(p pair, server, rooms, size int) (*talkers, error) {
	t, err := p.start(server)
	if err != nil {
		return nil, err
	}
	f, err := newFleet(t, r.opt)
	if err != nil {
		return nil, errors.Join(err, t.stop())
	}
	n := rooms * size
	c := &talkers{f: f, size: size, heard: make([]uint64, n), waiting: make([]bool, n)}
	c.reset()
	for room := range rooms {
		if err := c.make(room); err != nil {
			return nil, errors.Join(err, c.close())
		}
	}
	f.reply = c.answered
	for i := range n {
		m, err := f.add(i, "d1")
		if err != nil {
			return nil, errors.Join(err, c.close())
		}
		m.follows, m.line = true, c.line
		if t.peer {
			m.opened = func(*client) { m.subscribeOnPeer(m.user / size) }
		}
	}
	if err := f.connect(f.members, 128, time.Minute, nil); err != nil {
		return nil, errors.Join(err, c.close())
	}
	return c, nil
}

func (c *talkers) close() error {
	c.f.e.close()
	return c.f.t.stop()
}

func (c *talkers) reset() {
	c.said, c.delivered = 0, 0
	c.latency = hdrhistogram.New(1_000, 60_000_000_000, 3)
}

// make makes a room with its members. Centrifugo needs none.
func (c *talkers) make(room int) error {
	if c.f.t.peer {
		return nil
	}
	return c.f.t.makeRoom(room, c.size, func(i int) int { return room*c.size + i })
}

func (t *target) makeRoom(room, size int, member func(i int) (user int)) error {
	members := make([]string, size)
	for i := range members {
		members[i] = strconv.Quote(userName(member(i)))
	}
	return t.post("/v1/rooms", fmt.Sprintf(`{"room":"bench:%d","members":[%s]}`, room, strings.Join(members, ",")))
}

// post sends a request as the backend, and repeats it while the server is busy.
func (t *target) post(path, body string) error {
	for deadline := time.Now().Add(lobbyPatience); ; <-time.After(100 * time.Millisecond) {
		if err := drain(t.ask(http.MethodPost, path, body)); !errors.Is(err, errBusy) || time.Now().After(deadline) {
			return err
		}
	}
}

func drain(answer io.ReadCloser, err error) error {
	if err != nil {
		return err
	}
	_, err = io.Copy(io.Discard, answer)
	return errors.Join(err, answer.Close())
}

// subscribeOnPeer connects to Centrifugo and subscribes to a room in one frame.
func (m *member) subscribeOnPeer(room int) {
	m.due = 2
	m.f.e.send(&m.client,
		textFrame("{\"id\":1,\"connect\":{\"token\":\"%s\"}}\n{\"id\":2,\"subscribe\":{\"channel\":\"room:%d\"}}",
			m.f.token[m.user], room))
}

// say has a member say something of 100 bytes that begins with the time.
func (c *talkers) say(m *member) {
	c.waiting[m.user] = true
	text := fmt.Sprintf("%d.%s", c.f.e.now(), filler)[:sendBody-2]
	if c.f.t.peer {
		c.f.e.send(&m.client, textFrame(`{"id":9,"publish":{"channel":"room:%d","data":"%s"}}`, m.user/c.size, text))
		return
	}
	c.f.e.send(&m.client,
		textFrame(`{"id":9,"send":{"room":"bench:%d","client_id":"%s","body":"%s"}}`, m.user/c.size, clientID(), text))
}

func (c *talkers) answered(m *member) {
	c.waiting[m.user] = false
	c.said++
	if c.running {
		c.say(m)
	}
}

var (
	messagesPrefix = []byte(`{"push":{"messages":[`)
	roomPrefix     = []byte(`{"push":{"channel":"room:`)
	offsetField    = []byte(`"offset":`)
	bodyField      = []byte(`"body":"`)
	dataField      = []byte(`"data":"`)
)

func (c *talkers) line(from *client, text []byte) {
	body := bodyField
	switch {
	case bytes.HasPrefix(text, messagesPrefix):
	case bytes.HasPrefix(text, roomPrefix):
		body = dataField
	case c.f.t.peer:
		peerLine(from, text)
		return
	default:
		line(from, text)
		return
	}
	m := from.owner
	for {
		_, offset, more := bytes.Cut(text, offsetField)
		if !more {
			return
		}
		_, said, _ := bytes.Cut(text, body)
		c.hear(m, number(offset), int64(number(said)))
		text = said
		if c.f.t.peer { // whose pushes hold one each
			return
		}
	}
}

// hear takes what was said at a time.
func (c *talkers) hear(m *member, offset uint64, at int64) {
	if last := c.heard[m.user]; last != 0 && offset != last+1 {
		c.f.fail(fmt.Errorf("u%d received message %d after message %d", m.user, offset, last))
	}
	c.heard[m.user] = offset
	_ = c.latency.RecordValue(max(c.f.e.now()-at, 1_000))
	c.delivered++
}

// saturate has every n-th member say one thing after the other.
func (c *talkers) saturate(n int, d time.Duration, progress func(float64)) error {
	c.reset()
	c.running = true
	for i := 0; i < len(c.f.members); i += n {
		c.say(c.f.members[i])
	}
	begin := time.Now()
	for time.Since(begin) < d {
		c.f.e.poll(5 * time.Millisecond)
		if err := c.f.err(); err != nil {
			return err
		}
		progress(time.Since(begin).Seconds())
	}
	c.running = false
	return c.settle()
}

// paced has one member after the other say something, so many a second.
func (c *talkers) paced(perSecond int, d time.Duration, progress func(float64)) error {
	c.reset()
	begin := time.Now()
	for i := 0; ; i++ {
		due := time.Duration(i) * time.Second / time.Duration(perSecond)
		if due >= d {
			return c.settle()
		}
		for wait := due - time.Since(begin); wait > 0; wait = due - time.Since(begin) {
			c.f.e.pollFor(wait)
		}
		c.say(c.f.members[i*617%len(c.f.members)])
		progress(due.Seconds())
	}
}

// settle waits until everybody has heard all that was said.
func (c *talkers) settle() error {
	all := func() bool {
		for _, w := range c.waiting {
			if w {
				return false
			}
		}
		return c.delivered >= c.said*uint64(c.size)
	}
	if !c.f.e.until(10*time.Second, all) {
		return fmt.Errorf("only %d of %d deliveries arrived", c.delivered, c.said*uint64(c.size))
	}
	return c.f.err()
}

// room measures rooms that last.
func (r *runner) room() error {
	talk := func(i int) func() error { return func() error { return r.talk(talks[i]) } }
	return r.runParts(part{"large", talk(0)}, part{"paced", talk(1)}, part{"small", talk(2)},
		part{"tls", func() error { return r.withTLS(talk(3)) }},
		part{"connect", r.roomConnects}, part{"pages", r.roomPages},
		part{"cursors", r.cursors}, part{"visitors", r.visitors})
}

// talk is one comparison with channels of Centrifugo that have history. Muster stores everything before it is told.
type talk struct {
	name        string
	rooms, size int
	every       int // of the members one writes all the time; 0: paced
	unit        string
	goal        func(*Result)
}

var talks = []talk{
	{"one room of 1,000, 100-byte messages at full speed", 1, 1000, 250, "deliveries",
		func(res *Result) { res.atLeast("one room", "muster_times_centrifugo", 1.15, 0.9) }},
	{"one room of 1,000, 20 messages per second", 1, 1000, 0, "deliveries",
		func(res *Result) { res.atMost("paced", "muster_p99_ms", 15, 50) }},
	{"100 rooms of 10, at full speed", 100, 10, 10, "messages",
		func(res *Result) { res.atLeast("rooms of 10", "muster_messages_per_core_s", 5000, 2000) }},
	{"100 rooms of 10 with TLS, at full speed", 100, 10, 10, "messages",
		func(res *Result) { res.atLeast("full speed with TLS", "muster_times_centrifugo", 1.5, 1) }},
}

func (r *runner) talk(part talk) error {
	res, err := r.compareTalk(r.peers(), part)
	if err == nil {
		part.goal(res)
	}
	return r.done(res, err)
}

func (r *runner) compareTalk(p pair, part talk) (*Result, error) {
	d := r.turnLength(10 * time.Second)
	var sides [2]*talkers
	for i := range sides {
		c, err := r.newTalkers(p, i, part.rooms, part.size)
		if err != nil {
			return newResult(p.scenario, part.name), fmt.Errorf("%s: %w", p.names[i], err)
		}
		defer func() { _ = c.close() }()
		c.f.repeatWhenBusy(c.say)
		sides[i] = c
	}
	var latency [2]*hdrhistogram.Histogram
	res, err := r.byTurns(p, part.name, part.unit, func(i int) (cost, float64, error) {
		c := sides[i]
		progress := func(s float64) {
			sides[1-i].f.e.poll(0) // its pings
			r.bar.Show(part.name+": "+p.names[i], s, d.Seconds())
		}
		cost, err := r.measured(c.f, func() error {
			if part.every == 0 {
				return c.paced(20, d, progress)
			}
			return c.saturate(part.every, d, progress)
		})
		latency[i] = c.latency
		if part.unit == "messages" {
			return cost, float64(c.said), err
		}
		return cost, float64(c.delivered), err
	})
	if err == nil {
		for i, name := range p.names {
			res.set(name+"_p50_ms", float64(latency[i].ValueAtQuantile(50))/1e6)
			res.set(name+"_p99_ms", float64(latency[i].ValueAtQuantile(99))/1e6)
		}
	}
	return res, err
}
