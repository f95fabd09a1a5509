package presence

import (
	"cmp"
	"slices"
	"time"

	"muster/actors/domain"
)

// User is the state machine of one user. Create it with NewUser. It is not safe for concurrent use. With one session
// and default settings, it takes about 350 bytes.
type User struct {
	cfg           *Config
	sessions      []session // oldest first
	optional      *optional // nil for a user with default settings
	view          *View     // the last published view; never nil, and shared with the Shard
	log           []logEntry
	lastInputAt   int64  // the last user input, in Unix ms; 0 for never
	lastSeen      int64  // the last-seen time that others may see, in Unix ms; 0 for never
	lastConnected int64  // when a connection last ended, in Unix ms
	onlineSince   int64  // when the user came online according to the Marker, in Unix ms; 0 if offline
	seen          uint32 // see Seen
	endCause      Cause  // why the last session that ended in this step ended
	logged        uint8  // the number of log entries that this step added
	dropped       bool   // a session has lost its connection in this step, and not through a failure
	dirty         dirty
}

// dirty is what a step must publish even if the view has not changed.
type dirty uint8

const (
	clean       dirty = iota
	dirtyCounts       // sessions or the audience changed, or the user was restored
	dirtySelf         // the user's own view may have changed too
)

// optional holds the state that most users do not have, which keeps User small.
type optional struct {
	claims     []claim     // oldest first
	hiddenView *hiddenView // set while the user is invisible
	rules      []FieldRule
	grants     []HeldGrant
	relations  relations
	graph      *graph
	revoked    AllRevoked
	erasedAt   int64 // see SetErasedAt
	audience   *Audience
	outbox     *outbox
	waiters    []waiter                         // sorted by asker
	records    []Record                         // see loadRecord
	serial     uint64                           // the serial of the last contact request
	ids        recentCache[sentID, Known]       // recent client IDs
	transfers  recentCache[TransferTaken, Code] // recently received transfers
	missing    missing
	restored   bool   // there has been no step since Restore
	erased     bool   // this step has erased the user
	visibility uint64 // the last value published to the edge nodes
}

// NewUser returns a User without sessions. lastSeen is the value of Shard.LastSeen, which is zero if it is unknown.
func NewUser(cfg *Config, lastSeen time.Time) *User {
	u := &User{cfg: cfg, view: &View{}}
	if !lastSeen.IsZero() {
		u.lastSeen = lastSeen.UnixMilli()
		u.view = &View{LastSeen: instant(u.lastSeen)}
	}
	return u
}

// Step applies one input at time now and returns what its caller must do. It never blocks, and equal inputs give equal
// outputs.
//
// The caller must commit out.Records, then send out.Closes, then send out.Reply. If the commit fails, it must discard
// the User and send nothing.
func (u *User) Step(now time.Time, in Input) (out Output) {
	t := now.UnixMilli()
	if _, tick := in.(Tick); !tick {
		u.seen++
	}
	named := u.references()
	if m := u.optional; m != nil && m.restored {
		m.restored = false
		m.missing.until = cmp.Or(m.missing.until, t+u.cfg.GraceNodeLost.Milliseconds())
		u.expireDue(t, &out)
	}
	marked := u.markedFacts()
	u.apply(t, in, &out)
	u.presumeMissing(t)
	u.updateGuest(t, in, &out)
	u.deliverPending(t, &out)
	if o := u.outbox(); o != nil {
		o.recordChanges(&out)
	}
	u.publishView(t, &out)
	u.notifyReferenced(named, in, &out)
	if _, waits := in.(AwaitClients); waits { // the shard postpones all stored deadlines with one write
		marked.deadline = u.FailureDeadline()
	}
	u.refreshMarker(marked, &out)
	u.endCause, u.logged, u.dropped, u.dirty = NoCause, 0, false, clean
	return out
}

