package muster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/clients/wire"
)

// Call is a command that the client sends in the background. See [Client.Start].
type Call struct {
	done      chan struct{} // closed when the caller has a result
	interrupt context.CancelFunc
	queue     *queue // nil if the call failed at once

	storeMu   sync.Mutex  // orders the call's changes to the store
	forgotten bool        // it has been deleted from the store, or will be
	skipped   []*Call     // the writes that it has replaced, which must leave the store first
	isStored  atomic.Bool // the store has it, perhaps in an earlier state

	// These are set when the call is queued.
	key      string        // its place in the queue and in the store
	lanes    []string      // those in which it is the last write until another one follows
	after    []*Call       // the writes that it depends on
	settled  chan struct{} // closed when its outcome, and that of all writes that it depends on, is known
	restored bool          // it comes from the store, so it has no caller
	claim    *sessionClaim // the claim that it replaces or ends, or nil

	replacement replacement

	mu sync.Mutex
	record
	firstID string // the ID that it had before it got a new one, if any
	reply   *wire.Reply
	err     error
}

// record is the part of a Call that a QueueStore keeps.
type record struct {
	command *wire.Command // replaced but never modified

	At        time.Time `json:"at"`                  // when it was queued, by the server's clock
	OwnID     bool      `json:"own_id,omitempty"`    // the client has generated its ID
	Sent      bool      `json:"sent,omitempty"`      // a copy may have reached the server
	Withdrawn bool      `json:"withdrawn,omitempty"` // the caller has given up, so no further copy may be applied
	Undo      bool      `json:"undo,omitempty"`      // and what an earlier copy has done is reversed

	Files     []Attachment `json:"files,omitempty"`      // the files of a message, to show until it is stored
	TakesSeat bool         `json:"takes_seat,omitempty"` // it comes from CreateLobby or JoinLobby
}

// Command returns the command, with its ID. The caller must not modify it.
func (w *Call) Command() *wire.Command { return w.snapshot().command }

// Done returns a channel that is closed when the call has its result.
func (w *Call) Done() <-chan struct{} { return w.done }

// Wait blocks until the call has its result. Only an *Error that is not Retryable means that the command has had no
// effect, unless it comes with ErrMaybeApplied or ErrKept.
func (w *Call) Wait() (*wire.Reply, error) {
	<-w.done
	return w.reply, w.err
}

// Cancel fails a call that has no result yet with context.Canceled, and keeps its command from taking effect. If the
// server has already applied a send, room.create, queue.join or room.join of a lobby, the client reverses it. Other
// commands that were already applied stay in effect. The user keeps a ticket or a seat that they had before.
func (w *Call) Cancel() {
	w.mu.Lock()
	if !isDone(w.done) {
		w.Withdrawn, w.Undo, w.err = true, true, context.Canceled
		close(w.done)
	}
	w.mu.Unlock()
	w.interrupt()
	if w.queue != nil {
		w.queue.save(w) // so that it stays cancelled if the program ends now
	}
}

func (w *Call) snapshot() record {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.record
}

// finish sets the result that Wait returns, unless the call already has one.
func (w *Call) finish(reply *wire.Reply, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !isDone(w.done) {
		w.reply, w.err = reply, err
		close(w.done)
	}
}

func failedCall(cmd *wire.Command, err error) *Call {
	w := &Call{record: record{command: cmd}, done: make(chan struct{}), interrupt: func() {}}
	w.finish(nil, err)
	return w
}

// Start queues a command that changes something, and returns at once. All methods that write use the same queue.
//
// Commands take effect once, and in the order in which they were queued unless they are independent, such as messages
// to different rooms. The client generates the command's ID if it has none, and retries until the server has applied or
// rejected it, or ctx ends. With Options.Queue, the command is stored before Start returns.
//
// Start also accepts a cast, which it treats as PostCast does.
func (c *Client) Start(ctx context.Context, cmd *wire.Command) *Call {
	if cmd.GetCast() != nil {
		return c.casts.add(ctx, cmd)
	}
	return c.start(ctx, record{command: cmd, Files: attachmentsOf(cmd.GetSend())})
}

