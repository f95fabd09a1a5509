package shard

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/domain"
	"muster/actors/kernel"
	"muster/actors/link"
	"muster/actors/row"
	"muster/clients/wire"
)

// DurableSpec connects a kind of package kernel to a shard. Only Kind is required.
type DurableSpec struct {
	*kernel.Kind
	Urgent, FanOut, Patient bool // see KindSpec
	Heavy, OutlivesApp      bool // see KindSpec

	// Owner selects the commands that the schema declares for this kind. A Default kind receives all other commands
	// that name a room, if it is placed by room, and otherwise all others for a user's list.
	Owner   wire.CommandSpec_Owner
	Default bool
	// Admit decides whether an actor is given a command now. The default admits it by its DeclaredNeed.
	Admit func(k domain.Key, in *kernel.Input) (code link.Code, why string)
	// Ready reports whether an actor is given another actor's message now. If not, it is asked again shortly, so it
	// must agree within a second or so. By default, every message is given at once.
	Ready func(k domain.Key, message proto.Message, now time.Time) bool
	// Ignores reports whether the committed rows show that another actor's message would change nothing. The message is
	// then acknowledged without an activation or a write. No record of it remains, so a copy of it can still reach the
	// actor once Ignores disagrees, even after later messages. It is not asked while the actor has uncommitted writes.
	Ignores func(k domain.Key, message proto.Message) bool
	// Limit names, in replies, the limit at which recipients reject this kind's messages.
	Limit string
	// Events reports whether the Output.Events of an actor are stored. By default only the essential ones are.
	Events func(id string) bool

	// Activated is called when an actor is loaded into memory.
	Activated func(k domain.Key)
	// Prepare runs before each step, and sets In.Env.
	Prepare func(step *DurableStep, now time.Time)
	// Index appends the changes of the shard's indexes to a step's writes. A step without writes is proposed only if
	// Index returns force.
	Index func(step *DurableStep, writes []row.Write) (all []row.Write, force bool)
	// Propose adds the kind's own transfers and events to a step's proposal.
	Propose func(step *DurableStep, p *Proposal, now time.Time)
	// Finish runs once a step is proposed, and may amend its reply. The function that it returns, if any, runs after
	// the commit and before the reply is sent.
	Finish func(step *DurableStep, reply *link.Result) (publish func())
}

// DurableKind runs the durable actors of one kind in a shard.
//
// Each step's writes, messages and events form one atomic proposal, and its output waits in the actor's commit queue.
// If the proposal is rejected, the activation is discarded, so an actor's memory is never ahead of what was proposed.
type DurableKind struct {
	shard     *Shard
	spec      DurableSpec
	placement string
	active    *Kind[*durable]
	waiting   map[domain.Key][]waiter // survives the actor's activation
}

// DurableStep is one input of a durable actor, and later its output.
type DurableStep struct {
	Key   domain.Key
	Actor kernel.Actor
	Cause *link.Up // the command or transfer; may be nil
	In    kernel.Input
	Out   kernel.Output
	// Respond, if set by the end of DurableSpec.Finish, is called instead of sending the reply, which is nil without a
	// Cause. It must not step a durable actor in the same turn.
	Respond func(reply *link.Down)
	// Host carries whatever the hooks of DurableSpec pass to each other. It is nil when the step begins or resumes.
	Host any

	owner   *durable
	emitted bool
	first   bool // see RunFirst
}

// stepsDone follows the steps that an actor runs in a row, so that they share one submission to the store.
type stepsDone struct{}

// durable is an active durable actor.
type durable struct {
	Activation
	of    *DurableKind
	state kernel.Actor
}

// durableQueue is the commit queue of a durable actor, and its part in each of its proposals.
type durableQueue struct {
	CommitQueue
	proposals int
}

// durableResult is the Step of a durable actor.
type durableResult struct {
	Result
	shard   *Shard
	publish func() // may be nil
}

// waiter is an input that is repeated after its actor's next message or timer; see kernel.Output.Wait.
type waiter struct {
	step  *DurableStep
	since time.Time
}

