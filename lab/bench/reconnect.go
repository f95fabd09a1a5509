//go:build linux

package bench

import (
	"bytes"
	"errors"
	"fmt"
	"time"
)

// changedRooms is the number of rooms that get a message while everybody is offline: two for each user, on average.
const changedRooms = 2 * conversationUsers / conversationSize

// reconnector is a server with users who lose their connections and resume their sessions.
type reconnector struct {
	*fleet
	posted int // messages, beyond the first of each room
	unread int // the sum of the counts that the users have received
}

// compareReconnects measures a reconnect with 50 conversations, of which 2 have changed, on both builds.
func (r *runner) compareReconnects(release string) error {
	defer func() { r.place.program = "" }()
	var sides [2]*reconnector
	for side, program := range [2]string{"", release} {
		r.place.program = program
		t, err := r.server()
		if err != nil {
			return err
		}
		defer t.stop()
		f, err := newFleet(t, r.opt)
		if err != nil {
			return err
		}
		defer f.e.close()
		sides[side] = &reconnector{fleet: f}
	}
	if err := r.createConversations(sides[0].fleet, sides[1].fleet); err != nil {
		return err
	}
	if err := errors.Join(sides[0].connectAll(), sides[1].connectAll()); err != nil {
		return err
	}
	c, err := r.compare(builds, func(side int) (cost, float64, error) {
		sides[1-side].e.poll(0) // its pings
		c, err := sides[side].reconnectAll(r)
		return c, conversationUsers, err
	})
	return r.reportBuilds("a reconnect with 50 conversations, of which 2 changed", "reconnect", c, err)
}

func (c *reconnector) connectAll() error {
	for user := range conversationUsers {
		m, err := c.add(user, "d1")
		if err != nil {
			return err
		}
		m.follows, m.line = true, c.countUnread
	}
	return c.connect(c.members, 128, time.Minute, nil)
}

func (c *reconnector) countUnread(from *client, text []byte) {
	for rest, found := text, true; found; {
		_, rest, found = bytes.Cut(rest, []byte(`"unread":`))
		c.unread += int(number(rest))
	}
	line(from, text)
}

// reconnectAll returns the cost of losing all connections and of resuming them, but not of the messages in between.
func (c *reconnector) reconnectAll(r *runner) (cost, error) {
	total, _ := r.measured(c.fleet, func() error {
		c.cut(c.members)
		c.e.idle(300 * time.Millisecond)
		return nil
	})
	err := r.newHall(c.t).each("sending", changedRooms, func(i int) error {
		return c.t.postMessage((c.posted + i) * 23 % conversationRooms)
	})
	if err != nil {
		return total, err
	}
	c.posted, c.unread = c.posted+changedRooms, 0
	resumed, err := r.measured(c.fleet, func() error { return c.connect(c.members, 128, time.Minute, nil) })
	if want := (conversationRooms + c.posted) * conversationSize; err == nil && c.unread != want {
		err = fmt.Errorf("the users have %d unread messages, but should have %d", c.unread, want)
	}
	total.add(resumed)
	return total, err
}
