package conn

import (
	"sync"
	"time"

	"muster/clients/wire"
)

const (
	tick       = 250  // ms
	wheelSlots = 1024 // 256 s; a socket with a later deadline is visited on the way and scheduled again
)

// wheel is a timer wheel that visits each socket at its next deadline. A deadline that moves later is not moved in the
// wheel: the visit comes early, finds nothing due and schedules the next one.
type wheel struct {
	mu    sync.Mutex
	slots [wheelSlots][]uint32
	now   int64 // the last tick that was handled
}

// schedule makes sure that s is visited no later than one tick after at, in clock ms.
func (w *wheel) schedule(s *Socket, at int64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	t := min(max((at+tick-1)/tick, w.now+1), w.now+wheelSlots-1)
	if s.slot != 0 && s.slot <= uint32(t) {
		return
	}
	s.slot = uint32(t)
	w.slots[t%wheelSlots] = append(w.slots[t%wheelSlots], s.Index)
}

// advance empties the next slot and returns its sockets in the given buffer. more is false if the wheel has caught up.
func (w *wheel) advance(now int64, sockets *Table, buf []*Socket) (due []*Socket, more bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	due = buf[:0]
	if w.now >= now/tick {
		return due, false
	}
	w.now++
	slot := &w.slots[w.now%wheelSlots]
	for _, i := range *slot {
		// The slot still lists sockets that have closed or were rescheduled for an earlier tick.
		if s := sockets.At(i); s != nil && s.slot == uint32(w.now) {
			s.slot = 0
			due = append(due, s)
		}
	}
	*slot = nil
	return due, true
}

// runWheel turns the wheel until the server stops.
func (srv *Server) runWheel() {
	ticker := time.NewTicker(tick * time.Millisecond)
	defer ticker.Stop()
	var due []*Socket
	for second := int64(0); ; {
		select {
		case <-srv.done:
			return
		case <-ticker.C:
		}
		now := srv.Now()
		srv.checkPause(now)
		for more := true; more; {
			due, more = srv.wheel.advance(now, &srv.Sockets, due)
			for _, s := range due {
				if next := s.runTimers(now); next > 0 {
					srv.wheel.schedule(s, next)
				}
			}
		}
		clear(due)
		if now/1000 != second {
			second = now / 1000
			srv.syncClock()
			srv.hubs.EverySecond()
		}
	}
}

// SetExpiry sets when the socket's token expires, in clock ms; 0 means never. Call CheckTimers if that is earlier than
// before.
func (s *Socket) SetExpiry(at int64) { s.expires.Store(at) }

// CheckTimers makes the wheel look at the socket's deadlines in its next tick.
func (s *Socket) CheckTimers() { s.server.wheel.schedule(s, s.server.Now()) }

func (s *Socket) connectDeadline() int64 {
	return s.created + s.server.cfg.ConnectTimeout.Milliseconds()
}

// runTimers does what is due for a socket and returns when to visit it again, or 0 for never.
func (s *Socket) runTimers(now int64) int64 {
	phase, expires, deadline, fullAt := s.Phase(), s.expires.Load(), s.deadline.Load(), s.out.fullSince()
	connecting := phase == Fresh && s.speaker == nil // a dialect needs no session
	switch {
	case phase == closed:
		return 0
	case phase == closing && now >= deadline:
		s.shutDown()
		return 0
	case phase == closing:
	case connecting && now >= s.connectDeadline():
		s.Fail(wire.CloseNoConnect)
	case connecting && !s.out.overflowed(): // pongs can overflow its queue
		return s.connectDeadline()
	case expires != 0 && now >= expires:
		s.Fail(wire.CloseTokenExpired)
	case fullAt != 0 && now >= fullAt+slowTimeout, s.out.overflowed():
		s.server.Count.Slow.Add(1)
		s.Fail(wire.CloseSlow)
	case deadline != 0 && now >= deadline:
		s.Close(drained)
	default:
		if next, alive := s.runHeartbeat(now); alive {
			return s.nextVisit(now, next)
		}
		s.Fail(wire.CloseNoPong)
	}
	return s.deadline.Load()
}

// nextVisit returns the earliest deadline of an open socket, given that of its heartbeat.
func (s *Socket) nextVisit(now, next int64) int64 {
	var idle, beat, slow int64
	if s.Phase() == Live {
		idle = s.server.handler.CheckIdle(s, now)
		beat = s.runBeat(now)
	}
	if fullAt := s.out.fullSince(); fullAt != 0 {
		slow = fullAt + slowTimeout
	}
	for _, at := range [...]int64{idle, beat, slow, s.expires.Load(), s.deadline.Load()} {
		if at != 0 {
			next = min(next, at)
		}
	}
	return next
}

// runHeartbeat sends a ping if one is due, and reports whether the peer is alive. A ping may wait behind everything
// that a slow reader has yet to read, in buffers that the server cannot see. So a peer that sends frames of its own
// gets as much time after its last frame as one that answers pings.
func (s *Socket) runHeartbeat(now int64) (next int64, alive bool) {
	interval, timeout := s.server.cfg.PingInterval.Milliseconds(), s.server.cfg.PongTimeout.Milliseconds()
	if s.pinged != 0 {
		due := max(s.pinged, s.lastRead.Load()+interval) + timeout
		switch {
		case s.lastRead.Load() >= s.pinged:
			s.pinged, s.nextPing = 0, s.nextPing+s.pingInterval()
		case now >= due:
			return 0, false
		default:
			return min(due, now+timeout), true
		}
	}
	if s.speaker != nil && now >= s.nextPing { // a dialect's clients ping by themselves, and then need no ping
		s.nextPing = s.lastRead.Load() + s.pingInterval()
	}
	if now < s.nextPing {
		return s.nextPing, true
	}
	s.pinged, s.nextPing = now, now
	ping := textPing
	if s.Is(controlPings) {
		ping = controlPing
	}
	s.out.write(ping, true, now)
	s.server.Count.Pings.Add(1)
	return now + timeout, true
}

// UseControlPings makes the server ping a WebSocket with ping frames instead of messages.
func (s *Socket) UseControlPings() { s.Set(controlPings, true) }

// IsWebSocket is false for a stream of server-sent events.
func (s *Socket) IsWebSocket() bool { return s.ws != nil }

// pingInterval returns 80 to 100 % of the configured interval, with different jitter for each ping of each socket.
func (s *Socket) pingInterval() int64 {
	full := s.server.cfg.PingInterval.Milliseconds()
	return full - int64(scramble(s.ID+uint64(s.nextPing))%uint64(full/5+1))
}

// scramble maps consecutive numbers to evenly spread ones (Fibonacci hashing).
func scramble(n uint64) uint64 { return n * 0x9e3779b97f4a7c15 >> 40 }
