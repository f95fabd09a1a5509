package presence

import (
	"maps"
	"slices"
	"sort"
	"time"

	"muster/clients/wire"
)

// model is the naive user: the same rules on plain maps, everything recomputed. It is
// held against User after each step.
type model struct {
	cfg      *Config
	sessions map[string]*modelSession // by device; "" is the presumed one
	born     int
	claims   map[string]modelClaim
	cover    map[string]modelClaim // nil: visible
	rules    map[Mask]FieldRule
	grants   map[string]HeldGrant
	rel      map[string]*modelRelation
	asks     uint64 // serial of the last request for contact
	taken    map[TransferTaken]Code
	waits    map[string]modelWait
	asker    string // of this step: who wants to be notified
	box      *modelBox
	restored bool // no step since
	erased   bool // by this step
	cut      int64
	tokens   map[string]int64
	serial   int
	active   time.Time
	seen     time.Time // last seen for others
	state    State
	since    time.Time
	online   time.Time // since when, by the marker
	reason   Reason
	why      Cause

	missing      int // sessions that the marker counts and that have not returned
	missingUntil time.Time
	awaited      DeviceHashes // their devices
	deadline     time.Time    // of the failure grace that the marker has stored
}

type modelSession struct {
	a        Attach
	born     int
	phase    string // live, grace, over
	off, end time.Time
	cause    Cause
	minute   time.Time
	input    time.Time
	anew     bool // said to be not resumed

	trialEnd, failureEnd time.Time // after a return within the failure grace
}

type modelClaim struct {
	Claim
	session string
	until   time.Time
	serial  int
}

// result is what the model predicts of a step, besides what others see.
type result struct {
	code    Code
	resumed bool
	closes  []CloseConn

	published *Published
	transfers []TransferOut
	items     []item // of outboxes
}

func newModel(cfg *Config, seen time.Time) *model {
	return &model{
		cfg: cfg, seen: seen, sessions: map[string]*modelSession{}, claims: map[string]modelClaim{},
		rules: map[Mask]FieldRule{}, grants: map[string]HeldGrant{}, tokens: map[string]int64{},
		rel: map[string]*modelRelation{}, taken: map[TransferTaken]Code{}, waits: map[string]modelWait{}, box: newModelBox(),
	}
}

func (m *model) step(owner string, now time.Time, in Input) (r result) {
	now = now.Truncate(time.Millisecond)
	m.why, m.erased = NoCause, false
	before := m.names()
	m.asker = ""
	if m.restored {
		m.restored = false
		if m.missingUntil = m.deadline; m.deadline.IsZero() {
			m.missingUntil = now.Add(m.cfg.GraceNodeLost)
		}
		m.tick(now)
	}
	switch in := in.(type) {
	case Attach:
		r = m.attach(now, in, false)
	case Detach:
		r.code = NotAttached
		if s := m.current(in.Session, in.Conn); s != nil && s.a.Attempt == in.Attempt {
			r.code = OK
			s.a.Away, s.a.Inactive = in.Away, in.Inactive
			m.touch(s, in.ActiveAt, now)
			m.detach(now, s, in.Cause)
		} else if m.knows(in.Session) {
			m.detachMissed(now, in)
		} else if p := m.sessions[""]; p != nil && p.phase == "grace" && in.Cause != NodeLost {
			m.presume(now, now.Add(m.grace(&modelSession{a: Attach{Grace: -1}}, in.Cause)))
		}
	case Active:
		r.code = NotAttached
		if s := m.current(in.Session, in.Conn); s != nil {
			r.code = OK
			s.a.Away = in.Away
			if in.Inactive != nil {
				s.a.Inactive = *in.Inactive
			}
			m.touch(s, in.ActiveAt, in.ActiveAt)
		}
	case EdgeLost:
		for _, s := range m.ordered() {
			if s.phase == "live" && s.a.Conn.Holder() == in.Edge {
				m.detach(now, s, NodeLost)
			}
		}
	case Storm:
		for _, s := range m.sessions {
			end := s.off.Add(m.cfg.GraceNodeLost)
			if s.phase == "grace" && (s.cause == Gone || s.cause == Silence) && s.end.Before(end) {
				s.cause, s.end = NodeLost, end
			}
		}
	case AwaitClients:
		for _, s := range m.sessions {
			if s.phase == "grace" && (s.cause == NodeLost || s.cause == Drain) && s.end.Before(in.Until) {
				s.end = in.Until
			}
		}
	case Presume:
		if !m.deadline.IsZero() && m.deadline.Before(in.Until) {
			in.Until = m.deadline
		}
		m.presume(now, in.Until)
	case EdgeSessions:
		r = m.announced(now, in)
	case Kick:
		r = m.kick(in)
	case Tick, Wake:
		m.tick(now)
	default:
		r = m.act(now, in)
	}
	if !now.Before(m.missingUntil) || m.erased || m.why == Kicked || m.why == Revoked || m.why == NodeLost {
		m.missing, m.awaited, m.deadline = 0, "", time.Time{}
	}
	if lives, graces := m.counts(); m.missing > 0 && m.why != NoCause && lives+graces == 0 {
		m.presume(now, m.missingUntil)
	}
	for offset, e := range m.box.entries {
		if x := m.rel[e.Sender]; x != nil && x.blocked {
			m.box.remove(offset, GapPurged)
		}
	}
	m.stopReading()
	r.items = append(r.items, m.box.pump(now)...)
	m.publish(now)
	r.transfers = append(r.transfers, m.tell(owner)...)
	after := m.names()
	if m.asker != "" {
		before[m.asker] = !after[m.asker]
	}
	for _, id := range sortedKeys(after) {
		if !before[id] {
			r.transfers = append(r.transfers, TransferOut{id, Handshake{Stanza: StanzaNamed}})
		}
	}
	for _, id := range sortedKeys(before) {
		if before[id] && !after[id] {
			r.transfers = append(r.transfers, TransferOut{id, Handshake{Stanza: StanzaUnnamed}})
		}
	}
	return r
}

