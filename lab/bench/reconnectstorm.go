//go:build linux

package bench

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"time"
)

// stormDevices is how many attempts one user can have open. It bounds the sockets at maxSockets.
const stormDevices = maxSockets / overloadClients

// reconnectStorm has users with 50 conversations resume their sessions, one user after the other. An attempt completes
// in the journal when the whole reply to connect has arrived, and then drops its socket.
//
// A user whose attempt is still open uses another device. If all their devices are waiting, the oldest attempt is
// abandoned, as by a client that times out.
type reconnectStorm struct {
	journal
	f     *fleet
	users [][]*stormDevice
}

type stormDevice struct {
	*member
	attempt       int // its number in the journal, or -1 if none is open
	conversations int // received in this attempt
}

func (r *runner) setUpReconnects(f *fleet) (overloadWork, error) {
	users := max(r.conns(overloadClients), 2*conversationSize)
	if err := r.createRoomsOf(f.t, users); err != nil {
		return overloadWork{}, err
	}
	s, err := newReconnectStorm(f, users)
	if err != nil {
		return overloadWork{}, err
	}
	// Each user connects once, so that the measured attempts resume a session.
	for range users {
		s.reconnect(f.e.now())
		if !f.e.until(time.Minute, func() bool { return s.open < 32 }) {
			return overloadWork{}, errors.New("the first connects got no reply")
		}
	}
	f.e.until(time.Minute, func() bool { return s.open == 0 })
	return overloadWork{journal: &s.journal, firstRate: float64(users) / 5, start: s.reconnect}, f.err()
}

func newReconnectStorm(f *fleet, users int) (*reconnectStorm, error) {
	s := &reconnectStorm{f: f, users: make([][]*stormDevice, users)}
	for user := range users {
		for i := range min(stormDevices, max(maxSockets/users, 1)) {
			m, err := f.add(user, fmt.Sprintf("d%d", i+1))
			if err != nil {
				return nil, err
			}
			d := &stormDevice{member: m, attempt: -1}
			m.follows = true
			m.line = func(_ *client, text []byte) { s.handleLine(d, text) }
			m.gone = func(_ *client, err error) { s.handleClose(d, err) }
			s.users[user] = append(s.users[user], d)
		}
	}
	return s, nil
}

// reconnect starts an attempt of the next user.
func (s *reconnectStorm) reconnect(due int64) {
	n := s.begin(due)
	devices := s.users[n%len(s.users)]
	d := slices.MinFunc(devices, func(a, b *stormDevice) int { return a.attempt - b.attempt })
	s.endAttempt(d, "abandoned")
	d.attempt, d.conversations, d.code = n, 0, 0
	if err := s.f.e.dial(&d.client, s.f.t.entry(d.user)); err != nil {
		s.f.fail(err)
		s.endAttempt(d, "dial")
	}
}

// endAttempt records the outcome of a device's open attempt, if it has one. An empty failure means success.
func (s *reconnectStorm) endAttempt(d *stormDevice, failure string) {
	switch {
	case d.attempt < 0:
		return
	case failure == "":
		s.complete(d.attempt, s.f.e.now())
	default:
		s.fail(d.attempt, s.f.e.now(), failure)
	}
	d.attempt = -1
	s.f.e.reset(&d.client)
}

var epochField = []byte(`"epoch":"`)

func (s *reconnectStorm) handleLine(d *stormDevice, text []byte) {
	switch {
	case !bytes.HasPrefix(text, idPrefix):
	case bytes.Contains(text, errorKey):
		s.endAttempt(d, errorName(text))
	default:
		if id := stringField(text, "session_id"); id != "" {
			d.session = id
		}
		d.conversations += bytes.Count(text, epochField)
		if !bytes.Contains(text, doneKey) {
			return
		}
		if d.conversations != conversationsEach {
			s.endAttempt(d, "incomplete")
			return
		}
		s.endAttempt(d, "")
	}
}

func (s *reconnectStorm) handleClose(d *stormDevice, err error) {
	switch {
	case d.attempt < 0:
	case errors.Is(err, errUpgradeRejected):
		s.endAttempt(d, "upgrade_rejected")
	case d.code != 0:
		s.endAttempt(d, fmt.Sprint("close_", d.code))
	default:
		s.endAttempt(d, "connection_lost")
	}
}