func (u *User) apply(now int64, in Input, out *Output) {
	switch in := in.(type) {
	case Attach:
		if out.Reply = u.attach(now, &in, out); in.Outbox != nil && out.Reply.Code == OK {
			u.deliverPending(now, out)
			out.moveDeliveryToReply(in.Conn)
		}
	case Detach:
		if in.SignOut != nil {
			u.signOut(&in, out)
		}
		out.Reply = u.detachConn(now, &in)
	case SignOut:
		u.endTokensBy(&in, out)
	case Active:
		out.Reply = u.applyActive(&in)
	case SetClaim:
		out.Reply = u.setClaim(now, &in, out)
	case SetStatus:
		out.Reply = u.setStatus(now, &in, out)
	case RelayInput:
		u.relayInput(now, &in, out)
	case UpdateStatus:
		out.Reply = u.updateStatus(now, &in, out)
	case EndClaim:
		out.Reply = u.endClaim(&in, out)
	case SetInvisible:
		out.Reply = u.setInvisible(now, &in, out)
	case SetAudience:
		out.Reply = u.setAudience(now, &in, out)
	case SetRelations:
		out.Reply = u.setRelations(&in, out)
	case SetGraph:
		out.Reply = u.setGraph(&in)
	case Kick:
		out.Reply = u.kick(now, &in, out)
	case Revoke:
		out.Reply = u.revoke(now, &in, out)
	case Restrict:
		u.restrict(now, &in, out)
	case ClearStatus:
		u.clearStatus(out)
	case RemoveFromRoom:
	case EdgeLost:
		u.edgeLost(now, in.Edge)
	case Storm:
		u.interruptDropped()
	case AwaitClients:
		u.awaitClients(in)
	case Presume:
		u.presume(now, domain.Earlier(in.Until.UnixMilli(), u.storedDeadline()))
	case EdgeSessions:
		u.replaceSessions(now, &in, out)
	case Handover:
		u.applyHandover(now, &in)
	case Tick, Wake:
		u.expireDue(now, out)
	case Publish:
		out.Reply = u.publishEntry(now, &in, out)
	case AckOutbox:
		out.Reply = u.ackOutbox(now, &in, out)
	case Contact:
		out.Reply = u.applyContact(now, &in, out)
	case SetContact:
		out.Reply = u.setContact(&in, out)
	case Import:
		out.Reply = u.importRows(&in, out)
	case ImportAccount:
		out.Reply = u.importAccount(now, &in, out)
	case SetDevice:
		out.Reply = u.setDevice(now, &in, out)
	case DropToken:
		u.endTokens(out, in.matches)
	case NotifyWhen:
		out.Reply = u.notifyWhen(&in, out)
	case TransferIn:
		out.Reply = u.applyTransfer(now, &in, out)
	case TransferRefused:
		out.Reply = u.undoTransfer(&in, out)
	case Purge:
		out.Reply = u.purge(&in, out)
	case Erase:
		out.Reply = u.erase(now, &in, out)
	case ForgetSender:
		u.forgetSender(&in, out)
	default:
		out.Reply = badRequest("unknown input")
	}
}

// publishView computes the user's view and sets out.Publish if anything has changed. It also adds the Marker, event and
// notifications that follow from the change.
func (u *User) publishView(now int64, out *Output) {
	u.releaseUnused(now)
	if u.hiddenView() != nil {
		u.assumeOnline(now, Bye)
	}
	v := u.publicView(now)
	from := u.view.State
	erased := u.optional != nil && u.optional.erased
	if erased {
		u.optional.erased = false
		v = (View{})
		if from != Offline {
			v.Reason = ReasonKicked
		}
	}
	changed := !v.Equal(u.view)
	u.setLoggedStates(from, v.State)
	was := u.view
	if changed || erased {
		shown := v
		u.view = &shown
	}
	if out.Reply.Self == needSelf {
		out.Reply.Self = u.selfView(now)
	}
	if !changed && u.dirty == clean {
		return
	}
	p := &Shown{View: u.view, Until: u.viewExpiry()}
	if u.optional != nil {
		p.Audience = u.optional.audience
	}
	u.countSessions(p)
	forSockets := p.Live > 0 && (changed || u.dirty == dirtySelf)
	forGraceRooms := p.GraceEdges != nil && u.dirty == dirtySelf && !u.dropped // not for the disconnect itself
	if forSockets || forGraceRooms {
		if p.Self = out.Reply.Self; p.Self == nil {
			p.Self = u.selfView(now)
		}
	}
	u.publishVisibility(p)
	out.Publish = p
	stillOnline := from == Offline && u.onlineSince != 0 // the Marker was still online, so the user did not just arrive
	if (from == Offline) != (v.State == Offline) && !stillOnline {
		u.onlineSince = 0
		if v.State != Offline {
			u.onlineSince = milli(v.Since)
		}
		if !erased {
			out.Records = append(out.Records, u.marker())
		}
	}
	if changed && u.cfg.Events && !stillOnline {
		u.recordEvent(now, was, out)
	}
	if !p.Presumed {
		u.notifyWaiters(out)
	}
}

