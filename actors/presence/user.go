package presence

import (
	"slices"
	"time"
)

// User is the activation of one user. It is not safe for concurrent use. The zero User
// is not valid; use NewUser. With one session and defaults only it takes about 350 bytes.
type User struct {
	cfg           *Config
	sessions      []session // oldest first
	optional      *optional // nil for a user with defaults only
	view          *View     // as last published; never nil, shared with the Shard
	log           []logEntry
	active        int64 // last user input, Unix ms; 0: never
	lastSeen      int64 // last seen as others may know it, Unix ms; 0: never
	lastConnected int64 // last time a conn ended, Unix ms
	onlineSince   int64 // when the user came online by the marker, Unix ms; 0: it says offline
	seen          uint32
	endCause      Cause // of the last session that ended in this step
	logged        uint8 // log entries of this step
	lost          int8  // sessions that this step detached without a goodbye, less those that it brought back
	dirty         dirty // besides a change of the view
}

// dirty is what the shard must hear of besides a change of the view.
type dirty uint8

const (
	clean       dirty = iota
	dirtyCounts       // sessions or the audience changed, or the user was restored
	dirtySelf         // what the user sees of itself may have changed, too
)

// optional is what few users have.
type optional struct {
	claims     []claim     // oldest first
	hiddenView *hiddenView // while invisible
	rules      []FieldRule
	grants     []HeldGrant
	relations  relations
	graph      *graph
	revoked    AllRevoked
	audience   *Audience
	outbox     *outbox
	waiters    []waiter                    // by asker
	kept       []Record                    // as they are: see holds
	serial     uint64                      // of the last request for contact
	ids        recent[sentID, Known]       // client ids
	taken      recent[TransferTaken, Code] // transfers
	restored   bool                        // no step since
	erased     bool                        // by this step
	sight      uint64                      // as the edges were told last
}

// NewUser returns an activation without sessions. lastSeen is what is known of it from
// before (zero: nothing); see Shard.LastSeen.
func NewUser(cfg *Config, lastSeen time.Time) *User {
	u := &User{cfg: cfg, view: &View{}}
	if !lastSeen.IsZero() {
		u.lastSeen = lastSeen.UnixMilli()
		u.view = &View{LastSeen: instant(u.lastSeen)}
	}
	return u
}

// Step applies one input at time now and returns what its caller must do.
//
// The caller must, in this order: make out.Records durable, order out.Closes, answer
// with out.Reply. If persisting fails it must drop the activation and send nothing.
// Step never blocks, and equal inputs give equal outputs.
func (u *User) Step(now time.Time, in Input) (out Output) {
	t := now.UnixMilli()
	if _, tick := in.(Tick); !tick {
		u.seen++
	}
	named := u.naming()
	if m := u.optional; m != nil && m.restored {
		m.restored = false
		u.expire(t, &out)
	}
	active := u.active
	u.apply(t, in, &out)
	u.watchGuest(t, in, &out)
	u.pump(t, &out)
	if o := u.outbox(); o != nil {
		o.record(&out)
	}
	u.publish(t, &out)
	u.tellNamed(named, in, &out)
	u.recordInput(active, &out)
	u.endCause, u.logged, u.lost, u.dirty = NoCause, 0, 0, clean
	return out
}

func (u *User) apply(now int64, in Input, out *Output) {
	switch in := in.(type) {
	case Attach:
		if out.Reply = u.attach(now, &in, out); in.Outbox != nil && out.Reply.Code == OK {
			u.pump(now, out)
			out.answer(in.Conn)
		}
	case Detach:
		out.Reply = u.detachConn(now, &in)
	case Active:
		out.Reply = u.activity(&in)
	case SetClaim:
		out.Reply = u.setClaim(now, &in, out)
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
	case EdgeLost:
		u.edgeLost(now, in.Edge)
	case ExtendGrace:
		u.extendGrace(in.Until.UnixMilli())
	case Presume:
		u.presume(now, in.Until.UnixMilli())
	case EdgeSessions:
		u.replaceSessions(now, &in, out)
	case Handover:
		u.takeHandover(now, &in)
	case Tick, Wake:
		u.expire(now, out)
	case Publish:
		out.Reply = u.publishEntry(now, &in, out)
	case AckOutbox:
		out.Reply = u.ackOutbox(now, &in, out)
	case Contact:
		out.Reply = u.contact(now, &in, out)
	case Import:
		out.Reply = u.importRows(&in, out)
	case SetDevice:
		out.Reply = u.setDevice(now, &in, out)
	case DropToken:
		u.endTokens(out, in.matches)
	case NotifyWhen:
		out.Reply = u.notifyWhen(&in, out)
	case TransferIn:
		out.Reply = u.takeTransfer(now, &in, out)
	case TransferRefused:
		out.Reply = u.takeBack(&in, out)
	case Purge:
		out.Reply = u.purge(&in, out)
	case Erase:
		out.Reply = u.erase(now, &in, out)
	case ForgetSender:
		u.forgetSender(&in, out)
	case Command:
		out.Reply = u.command(now, &in, out)
	default:
		out.Reply = bad("unknown input")
	}
}