func (c *Client) start(ctx context.Context, r record) *Call {
	cmd := r.command
	if !isWrite(cmd) {
		return failedCall(cmd, fmt.Errorf("muster: %q is not a command that writes", cmd.Name()))
	}
	r.command, r.At = proto.CloneOf(cmd), c.serverTime()
	if id := idField(r.command); id != nil && *id == "" {
		*id, r.OwnID = newID(r.At), true
	}
	if room := roomOfOffset(cmd, c.Session().User); room != "" && cmd.Epoch == "" {
		r.command.Epoch = c.epochOf(room) // after a restore, the offset may belong to another message
	}
	if m := r.command.GetSend().GetForward(); m != nil && m.Epoch == "" {
		m.Epoch = c.epochOf(fields{m.ProtoReflect()}.room(c.Session().User))
	}
	if m := cmd.GetSend(); m != nil {
		c.typists.endOwn(m)
	}
	return c.queue.add(ctx, "", r)
}

// epochOf returns the epoch in which the application sees a room's messages, or "" if the client does not know it.
func (c *Client) epochOf(room string) (epoch string) {
	if r := c.Room(room); r != nil {
		r.eachTimeline(func(t *Timeline) {
			t.mu.Lock()
			defer t.mu.Unlock()
			epoch = cmp.Or(t.shown.epoch, epoch)
		})
	}
	if epoch == "" && c.list != nil {
		known, _ := c.list.Get(room)
		epoch = known.Epoch
	}
	return epoch
}

// queue holds the writes whose outcome is not known yet. Each has a goroutine, which waits for the writes that it
// depends on. So at most one write of a lane is in flight, and a copy that arrives late is either a duplicate or meets
// its recorded rejection.
type queue struct {
	c        *Client
	restored []*Call // set before Dial returns
	running  sync.WaitGroup
	backlog  *storeBacklog

	mu        sync.Mutex
	closed    bool
	number    uint64           // of the last key
	last      map[string]*Call // by lane
	pending   map[*Call]struct{}
	unwatched map[string]uint64 // by pool, the last ticket that a caller has received, until Match is called
}

func newQueue(c *Client) *queue {
	return &queue{
		c: c, last: map[string]*Call{}, pending: map[*Call]struct{}{}, unwatched: map[string]uint64{},
		backlog: newStoreBacklog(c),
	}
}

// add appends a write. key is empty unless it comes from the store.
func (q *queue) add(ctx context.Context, key string, r record) *Call {
	c := q.c
	if err := cmp.Or(c.Err(), ctx.Err()); err != nil {
		return failedCall(r.command, err)
	}
	w := &Call{record: r, queue: q, restored: key != "", done: make(chan struct{}), settled: make(chan struct{})}
	w.isStored.Store(w.restored)
	w.replacement = replacement{promoted: make(chan struct{}), decided: make(chan struct{})}
	ctx, w.interrupt = context.WithCancel(ctx)
	lanes, awaited := lanesOf(r.command, c.Session().User)
	w.lanes, w.claim = lanes, c.takeClaim(claimID(r.command))
	stored := q.stored()
	q.mu.Lock()
	if q.closed {
		q.mu.Unlock()
		w.interrupt()
		return failedCall(r.command, c.Err())
	}
	q.number++
	w.key = cmp.Or(key, stored.keyOf(q.number))
	for _, lane := range slices.Concat(awaited, lanes) {
		if earlier := q.last[lane]; earlier != nil {
			w.after = append(w.after, earlier)
		}
	}
	for _, lane := range w.lanes {
		q.last[lane] = w
	}
	q.pending[w] = struct{}{}
	q.running.Add(1)
	q.mu.Unlock()
	if key == "" {
		q.save(w)
	}
	q.notify(w, key == "")
	ctx, end := c.lifecycle.beginCall(ctx)
	go func() {
		defer end()
		q.run(ctx, w)
	}()
	return w
}