// RegisterDurable adds a kind of durable actor to a shard, before the node starts.
func RegisterDurable(s *Shard, spec DurableSpec) *DurableKind {
	k := &DurableKind{shard: s, spec: spec, placement: link.KindUser}
	if spec.ByRoom {
		k.placement = link.KindRoom
	}
	k.active = Register[*durable](s, KindSpec{
		Name: spec.Name, Placement: k.placement, Active: &s.Stats.Durable, Urgent: spec.Urgent, FanOut: spec.FanOut,
		Patient: spec.Patient, Expire: k.FireOrStoreTimer, DecodeTransfer: k.decodeTransfer,
		Rejected: k.deliverRejection, Heavy: spec.Heavy, OutlivesApp: spec.OutlivesApp,
	})
	s.kinds[k.active.index].durable, s.durables = true, append(s.durables, k)
	return k
}

// Actor returns the name of one of the kind's actors.
func (k *DurableKind) Actor(key domain.Key) domain.Actor {
	return domain.Actor{Kind: k.spec.Name, Key: key}
}

// Rows returns an actor's rows, including proposed changes.
func (k *DurableKind) Rows(key domain.Key) domain.Rows { return k.shard.Storage.Rows(k.Actor(key)) }

// Restore reads an actor from its rows without activating it.
func (k *DurableKind) Restore(key domain.Key) kernel.Actor {
	return k.spec.Restore(key.ID, k.Rows(key), k.shard.generation)
}

// Active returns an actor if it is in memory, and otherwise nil. The caller must not step it.
func (k *DurableKind) Active(key domain.Key) kernel.Actor {
	if d := k.active.Get(key); d != nil {
		return d.state
	}
	return nil
}

// AnyActive reports whether an actor in memory satisfies a condition.
func (k *DurableKind) AnyActive(satisfies func(kernel.Actor) bool) bool {
	for _, d := range k.active.All() {
		if satisfies(d.state) {
			return true
		}
	}
	return false
}

// Waiting returns how many inputs of an actor wait, for a commit or for another actor.
func (k *DurableKind) Waiting(key domain.Key) int {
	return len(k.waiting[key]) + k.shard.Storage.Waiting(k.Actor(key))
}

// Wake activates an actor unless it is parked, lets a function change its soft state, and updates its deadline.
func (k *DurableKind) Wake(key domain.Key, change func(kernel.Actor), now time.Time) {
	if d := k.activate(key, now); d != nil {
		change(d.state)
		d.UpdateDeadline()
	}
}

// activate returns nil while the actor is parked, and once its app is closed.
func (k *DurableKind) activate(key domain.Key, now time.Time) *durable {
	if d := k.active.Get(key); d != nil || k.shard.Parked(k.Actor(key), now) || k.shard.isClosed(k.Actor(key)) {
		return d
	}
	if k.spec.Activated != nil {
		k.spec.Activated(key)
	}
	return k.active.Activate(key, &durable{of: k, state: k.Restore(key)})
}

// Deliver gives an actor an input that is not a command. It drops the input if the actor is parked or the disk cannot
// take its writes, so the input must be one that recurs.
func (k *DurableKind) Deliver(key domain.Key, step *DurableStep, now time.Time) {
	if !k.shard.Storage.admitsReserve() {
		return
	}
	if d := k.activate(key, now); d != nil {
		d.Post(step)
	}
}

// FireTimer delivers Input.Timer to an actor. Like Deliver, it may drop the input.
func (k *DurableKind) FireTimer(key domain.Key, now time.Time) {
	k.Deliver(key, &DurableStep{In: kernel.Input{Timer: true}}, now)
}

func (k *DurableKind) decodeTransfer(m *link.Up, _ uint64) func(time.Time) {
	t := m.GetTransfer()
	body := k.spec.DecodeMessage(t.GetActorMessage())
	if _, isMessage := t.What.(*link.Transfer_ActorMessage); body == nil || !isMessage && t.What != nil {
		return nil
	}
	return func(now time.Time) {
		key := domain.Key{App: t.App, ID: t.User}
		if k.spec.Ignores != nil && k.shard.Storage.Queue(k.Actor(key)) == nil && k.spec.Ignores(key, body) {
			k.shard.transfers.ignore(m, now)
			return
		}
		if k.spec.Ready != nil && !k.spec.Ready(key, body, now) {
			k.shard.transfers.postponed.add(m, now)
			return
		}
		k.Deliver(key, &DurableStep{Cause: m, In: kernel.Input{From: t.From, Message: body}}, now)
	}
}

