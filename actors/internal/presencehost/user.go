package presencehost

import (
	"errors"
	"slices"
	"time"

	"muster/actors/kernel"
	"muster/actors/link"
	"muster/actors/presence"
	"muster/actors/shard"
)

// user is an active user.
type user struct {
	shard.Activation
	host      *Host
	state     *presence.User
	checked   uint32 // see forgetErasedSenders
	moreRows  bool   // the user may have rows other than the profile
	inherited bool   // the user was online before this activation
}

// input is an input for a user, with the message to answer, which may be nil.
type input struct {
	in      presence.Input
	cause   *link.Up
	attempt *presence.Attempt // nil unless the input is a command with a client ID
}

// read fills in the answer to a query from a user's state. The answer follows the user's earlier output.
type read struct {
	query *shard.Query
	fill  func(*presence.User)
}

// result is the output of a user's step.
type result struct {
	shard.Result
	user    *user
	publish *presence.Shown
	effects *effects    // nil for most steps
	seen    uint32      // inputs handled
	rooms   *roomChange // usually nil
	profile bool        // it may have changed who can see the profile
	silent  bool        // the step handled no input and published nothing, so presence.Shard needs no report
	idle    bool        // the user can be passivated
	drained bool        // not a step: the user's last record was committed
}

// effects is the less common output of a step.
type effects struct {
	closes   []presence.CloseConn // sent first
	input    *presence.Conn
	outbox   *presence.Delivery  // part of the reply
	deliver  []presence.Delivery // sent after the reply
	contacts []presence.RelationRow
	clientID string // of a published entry; audited before the reply
}

// deliver gives an input to a user, activating them if necessary.
func (h *Host) deliver(to presence.ToUser, cause *link.Up, now time.Time) {
	u := h.users.Get(to.Key)
	if u == nil {
		if u = h.activate(to.Key, now); u == nil {
			h.shard.Reject(cause, link.Code_BUSY, shard.Suspended)
			return
		}
		if contacts := h.graph.contactsOf(to.Key); contacts != nil {
			h.send(to.Key, *contacts, now)
		}
		h.graph.request(to.Key, now)
	}
	u.forgetErasedSenders(now)
	in, err := u.completeInput(to.In, now)
	attempt, readErr := u.attemptOf(cause.GetAct())
	if err := errors.Join(err, readErr); err != nil {
		u.Stop()
		h.park(to.Key, err, now)
		h.shard.Reject(cause, link.Code_BUSY, shard.Suspended)
		return
	}
	u.Post(&input{in, cause, attempt})
}

func (u *user) Deadline() (time.Time, bool) { return u.state.Deadline() }

func (u *user) Handle(msg any, now time.Time) {
	switch m := msg.(type) {
	case *input:
		u.step(u.guardStorm(m.in, m.cause), m.cause, m.attempt, now)
	case shard.Tick:
		u.step(presence.Tick{}, nil, nil, now)
	case *read:
		m.fill(u.state)
		u.Emit(&result{Result: shard.Result{To: m.query.From, Reply: m.query.Message()}, user: u, silent: true})
	}
}

func (u *user) Drained() {
	if u.state.Idle() {
		u.Emit(&result{user: u, seen: u.state.Seen(), silent: true, idle: true, drained: true})
	}
}

// step applies an input and proposes its records. The rest of its output waits until they are committed.
func (u *user) step(in presence.Input, cause *link.Up, attempt *presence.Attempt, now time.Time) {
	h, activeUntil := u.host, u.state.ActiveUntil()
	facts := u.roomFacts(in, now)
	profileAudience := u.state.ProfileAudience()
	hidReceipts := u.state.HidesReceipts()
	hadDeadline := u.state.FailureDeadline() != 0
	out, extra := u.execute(u.withEnding(in, cause, now), cause.GetAct(), attempt, now)
	extra.writes = u.appendEndings(extra.writes, out.Ended, now)
	if connected, _ := u.state.Connection(); connected && hadDeadline {
		h.returns.note(now)
	}
	out.Records = presence.Vacate(u.state, out.Records)
	p, err := h.records.store(u, out.Records, extra, hidReceipts, now)
	if err != nil && isReport(in) {
		h.records.addLazy(u.pending(), out.Records)
	} else if err != nil {
		u.Abort(err, h.shard.Reject(cause, link.Code_UNAVAILABLE, shard.Explain(err)))
	}
	_, ticked := in.(presence.Tick)
	r := &result{user: u, publish: out.Publish, effects: effectsOf(&out, cause), seen: u.state.Seen(),
		silent: ticked && out.Publish == nil, idle: u.state.Idle(), rooms: u.roomChangeSince(facts)}
	r.profile = u.state.ProfileAudience() != profileAudience
	r.To, r.Reply = shard.Sender(cause), encodeReply(u.Key, cause, &out.Reply)
	if attached := r.Reply.GetAttached(); attached != nil && attached.Code == link.Code_OK {
		attached.SignOutKey = h.signOutKey(cause.GetAttach(), now)
	}
	if p != nil {
		r.Seq = h.storage.Status().Seq
		if acted := r.Reply.GetResult(); acted != nil {
			acted.Work = uint32(p.TransferWork())
		}
	}
	hold := shard.Hold{Command: cause}
	if act := cause.GetAct(); out.Reply.AwaitsTransfers {
		// A push reports it if a contact or a block is undone later. Nothing does for these two.
		hold.Proposal, hold.Uncertain = p, act.GetNotifyWhen() != nil || act.GetDevice() != nil
	}
	if others := blockTargets(in); len(others) > 0 && out.Reply.Code == presence.OK {
		for _, f := range h.On.BlockHops {
			hold.Hops = append(hold.Hops, f(u.Key, others)...)
		}
	}
	if act := cause.GetAct(); (act.GetRestrict() != nil || act.GetRevoke() != nil) && out.Reply.Code == presence.OK {
		for _, f := range h.On.RestrictionHops {
			hold.Hops = append(hold.Hops, f(u.Key, now)...)
		}
	}
	if act := cause.GetAct(); spreads(act) && out.Reply.Code == presence.OK {
		hold.Hops = append(hold.Hops, u.hopsOf(act)...)
	}
	h.shard.HoldReply(&r.Result, hold, now)
	if t := cause.GetTransfer(); t != nil {
		r.Outcome = shard.Outcome(t, link.Code(out.Reply.Code))
	}
	u.UpdateDeadline()
	u.Emit(r)
	for _, f := range h.On.Stepped {
		f(u.Key, u.state.ActiveUntil() < activeUntil, out.Records, now)
	}
	if session := cause.GetAttach(); session != nil && link.Code(out.Reply.Code) == link.Code_OK {
		for _, f := range h.On.Attached {
			f(u.Key, session, now)
		}
	}
}