func (m *model) ordered() []*modelSession {
	all := slices.Collect(maps.Values(m.sessions))
	sort.Slice(all, func(i, j int) bool { return all[i].born < all[j].born })
	return all
}

func (m *model) current(id string, c Conn) *modelSession {
	for _, s := range m.sessions {
		if s.a.Session == id && id != "" && s.phase == "live" && s.a.Conn == c {
			return s
		}
	}
	return nil
}

func (m *model) touch(s *modelSession, at, now time.Time) {
	if at.IsZero() {
		return
	}
	if at.After(now) {
		at = now
	}
	if at.After(m.active) {
		m.active = at
	}
	if t := at.Truncate(time.Minute); t.After(s.minute) {
		s.minute = t
	}
	if t := at.Truncate(100 * time.Millisecond); t.After(s.input) {
		s.input = t
	}
}

func (m *model) revoked(a Attach) bool {
	return a.IssuedAt < m.cut || a.JTI != "" && m.tokens[a.JTI] != 0
}

func (m *model) attach(now time.Time, a Attach, announced bool) (r result) {
	old := m.sessions[a.Device]
	switch {
	case m.revoked(a):
		return result{code: RevokedToken}
	case old != nil && old.a.Session == a.Session && a.Attempt < old.a.Attempt:
		return result{code: StaleAttempt}
	}
	for d, s := range m.sessions {
		if s.a.Session == a.Session && d != a.Device {
			return result{code: BadRequest}
		}
	}
	if old != nil && old.phase == "live" && old.a.Session != a.Session && a.Attempt >= 1e12 && a.Attempt < old.a.Attempt && old.a.Attempt-a.Attempt < 60_000 {
		return result{code: Busy}
	}
	if announced && old != nil && old.phase == "live" && old.a.Conn != a.Conn && a.Attempt <= old.a.Attempt {
		return result{code: StaleAttempt}
	}
	s := &modelSession{a: a, phase: "live", trialEnd: now.Truncate(time.Second).Add(5 * time.Second)}
	switch {
	case old != nil:
		s.born = old.born
		if old.phase == "grace" && old.cause == NodeLost {
			s.failureEnd = old.end
		}
		if old.phase == "live" && old.a.Conn != a.Conn {
			r.closes = append(r.closes, CloseConn{old.a.Conn, CloseReplaced, "replaced"})
		}
		if old.a.Session == a.Session {
			s.minute = old.minute
			s.input = old.input
			r.resumed = old.phase != "over" && !(old.a.Conn == a.Conn && old.anew)
		} else {
			m.endClaims(old.a.Session)
		}
	default:
		if r = m.limit(); r.code != OK {
			return r
		}
		m.born++
		s.born = m.born
		m.deadline = time.Time{}
		rest, awaited := m.awaited.without(a.Device)
		if awaited || m.awaited == "" {
			m.missing, m.awaited = max(m.missing-1, 0), rest
		}
		if m.sessions[""] != nil && (a.Resume || awaited) {
			s.failureEnd = m.sessions[""].end
			delete(m.sessions, "") // it goes on for others, but its claims are not known
		}
	}
	if a.ActiveAt.IsZero() {
		s.a.Away, a.ActiveAt = m.known(now, old, a)
	}
	m.touch(s, a.ActiveAt, now)
	s.anew = !r.resumed
	m.sessions[a.Device] = s
	if a.Outbox != nil {
		r.items = append(r.items, m.box.attach(now, a)...)
	}
	return r
}