// run sends a write in its turn, and removes it when its outcome is known.
func (q *queue) run(ctx context.Context, w *Call) {
	defer q.running.Done()
	defer w.interrupt()
	c := q.c
	reply, err := q.send(ctx, w)
	if err != nil && ctx.Err() != nil {
		if !errors.Is(err, ctx.Err()) { // otherwise it may also have the last temporary error
			err = ctx.Err()
		}
		q.abandon(w, err)
		reply, err = q.withdraw(w)
	}
	if q.replacedBy(w) == nil {
		c.recordClaim(w, err)
	}
	q.decide(w, reply)
	c.stale.markApplied(reply, c.Room)
	c.applyThreadReply(reply)
	if t := reply.GetQueueJoin(); t != nil && !w.snapshot().Undo {
		q.mu.Lock()
		q.unwatched[t.Pool] = t.Id
		q.mu.Unlock()
	}
	if err == nil {
		w.finish(reply, nil)
	}
	if err == nil && w.snapshot().Undo {
		if err = q.undo(w, reply); err != nil {
			c.report(fmt.Errorf("muster: cannot undo a cancelled %s: %w", w.Command().Name(), err))
		}
	}
	q.conclude(w, err)
	_ = awaitAll(c.ctx, w.after) // later writes must not overtake those either
	q.mu.Lock()
	for _, lane := range w.lanes {
		if q.last[lane] == w {
			delete(q.last, lane)
		}
	}
	delete(q.pending, w)
	q.mu.Unlock()
	w.after = nil
	close(w.settled)
	q.notify(w, false)
}

// conclude removes a write from the store unless the next Dial must continue it, and only then fails its caller.
func (q *queue) conclude(w *Call, err error) {
	c, r := q.c, w.snapshot()
	ending := c.ending()
	interrupted := ending != notEnded && errors.Is(err, c.Err())
	mustStay := interrupted && ending != signedOut && (ending == endedByClose || w.restored || r.Withdrawn)
	if mustStay && !w.isStored.Load() {
		q.save(w)
	}
	if mustStay && w.isStored.Load() {
		w.finish(nil, fmt.Errorf("%w (%w)", err, ErrKept))
		return
	}
	q.forget(w)
	switch {
	case err == nil:
		return
	case interrupted && r.Sent && c.Err() != ErrClosed:
		err = fmt.Errorf("%w (%w)", err, ErrMaybeApplied)
	case !interrupted && w.restored && !r.Withdrawn:
		c.report(fmt.Errorf("muster: a restored %s failed: %w", r.command.Name(), err))
	}
	w.finish(nil, err)
}

