//go:build linux

package bench

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// alone runs a part of `bench room` on a server of its own, with so many users who are not connected yet.
func (r *runner) alone(name string, users int, run func(*fleet, *Result) error, flags ...string) error {
	t, err := r.server(flags...)
	if err != nil {
		return err
	}
	defer t.stop()
	f, err := newFleet(t, r.opt)
	if err != nil {
		return err
	}
	defer f.e.close()
	for i := range users {
		if _, err := f.add(i, "d1"); err != nil {
			return err
		}
	}
	res := newResult("room", name)
	return r.done(res, run(f, res))
}

// roomConnects measures what 50 conversations add to a connect, by turns. Each room has ten members and a message.
func (r *runner) roomConnects() error {
	const users, each, size = 1000, 50, 10
	return r.alone("a connect that follows 50 conversations", users, func(f *fleet, res *Result) error {
		for room := range users * each / size {
			r.bar.Show("making rooms", float64(room), users*each/size)
			if err := errors.Join(
				f.t.makeRoom(room, size, func(i int) int { return (room + i*97) % users }),
				f.t.post(fmt.Sprintf("/v1/rooms/bench:%d/messages", room), `{"body":1,"preview":"see you at noon"}`),
			); err != nil {
				return err
			}
		}
		f.e.until(12*time.Second, func() bool { return false }) // until no room has an activation
		cpu := map[int]time.Duration{}
		for _, conversations := range []int{0, each, each, 0, 0, each, each, 0} {
			c, err := r.connectAll(f, conversations)
			if cpu[conversations] += c.cpu / (4 * users); err != nil {
				return err
			}
		}
		res.set("plain_cpu_µs", float64(cpu[0].Microseconds()))
		res.set("more_cpu_µs", float64((cpu[each] - cpu[0]).Microseconds()))
		res.atMost("50 conversations", "more_cpu_µs", 200, 2000)
		return nil
	})
}

// connectAll connects everybody, who must be told of so many conversations, and has them leave again.
func (r *runner) connectAll(f *fleet, conversations int) (cost, error) {
	for _, m := range f.members {
		m.follows, m.session = conversations > 0, ""
		m.line = func(c *client, text []byte) {
			if n := bytes.Count(text, []byte(`"unread":1`)); n != conversations && bytes.Contains(text, connectKey) {
				f.fail(fmt.Errorf("u%d was told of %d conversations", m.user, n))
			}
			line(c, text)
		}
	}
	c, err := r.measured(f, func() error { return f.connect(f.members, 128, time.Minute, nil) })
	err = errors.Join(err, f.bye(f.members, time.Minute))
	f.e.until(time.Second, func() bool { return false }) // what leaving costs is not for the next turn
	return c, err
}

// roomPages reads pages of a room that is many times larger than the server's cache, and of a small one.
func (r *runner) roomPages() error {
	const writers, pages = 200, 1000
	messages := 1000 * r.conns(1000)
	return r.alone(fmt.Sprintf("pages of a room with %d messages", messages), writers,
		func(f *fleet, res *Result) error {
			if err := f.connect(f.members, 128, time.Minute, nil); err != nil {
				return err
			}
			for room, n := range []int{messages, 100} {
				if err := r.fill(f, room, n); err != nil {
					return err
				}
			}
			f.e.until(12*time.Second, func() bool { return false }) // until compactions are over
			random := rand.New(rand.NewPCG(1, 1))
			for _, kind := range []struct {
				name     string
				room, of int // of: how far back pages lie
			}{{"latest_of_100", 1, 1}, {"latest", 0, 1}, {"cold", 0, messages}} {
				took := hdrhistogram.New(1_000, 60_000_000_000, 3)
				for range pages {
					begin, path := time.Now(), fmt.Sprintf("/v1/rooms/bench:%d/messages?before=%d", kind.room,
						random.IntN(kind.of))
					if err := drain(f.t.get(path)); err != nil {
						return err
					}
					_ = took.RecordValue(int64(time.Since(begin)))
				}
				res.set(kind.name+"_p50_ms", float64(took.ValueAtQuantile(50))/1e6)
				res.set(kind.name+"_p99_ms", float64(took.ValueAtQuantile(99))/1e6)
			}
			res.atMost("cold page", "cold_p99_ms", 5, 20)
			return nil
		}, "--cache", "8MiB")
}

// fill makes a room, into which all write until it has so many messages.
func (r *runner) fill(f *fleet, room, messages int) error {
	if err := f.t.makeRoom(room, len(f.members), func(i int) int { return i }); err != nil {
		return err
	}
	sent, stored := 0, 0
	for _, m := range f.members {
		say := func() {
			if sent < messages {
				sent++
				const send = `{"id":9,"send":{"room":"bench:%d","client_id":"%s","body":"%s"}}`
				f.e.send(&m.client, textFrame(send, room, clientID(), filler[:sendBody-2]))
			}
		}
		m.line = func(c *client, text []byte) {
			switch {
			case bytes.Contains(text, retryKey):
				sent--
			case bytes.Contains(text, offsetField):
				stored++
			default:
				line(c, text)
				return
			}
			say()
		}
		say()
	}
	done := func() bool {
		r.bar.Show("writing", float64(stored), float64(messages))
		return stored == messages || f.err() != nil
	}
	if !f.e.until(20*time.Minute, done) {
		return fmt.Errorf("%d of %d messages were stored", stored, messages)
	}
	return f.err()
}