// known is the last input of a device whose client does not name it.
func (m *model) known(now time.Time, old *modelSession, a Attach) (away bool, at time.Time) {
	switch {
	case old != nil:
		if at = old.minute; m.active.Truncate(time.Minute).Equal(at) {
			at = m.active
		}
		away = old.a.Away
	case (a.Resume || a.Away) && !m.active.IsZero():
		at = m.active
	default:
		return a.Away, now
	}
	return away || a.Away || a.Idle > 0 && !now.Before(at.Add(a.Idle)), at
}

// used allows for the input that a client in the foreground has not reported yet.
func (s *modelSession) used() time.Time {
	if s.a.Away || s.a.Inactive {
		return s.input
	}
	return s.input.Add(30 * time.Second)
}

// limit makes room for one more device.
func (m *model) limit() (r result) {
	lives := 0
	for _, s := range m.sessions {
		if s.phase == "live" {
			lives++
		}
	}
	if m.cfg.RejectDevices && lives >= m.cfg.Devices {
		return result{code: DeviceLimit}
	}
	for _, phase := range []string{"over", "grace", "live"} {
		candidates := m.ordered()
		if phase == "live" {
			slices.SortStableFunc(candidates, func(a, b *modelSession) int { return a.used().Compare(b.used()) })
		}
		for _, s := range candidates {
			if len(m.sessions) < m.cfg.Devices || s.phase != phase || s.a.Device == "" {
				continue
			}
			if phase == "live" {
				r.closes = append(r.closes, CloseConn{s.a.Conn, CloseDeviceLimit, "device limit"})
			}
			m.end(s, Kicked)
		}
	}
	return r
}

func (m *model) end(s *modelSession, why Cause) {
	if s.phase != "over" {
		m.why = why
	}
	delete(m.sessions, s.a.Device)
	m.endClaims(s.a.Session)
}

func (m *model) endClaims(session string) {
	for id, c := range m.claims {
		if c.session == session && session != "" {
			delete(m.claims, id)
		}
	}
}

func (m *model) kick(in Kick) (r result) {
	r.code = NotFound
	for _, s := range m.ordered() {
		if (in.Device == "" || wire.OfDevice(s.a.Device, in.Device)) && (in.Session == "" || in.Session == s.a.Session) {
			r.code = OK
			if s.phase == "live" {
				r.closes = append(r.closes, CloseConn{s.a.Conn, CloseRevoked, "kicked"})
			}
			m.end(s, Kicked)
		}
	}
	return r
}

func (m *model) tick(now time.Time) {
	all := m.ordered()
	sort.SliceStable(all, func(i, j int) bool { return all[i].end.Before(all[j].end) })
	for _, s := range all {
		if s.phase == "grace" && !s.end.After(now) {
			m.over(s)
		}
	}
	for d, s := range m.sessions {
		until := s.off.Add(m.cfg.Resumable)
		if s.end.After(until) {
			until = s.end
		}
		if s.phase == "over" && (d == "" || !until.After(now)) {
			delete(m.sessions, d)
		}
	}
	for _, claims := range []map[string]modelClaim{m.claims, m.cover} {
		maps.DeleteFunc(claims, func(_ string, c modelClaim) bool { return !c.until.IsZero() && !c.until.After(now) })
	}
	maps.DeleteFunc(m.grants, func(_ string, g HeldGrant) bool { return !g.Until.After(now) })
	m.ends(now)
	maps.DeleteFunc(m.tokens, func(_ string, until int64) bool { return !time.Unix(until, 0).Add(2 * Leeway).After(now) })
}