func awaitAll(ctx context.Context, writes []*Call) error {
	for _, w := range writes {
		select {
		case <-w.settled:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// send transmits a write until it has a final result, or ctx ends.
func (q *queue) send(ctx context.Context, w *Call) (*wire.Reply, error) {
	if w.snapshot().Withdrawn { // in an earlier run
		w.interrupt()
	}
	if reply, err := q.awaitTurn(ctx, w); reply != nil || err != nil {
		return reply, err
	}
	if err := q.c.Err(); err != nil {
		return nil, err
	}
	copies := 0
	if w.snapshot().Sent {
		copies++
	}
	nextCopy := func() *wire.Command {
		copies++
		if ctx.Err() != nil || w.snapshot().Withdrawn {
			return nil
		}
		return q.prepare(w)
	}
	enter := q.c.pace.enter
	if rulesOf(w.Command()).GetOrder() == wire.QueueRules_READ {
		enter = q.c.pace.enterBulk // so that a burst of read positions delays no message
	}
	reply, err := q.c.requestPaced(ctx, enter, nextCopy)
	if copies == 1 && errors.Is(err, &Error{Code: wire.CodeIDExpired}) && w.renewKeptID(q.c.serverTime()) {
		q.save(w)
		reply, err = q.c.requestPaced(ctx, enter, nextCopy)
	}
	if reply == nil && err == nil { // it was interrupted just before a copy
		<-ctx.Done()
		return nil, ctx.Err()
	}
	cmd := w.Command()
	if removesTarget(cmd) && (copies > 1 || w.claim != nil) && errors.Is(err, &Error{Code: wire.CodeUnknownTarget}) {
		return wire.EmptyReply(cmd.Name()), nil // an earlier copy has removed it, or the claim ended with its session
	}
	return reply, err
}

// abandon fails a call whose context has ended. It withdraws the command too, unless the caller knows the ID: they may
// retry under it, which a withdrawal would make fail.
func (q *queue) abandon(w *Call, err error) {
	w.mu.Lock()
	knowsID := !w.OwnID || w.command.GetSend() != nil || w.command.GetPublish() != nil
	w.Withdrawn = w.Withdrawn || !knowsID
	w.mu.Unlock()
	if w.snapshot().needsWithdrawal() { // first, so that a restart cannot send it after the caller has seen it fail
		q.save(w)
	} else {
		q.forget(w)
	}
	w.finish(nil, err)
}

func (r record) needsWithdrawal() bool {
	return r.Sent && r.Withdrawn && idField(r.command) != nil && !isSessionClaim(r.command)
}

// withdraw makes the server decide about the copies of a write that may still be on their way. It returns a reply if
// one of them was applied.
func (q *queue) withdraw(w *Call) (*wire.Reply, error) {
	q.notify(w, false)
	if !w.snapshot().needsWithdrawal() {
		return nil, context.Canceled
	}
	return q.c.request(context.Background(), func() *wire.Command { return q.prepare(w) })
}

// undo reverses a write that was cancelled too late.
func (q *queue) undo(w *Call, reply *wire.Reply) error {
	r := w.snapshot()
	rule, result := undoRuleOf(r.command), resultOf(reply, r.command)
	if rule == nil || !hasCreated(rule.Guard, result) {
		return nil
	}
	cmd := buildUndo(rule, r.command, result, q.c.Session().User)
	if id := idField(cmd); id != nil {
		*id = newID(q.c.serverTime())
	}
	return errOf(q.c.request(context.Background(), func() *wire.Command { return cmd }))
}

// hasCreated reports whether a write has created the seat or ticket in its result, which the user may have had before.
func hasCreated(guard wire.QueueRules_Undo_Guard, result fields) bool {
	switch guard {
	case wire.QueueRules_Undo_NEW_SEAT:
		state := result.message.Interface().(*wire.RoomState)
		return (state.GetLobby() != nil || state.GetPlace() > 0 || state.GetAsking()) && !state.GetExisted()
	case wire.QueueRules_Undo_NEW_TICKET:
		t := result.message.Interface().(*wire.Ticket)
		return t.GetState() != "ended" && !t.GetExisted()
	}
	return true
}

// notify tells the timelines that their unsent messages may have changed. isNew means that the user has just sent w.
func (q *queue) notify(w *Call, isNew bool) {
	if m := w.Command().GetSend(); m != nil {
		if r := q.c.Room(roomOf(m, q.c.Session().User)); r != nil {
			r.eachTimeline(func(t *Timeline) { t.noteSend(w, isNew) })
		}
	}
}

// all returns the pending writes in order.
func (q *queue) all() (list []*Call) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for w := range q.pending {
		list = append(list, w)
	}
	slices.SortFunc(list, func(a, b *Call) int { return cmp.Compare(a.key, b.key) })
	return list
}

// flush waits until the read positions and the changes to the user have their results, or ctx ends.
func (q *queue) flush(ctx context.Context) {
	_ = awaitAll(ctx, slices.DeleteFunc(q.all(), func(w *Call) bool { return !precedesClose(w.Command()) }))
}

// stop waits for the goroutines of a client that has ended.
func (q *queue) stop() {
	q.mu.Lock()
	q.closed = true
	q.mu.Unlock()
	q.running.Wait()
	_ = q.backlog.flush() // the program may be about to end
}