func (u *User) marker() Marker {
	m := Marker{LastSeen: instant(u.lastSeen), LastConnected: instant(u.lastConnected),
		Since: u.view.Since, Reason: u.view.Reason}
	if u.onlineSince != 0 {
		m.Online, m.LastSeen, m.Since, m.Reason = true, instant(u.lastInputAt), instant(u.onlineSince), NoReason
		m.OtherSessions, m.Devices = u.otherSessions(), u.markedDevices()
		m.Deadline = u.FailureDeadline()
	}
	return m
}

// markedFacts is what a failover needs to know about an online user.
type markedFacts struct {
	inputMinute int64 // becomes their last-seen time
	others      uint8
	devices     uint32
	deadline    int64
}

func (u *User) markedFacts() markedFacts {
	return markedFacts{
		inputMinute: u.lastInputAt / 60000, others: u.otherSessions(), devices: u.deviceDigest(),
		deadline: u.FailureDeadline(),
	}
}

// refreshMarker stores an online user's Marker again if this step has changed its facts.
func (u *User) refreshMarker(before markedFacts, out *Output) {
	isMarker := func(r Record) bool { _, is := r.(Marker); return is }
	if u.onlineSince != 0 && u.markedFacts() != before && !slices.ContainsFunc(out.Records, isMarker) {
		out.Records = append(out.Records, u.marker())
	}
}

// assumeOnline sets the view of a restored user to online if their Marker is online. The step then produces a
// transition to offline, even though this activation never saw a session.
func (u *User) assumeOnline(now int64, why Cause) {
	if u.onlineSince == 0 || u.view.State != Offline {
		return
	}
	u.view, u.endCause = &View{State: Online, Since: instant(u.onlineSince)}, why
	if u.hiddenView() != nil {
		u.endCause = Bye
	}
	if u.lastInputAt == 0 {
		u.lastInputAt = now
	}
}

// needSelf is a placeholder in Reply.Self. publishView replaces it with the user's own view at the end of the step.
var needSelf = &Self{}

// countSessions fills in the fields of p that summarize the user's sessions.
func (u *User) countSessions(p *Shown) {
	presumed := false
	for i := range u.sessions {
		s := &u.sessions[i]
		switch s.phase() {
		case live:
			p.Live++
			p.Edges = insertEdge(p.Edges, s.conn.Holder())
		case inGrace:
			p.Detached++
			if s.conn.ID != 0 {
				p.GraceEdges = insertEdge(p.GraceEdges, s.conn.Holder())
			}
			presumed = presumed || s.id == ""
			if at := instant(s.detachedAt); at.After(p.LostAt) {
				p.LostAt = at
			}
		}
	}
	p.Presumed = presumed && p.Live == 0 && p.Detached == 1 && u.hiddenView() == nil
}

// releaseUnused frees the optional state if the user no longer needs it.
func (u *User) releaseUnused(now int64) {
	m := u.optional
	if m == nil {
		return
	}
	m.ids.evictOld(now)
	m.transfers.evictOld(now)
	if m.outbox != nil && m.outbox.empty() {
		m.outbox = nil
	}
	published := m.visibility&^7 == u.visibility()&^7 // if not, this step must still publish the new visibility
	if published && m.outbox == nil && !m.hasSettings() && !m.erased && m.missing.isEmpty() &&
		m.serial < uint64(now) && len(m.ids.rows)+len(m.transfers.rows) == 0 {
		u.optional = nil
	}
}

// hasSettings reports whether m holds any state other than the outbox and the recent caches.
func (m *optional) hasSettings() bool {
	return len(m.claims) > 0 || m.hiddenView != nil || m.audience != nil || m.revoked.hasAny() || m.erasedAt != 0 ||
		len(m.waiters)+len(m.records) > 0
}

func (u *User) ensureOptional() *optional {
	if u.optional == nil {
		u.optional = &optional{}
	}
	return u.optional
}

// Seen returns the number of inputs handled, not counting Ticks.
func (u *User) Seen() uint32 { return u.seen }

// Idle reports whether the activation may stop, because the user has no live, detached or resumable session. All other
// state is stored, and whatever expires in the meantime ends in the first Step after Restore. The caller must keep the
// activation until its records are committed or, for lazy records, lost.
func (u *User) Idle() bool { return len(u.sessions) == 0 }

// instant converts Unix ms to a time, and 0 to the zero time.
func instant(ms int64) time.Time {
	if ms == 0 {
		return time.Time{}
	}
	return time.UnixMilli(ms).UTC()
}