func (k *DurableKind) deliverRejection(t *Transfer, now time.Time) {
	rejected := &kernel.Message{To: t.To, Body: k.spec.DecodeMessage(t.Content.GetActorMessage())}
	k.Deliver(t.From.Key, &DurableStep{In: kernel.Input{Rejected: rejected}}, now)
	if t.Held != nil {
		r := t.Held.Reply.GetResult()
		r.Code, r.Refused = link.Code_LIMIT, append(r.Refused, t.To.ID)
		r.Message = k.spec.Limit + " for " + strings.Join(r.Refused, ", ") + "; the rest was applied"
	}
}

// rejectLateWaiters rejects the inputs that have waited too long for another actor. Their senders retry.
func (k *DurableKind) rejectLateWaiters(now time.Time) {
	for key, waiters := range k.waiting {
		if now.Sub(waiters[0].since) >= MaxHold {
			delete(k.waiting, key)
			for _, w := range waiters {
				k.shard.Reject(w.step.Cause, link.Code_BUSY, "another user's shard did not respond")
			}
		}
	}
}

func (d *durable) Deadline() (time.Time, bool) { return d.state.Deadline() }

func (d *durable) Handle(msg any, now time.Time) {
	switch m := msg.(type) {
	case *DurableStep:
		d.run(m, now)
	case stepsDone:
		d.shard.Storage.Expedite()
	case Tick:
		d.shard.timers.due.set(&d.Activation, now.Add(time.Second).UnixNano()) // in case neither happens now
		if !d.state.Idle(now) {
			d.of.FireTimer(d.Key, now)
		} else if d.Committed() {
			d.Passivate()
		}
	}
}

// RunFirst runs another input of the same actor before this one. It is for use in DurableSpec.Prepare.
func (step *DurableStep) RunFirst(in kernel.Input, now time.Time) {
	step.owner.run(&DurableStep{In: in, first: true}, now)
}

// Pushes returns Out.Publishes as messages for edge nodes.
func (step *DurableStep) Pushes() []*link.RoomEntries {
	return MapList(step.Out.Publishes, func(m *link.RoomEntries, p *kernel.Publish) {
		m.App, m.Push, m.FetchRequired = step.Key.App, p.Push, p.FetchRequired
		if len(p.Users) > 0 {
			m.User, m.Users = p.Users[0], p.Users[1:]
		}
	})
}

// urgency returns how soon the step must be committed, given who waits for its output.
func (step *DurableStep) urgency() kernel.Urgency {
	out, t := &step.Out, step.Cause.GetTransfer()
	isAwaited := func(e kernel.Event) bool { return !e.Lazy }
	switch {
	case t != nil && !t.Lazy:
		return kernel.Immediate
	case step.Cause.GetAct().GetCall() != 0 || len(out.Publishes) > 0 || slices.ContainsFunc(out.Events, isAwaited):
		return min(out.Urgency, kernel.Soon)
	}
	return out.Urgency
}