// blockTargets returns the users whom an input blocks or unblocks.
func blockTargets(in presence.Input) (users []string) {
	switch in := in.(type) {
	case presence.SetRelations:
		return slices.Concat(in.Block, in.Unblock)
	case presence.ImportAccount:
		return in.Record.Blocks
	case presence.Import:
		for _, r := range in.Rows {
			if r.Relation&presence.RelationBlocked != 0 && !in.Check {
				users = append(users, r.User)
			}
		}
	}
	return users
}

// isReport reports whether an input states a fact instead of requesting a write. Such an input is applied even while
// the disk is full. Its records, of things that have expired, are stored later, and if they are lost these expire
// again.
func isReport(in presence.Input) bool {
	switch in := in.(type) {
	case presence.Attach:
		return in.NoRoom // otherwise the device may have been told that it is registered
	case presence.Detach, presence.Active, presence.SetGraph, presence.EdgeSessions, presence.Handover,
		presence.Presume, presence.EdgeLost, presence.Storm, presence.AwaitClients, presence.Tick, presence.Wake,
		presence.ForgetSender:
		return true
	}
	return false
}

func effectsOf(out *presence.Output, cause *link.Up) *effects {
	published := out.Reply.Published
	listed := len(out.Closes) + len(out.Deliver) + len(out.Contacts)
	if listed == 0 && out.Reply.Outbox == nil && out.Input == nil && published == nil {
		return nil
	}
	e := &effects{closes: out.Closes, outbox: out.Reply.Outbox, deliver: out.Deliver, contacts: out.Contacts}
	e.input = out.Input
	if published != nil && !published.Duplicate {
		e.clientID = cause.GetAct().GetPublish().GetClientId()
	}
	return e
}

// Release closes connections before anything else learns of the step.
func (r *result) Release() {
	if r.effects == nil {
		return
	}
	for _, c := range r.effects.closes {
		r.user.host.shard.Send(c.Conn.Holder(), &link.Down{Body: &link.Down_Close{Close: &link.CloseConn{
			App: r.user.Key.App, User: r.user.Key.ID, Conn: c.Conn.ID, Code: c.Code, Reason: c.Reason}}})
	}
}

// Publish updates the watchers and then replies, so that an edge node learns of an attach after the change it made.
func (r *result) Publish(now time.Time) {
	u, h := r.user, r.user.host
	if u.Active() && !r.silent {
		h.step(presence.StepReport{Key: u.Key, Seen: r.seen, Publish: r.publish}, nil, now)
	}
	if r.rooms != nil {
		h.publishRoomChange(u.Key, r.rooms, now)
	}
	if r.profile {
		h.reportProfileAudience(u.Key)
	}
	if r.idle && u.Active() && u.Committed() && (r.silent && !r.drained || !u.linger(now)) {
		h.step(presence.Passivate{Key: u.Key, Seen: r.seen}, nil, now)
	}
	if self := r.Reply.GetAttached().GetSelf(); self != nil {
		self.Version = h.state.SelfVersion(u.Key)
	}
	if r.effects == nil {
		h.shard.SendReply(&r.Result)
	} else {
		r.replyWithEffects()
	}
}

