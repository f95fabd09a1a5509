//go:build linux

package bench

import (
	"bytes"
	"errors"
	"fmt"
	"time"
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

// Each of conversationUsers is in conversationsEach rooms, which have conversationSize members.
const (
	conversationUsers = 1000
	conversationsEach = 50
	conversationSize  = 10
	conversationRooms = conversationUsers * conversationsEach / conversationSize
)

// createConversations creates the rooms with one message each, and waits until none of them is active any more.
func (r *runner) createConversations(fleets ...*fleet) error {
	for _, f := range fleets {
		if err := r.createRoomsOf(f.t, conversationUsers); err != nil {
			return err
		}
	}
	fleets[0].e.idle(12 * time.Second)
	return nil
}

// createRoomsOf gives each of so many users conversationsEach rooms, with one message each.
func (r *runner) createRoomsOf(t *target, users int) error {
	stride := min(97, users/conversationSize) // keeps the members of a room distinct
	return r.newHall(t).each("creating rooms", users*conversationsEach/conversationSize, func(room int) error {
		member := func(i int) int { return (room + i*stride) % users }
		return errors.Join(t.makeRoom(room, conversationSize, member), t.postMessage(room))
	})
}

func (t *target) postMessage(room int) error {
	return t.post(fmt.Sprintf("/v1/rooms/bench:%d/messages", room), `{"body":1,"preview":"see you at noon"}`)
}

// roomConnects measures what 50 conversations add to a connect, by turns.
func (r *runner) roomConnects() error {
	const users, each = conversationUsers, conversationsEach
	return r.alone("connect with 50 conversations", users, func(f *fleet, res *Result) error {
		if err := r.createConversations(f); err != nil {
			return err
		}
		cpu := map[int]time.Duration{}
		for _, conversations := range []int{0, each, each, 0, 0, each, each, 0} {
			c, err := r.connectAll(f, conversations)
			cpu[conversations] += c.cpu / (4 * users)
			if err != nil {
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
				f.fail(fmt.Errorf("u%d received %d conversations", m.user, n))
			}
			line(c, text)
		}
	}
	c, err := r.measured(f, func() error { return f.connect(f.members, 128, time.Minute, nil) })
	err = errors.Join(err, f.bye(f.members, time.Minute))
	f.e.until(time.Second, func() bool { return false }) // what leaving costs is not for the next turn
	return c, err
}