// run steps the actor, proposes its writes and emits its output.
func (d *durable) run(step *DurableStep, now time.Time) {
	k, s, out := d.of, d.shard, &step.Out
	step.Key, step.Actor, step.Host, step.owner = d.Key, d.state, nil, d
	if !step.first && !d.migrateFirst(step, now) {
		return
	}
	workBefore := s.Storage.work
	rejection := d.execute(step, now)
	r := &durableResult{Result: Result{To: Sender(step.Cause), urgency: step.urgency()}, shard: s}
	p := d.buildProposal(step, rejection, now)
	resumes := step.In.Command == nil && !out.Wait && len(k.waiting[d.Key]) > 0
	shares := p != nil && r.urgency == kernel.Immediate && (step.first || resumes)
	if p != nil {
		p.byCommand = r.urgency == kernel.Immediate // waiting must not look like a slow disk
		if shares {
			r.urgency = kernel.Soon // it waits that long only if a later step crashes
		}
		p.urgency = r.urgency
		var err error
		if r.Seq, err = p.Propose(now); err != nil {
			s.Reject(step.Cause, link.Code_UNAVAILABLE, Explain(err))
			d.Abort(err, true)
		}
	}
	d.UpdateDeadline()
	if out.Unfinished {
		s.backlog.add(deletion{d.Name(), step.Cause}, now)
	}
	if out.Wait {
		k.waiting[d.Key] = append(k.waiting[d.Key], waiter{step, now})
		s.hasWaiters = true
	} else {
		work := s.Storage.work - workBefore + out.Work + link.WorkPerTransfer*(len(out.Messages)+out.LaterMessages)
		if step.In.Resumed && out.Reply.Code == domain.Limit { // another actor has rejected what the first run stored
			work += link.WorkPerUndo
		}
		r.Reply = commandReply(step.Cause.GetAct(), &out.Reply, work)
	}
	if k.spec.Finish != nil {
		r.publish = k.spec.Finish(step, r.Reply.GetResult())
	}
	r.respond = step.Respond
	if out.Awaits() {
		s.HoldReply(&r.Result, Hold{Command: step.Cause, Proposal: p}, now)
	}
	if t := step.Cause.GetTransfer(); t != nil && !out.Redeliver {
		r.Outcome = Outcome(t, link.Code(out.Reply.Code))
	}
	d.Emit(r)
	step.emitted = true
	if step.In.Command == nil && !out.Wait {
		d.resumeWaiters()
	}
	if shares {
		d.Post(stepsDone{})
	}
}

// buildProposal returns nil if a step has nothing to store.
func (d *durable) buildProposal(step *DurableStep, rejection []row.Write, now time.Time) *Proposal {
	s, spec, out, name := d.shard, &d.of.spec, &step.Out, d.Name()
	writes, force := row.Puts(rejection, name, out.Writes), false
	if spec.Index != nil {
		writes, force = spec.Index(step, writes)
	}
	if t := step.Cause.GetTransfer(); t != nil && !out.Redeliver {
		writes = append(writes, row.Taken(t.Source, s.transfers.dedupeGeneration(t), t.Seq, out.Reply.Code))
	}
	if out.Timer.Cancel != 0 {
		writes = append(writes, row.Delete(row.ExpiryKey(out.Timer.Cancel, name)))
	}
	if out.Timer.At != 0 {
		writes = append(writes, d.of.TimerWrite(d.Key, out.Timer.At, now))
	}
	if len(writes) == 0 && !force {
		return nil
	}
	q, _ := s.Storage.Queue(name).(*durableQueue)
	if q == nil {
		q = &durableQueue{}
		d.AddQueue(q)
	}
	q.proposals++
	p := s.Storage.NewProposal(writes)
	p.atomic, p.parts = true, []Part{q}
	p.addMessages(name, out.Messages, now)
	if spec.Propose != nil {
		spec.Propose(step, p, now)
	}
	for _, e := range out.Events {
		if e.Essential && s.Config.Events || spec.Events != nil && spec.Events(name.ID) {
			data, _ := json.Marshal(e.Data)
			p.AddEvent(domain.Key{App: name.App, ID: e.User}, e.Type, now, string(data))
		}
	}
	return p
}

// resumeWaiters repeats the inputs that waited for the message or timer that the actor has just handled.
func (d *durable) resumeWaiters() {
	waiting := d.of.waiting
	waiters := waiting[d.Key]
	delete(waiting, d.Key)
	for _, w := range waiters {
		if selective, ok := d.state.(kernel.Waiter); ok && selective.StillWaits(&w.step.In) {
			waiting[d.Key] = append(waiting[d.Key], w)
			continue
		}
		w.step.In.Resumed = true
		d.Post(w.step)
	}
}

func (q *durableQueue) Uncommitted() bool { return q.proposals > 0 }

func (q *durableQueue) Settle(bool) Queue {
	q.proposals--
	return q
}

func (r *durableResult) Publish(time.Time) {
	if r.publish != nil {
		r.publish()
	}
	r.shard.SendReply(&r.Result)
}