func (r *result) replyWithEffects() {
	u, e, s := r.user, r.effects, r.user.host.shard
	if audit := u.host.cfg.Audit; audit != nil && e.clientID != "" && r.Seq != 0 {
		audit(s.ID, s.Term(), s.Storage.Status().LogIndex, e.clientID)
	}
	if e.input != nil {
		input := &link.RelayedInput{App: u.Key.App, User: u.Key.ID, Conn: e.input.ID}
		s.Send(e.input.Holder(), &link.Down{Body: &link.Down_Input{Input: input}})
	}
	var batches []*link.OutboxBatch
	if e.outbox != nil {
		batches = u.readBatches(e.outbox)
		if attached := r.Reply.GetAttached(); attached != nil {
			attached.Outbox, batches = batches[0], batches[1:]
		}
	}
	s.SendReply(&r.Result)
	for _, b := range batches {
		s.Send(e.outbox.Conn.Holder(), &link.Down{Body: &link.Down_Outbox{Outbox: b}})
	}
	for i := range e.deliver {
		for _, b := range u.readBatches(&e.deliver[i]) {
			s.Send(e.deliver[i].Conn.Holder(), &link.Down{Body: &link.Down_Outbox{Outbox: b}})
		}
	}
	if len(e.contacts) > 0 && r.publish != nil {
		m := &link.ContactsChanged{App: u.Key.App, User: u.Key.ID, Rows: shard.MapList(e.contacts, encodeContact)}
		for _, to := range r.publish.Edges {
			s.Send(to, &link.Down{Body: &link.Down_Contacts{Contacts: m}})
		}
	}
}

// maxLingering is the number of active users in a shard above which none lingers.
const maxLingering = 1024

// linger keeps an idle user active for a while if reading them back takes more than the profile. A user who was sent
// one message often gets another.
func (u *user) linger(now time.Time) bool {
	h := u.host
	if !u.moreRows || h.cfg.Linger < 0 || h.users.Len() > maxLingering {
		return false
	}
	u.TickBy(now.Add(h.cfg.Linger))
	return true
}

// execute steps the user, unless the input is a copy of a command with a recorded outcome. It records the outcome
// of a command that it rejects or that spreads. act and attempt may be nil.
func (u *user) execute(
	in presence.Input, act *link.Act, attempt *presence.Attempt, now time.Time,
) (out presence.Output, extra extras) {
	if _, publishes := in.(presence.Publish); act == nil && !publishes { // most inputs have no client ID
		return u.state.Step(now, in), extras{}
	}
	outcomes, deduplicated := &u.host.storage.Outcomes, attempt != nil
	applied := deduplicated && presence.Applied(u.state, presence.OwnCommands, attempt.ID, attempt.Known)
	request := shard.Request{To: u.Name(), Caller: u.Key.ID, ID: shard.RequestID(act), Content: act}
	request.Keyed = act.GetKeyed() || act.GetPublish().GetKeyed()
	request.Backend = spreads(act)
	if p, ok := in.(presence.Publish); ok {
		request.Caller, request.ID, request.Backend = p.Sender, kernel.ClientID(p.ID), p.Sender == ""
		deduplicated, applied = true, presence.Applied(u.state, p.Sender, p.ID, p.Known)
	}
	_, undoes := in.(presence.TransferRefused) // the second half of a command whose ID is recorded as applied
	switch earlier, stale := outcomes.Recall(&request, now); {
	case undoes:
		out = u.state.Step(now, in)
	case earlier != nil && earlier.Code == 0:
		return u.skip(kernel.Reply{}, now), extras{}
	case earlier != nil:
		return u.skip(outcomes.Replay(earlier), now), extras{}
	case stale && !applied:
		return u.skip(shard.StaleID(), now), extras{}
	case act.GetCancel() && deduplicated && !applied:
		out = u.skip(shard.Vetoed(act.CancelWith), now)
	case attempt == nil:
		out = u.state.Step(now, in)
	default:
		out = u.state.StepOnce(now, in, attempt)
	}
	if out.Reply.Code != presence.OK {
		reply := &kernel.Reply{Code: out.Reply.Code, Message: out.Reply.Message, Reason: out.Reply.Reason}
		reply.Until = out.Reply.Until
		return out, extras{writes: outcomes.RecordRejection(&request, reply, now)}
	}
	if slices.ContainsFunc(out.Records, is[presence.Erased]) {
		extra.writes = u.retireIDs(now)
	}
	if act.GetErase() { // unlike the expiry of a guest, who may return
		at := u.host.shard.CatchUp(now) // a JWT's iat comes from a clock that never pauses
		u.state.SetErasedAt(at.UnixMilli())
		extra.writes = u.host.erasures.AppendRecord(extra.writes, u.Key, at)
	}
	if spreads(act) {
		extra.writes = append(extra.writes, outcomes.Record(&request, &kernel.Outcome{}, now)...)
		extra.job = jobOf(act)
	}
	return out, extra
}

// skip answers an input without applying it. The user still takes a step, because the shard counts one for each input.
func (u *user) skip(r kernel.Reply, now time.Time) presence.Output {
	out := u.state.Step(now, presence.Wake{})
	out.Reply = presence.Reply{Code: r.Code, Message: r.Message, Reason: r.Reason, Until: r.Until}
	return out
}