// publish compares what the user shows with what it showed and fills in out.Publish.
func (u *User) publish(now int64, out *Output) {
	u.tidy(now)
	if u.hiddenView() != nil {
		u.showMarker(now, Bye)
	}
	v := u.public(now)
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
	u.stamp(from, v.State)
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
	p := &Shown{View: u.view, Lost: int(u.lost), Until: u.changes()}
	if u.optional != nil {
		p.Audience = u.optional.audience
	}
	u.count(p)
	forSockets := p.Live > 0 && (changed || u.dirty == dirtySelf)
	forGraceRooms := p.GraceEdges != nil && u.dirty == dirtySelf && p.Lost == 0 // not for the disconnect itself
	if forSockets || forGraceRooms {
		if p.Self = out.Reply.Self; p.Self == nil {
			p.Self = u.selfView(now)
		}
	}
	u.updateSight(p)
	out.Publish = p
	back := from == Offline && u.onlineSince != 0 // by the marker the user never went: others are told nothing new
	if (from == Offline) != (v.State == Offline) && !back {
		u.onlineSince = 0
		if v.State != Offline {
			u.onlineSince = milli(v.Since)
		}
		if !erased {
			out.Records = append(out.Records, u.marker())
		}
	}
	if changed && u.cfg.Events && !back {
		u.event(now, was, out)
	}
	if !p.Presumed {
		u.notify(out)
	}
}

func (u *User) marker() Marker {
	m := Marker{LastSeen: instant(u.lastSeen), LastConnected: instant(u.lastConnected), Since: u.view.Since, Reason: u.view.Reason}
	if u.onlineSince != 0 {
		m.Online, m.LastSeen, m.Since, m.Reason = true, instant(u.active), instant(u.onlineSince), NoReason
	}
	return m
}

// recordInput stores the last input of a user who is there, once in each minute with any: nobody else knows it if the
// user does not come back after a restart. was is what was known before this step.
func (u *User) recordInput(was int64, out *Output) {
	isMarker := func(r Record) bool { _, is := r.(Marker); return is }
	if u.onlineSince != 0 && u.active/60000 > was/60000 && !slices.ContainsFunc(out.Records, isMarker) {
		out.Records = append(out.Records, u.marker())
	}
}

// showMarker shows a restored user as the marker has it, so that it can go offline though no session of it was heard of
// here.
func (u *User) showMarker(now int64, why Cause) {
	if u.onlineSince == 0 || u.view.State != Offline {
		return
	}
	u.view, u.endCause = &View{State: Online, Since: instant(u.onlineSince)}, why
	if u.hiddenView() != nil {
		u.endCause = Bye
	}
	if u.active == 0 {
		u.active = now
	}
}

// needSelf marks a reply that is to carry the user's own view as it is after the step.
var needSelf = &Self{}

// count fills in what the sessions add up to.
func (u *User) count(p *Shown) {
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
			if at := instant(s.off); at.After(p.LostAt) {
				p.LostAt = at
			}
		}
	}
	p.Presumed = presumed && p.Live == 0 && p.Detached == 1 && u.hiddenView() == nil
}

// tidy gives back what a user with defaults does not need.
func (u *User) tidy(now int64) {
	m := u.optional
	if m == nil {
		return
	}
	m.ids.age(now)
	m.taken.age(now)
	if m.outbox != nil && m.outbox.empty() {
		m.outbox = nil
	}
	told := m.sight&^7 == u.sight()&^7 // else the edges are told in this step that all see the user alike
	if told && m.outbox == nil && !m.some() && !m.erased && m.serial < uint64(now) && len(m.ids.rows)+len(m.taken.rows) == 0 {
		u.optional = nil
	}
}

// some reports that there is more than an outbox and what is under way.
func (m *optional) some() bool {
	return len(m.claims) > 0 || m.hiddenView != nil || m.audience != nil || m.revoked.some() || len(m.waiters)+len(m.kept) > 0
}

func (u *User) needOptional() *optional {
	if u.optional == nil {
		u.optional = &optional{}
	}
	return u.optional
}

// Seen counts the inputs handled, without Ticks.
func (u *User) Seen() uint32 { return u.seen }

// Idle reports that the activation may passivate: no session, live, in grace or
// resumable. All else is stored, and what ends meanwhile ends at the first Step after
// Restore. The caller must not stop it while records are not committed, or lazy ones lost.
func (u *User) Idle() bool { return len(u.sessions) == 0 }

// instant turns Unix ms into a time; 0 into the zero time.
func instant(ms int64) time.Time {
	if ms == 0 {
		return time.Time{}
	}
	return time.UnixMilli(ms).UTC()
}
