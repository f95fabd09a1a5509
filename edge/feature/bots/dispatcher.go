// Package bots holds the long polls of bot workers on an edge node: those that wait for work, and those that wait for
// their lease to end.
//
// Nothing polls. A shard tells all edge nodes when a bot gets work or a lease ends (link.BotNews), and repeats the
// former whenever an edge node announces itself, which follows every lost message and every new leader. An edge node
// keeps a few waiting askers for each bot and shard, so a worker costs the same however many rooms there are. They may
// be outdated, but a shard has none only when it has no other room to offer. The rooms decide who gets a lease.
package bots

import (
	"cmp"
	"container/list"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"muster/actors/link"
	"muster/clients/wire"
)

// retryPause is how long a worker's request waits after a shard has failed it.
const retryPause = 250 * time.Millisecond

// ErrNoAnswer means that a shard may have work, but could not be asked for it.
var ErrNoAnswer = errors.New("a shard that may have work for the bot did not respond")

// Dispatcher is safe for concurrent use.
type Dispatcher struct {
	call func(*link.Up) *link.Down

	mu        sync.Mutex
	queues    map[botKey]*queue    // only those with waiters or ready shards
	rotations map[string]*rotation // by bot
	watchers  map[leaseKey]map[chan struct{}]bool
}

type botKey struct{ app, bot string }

type leaseKey struct {
	app, room string
	term      uint64
}

// queue is where the workers of one bot wait.
type queue struct {
	ready   [link.Shards][]uint64 // hashes of askers; 0 stands for an unknown one
	served  uint64                // the last asker who had a turn
	next    uint32                // the shard to try first, so that a busy one starves no other
	wake    chan struct{}         // holds a token while a shard may be ready, so each change wakes one waiter
	waiters int
	place   *list.Element // in the bot's rotation; may be nil
}

// New returns a Dispatcher. call sends a query to its shard, and returns nil at once if that has no leader.
func New(call func(*link.Up) *link.Down) *Dispatcher {
	return &Dispatcher{
		call: call, queues: map[botKey]*queue{}, rotations: map[string]*rotation{},
		watchers: map[leaseKey]map[chan struct{}]bool{},
	}
}

// Receive implements hub.Feature.Receive.
func (d *Dispatcher) Receive(m *link.Down) bool {
	news := m.GetBotNews()
	if news.GetReady() != "" {
		d.markReady(botKey{news.App, news.Ready}, m.Shard, news.Asker)
	}
	if news.GetEnded() != 0 {
		d.mu.Lock()
		defer d.mu.Unlock()
		key := leaseKey{news.App, news.Room, news.Ended}
		for ended := range d.watchers[key] {
			close(ended)
		}
		delete(d.watchers, key)
	}
	return news != nil
}

// Watch returns a channel that is closed when a lease ends from now on. The news can be lost, so the caller must ask
// the room again after a while. It must also call stop.
func (d *Dispatcher) Watch(app, room string, term uint64) (_ <-chan struct{}, stop func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	key, ended := leaseKey{app, room, term}, make(chan struct{})
	if d.watchers[key] == nil {
		d.watchers[key] = map[chan struct{}]bool{}
	}
	d.watchers[key][ended] = true
	return ended, func() {
		d.mu.Lock()
		defer d.mu.Unlock()
		delete(d.watchers[key], ended)
		if len(d.watchers[key]) == 0 {
			delete(d.watchers, key)
		}
	}
}

// Request is one worker's `bot.claim`.
type Request struct {
	App   string // empty for all apps
	Bot   string
	Limit int
	// Waiting ends when the worker wants an answer even without work, or is gone. Ready shards are still tried.
	Waiting context.Context
	// Gone ends when the worker can no longer receive a lease.
	Gone context.Context
	// Claim asks a room for a lease. It returns none if another worker was faster.
	Claim func(app, room string) ([]*wire.BotLease, error)
	// Admit reports whether the bot may work in an app now. Only a request for all apps needs it.
	Admit func(app string) bool
}

// Claim returns up to r.Limit leases as soon as there is one. If there is none in the end, it returns the error of its
// last attempt, if that had one.
func (d *Dispatcher) Claim(r *Request) (leases []*wire.BotLease, err error) {
	var takeTurns func() []turn
	var wake <-chan struct{}
	if r.App == "" {
		apps := d.joinRotation(r.Bot)
		defer d.leaveRotation(r.Bot)
		takeTurns, wake = func() []turn { return d.takeAppTurns(r.Bot, r.Limit) }, apps.wake
	} else {
		key := botKey{r.App, r.Bot}
		q := d.changeWaiters(key, 1)
		defer d.changeWaiters(key, -1)
		takeTurns, wake = func() []turn { return d.takeTurns(key, r.Limit) }, q.wake
	}
	for overtime := 0; len(leases) == 0 && r.Gone.Err() == nil && overtime < link.Shards; {
		turns := takeTurns()
		if r.Waiting.Err() != nil {
			overtime++
		}
		switch {
		case len(turns) > 0:
			if leases, err = d.claimInShards(r, turns); err == nil || len(leases) > 0 {
				err = nil
				continue
			}
			select {
			case <-time.After(retryPause):
			case <-r.Waiting.Done():
				return nil, err
			}
		case overtime > 0:
			return nil, err
		default:
			select {
			case <-wake:
			case <-r.Waiting.Done():
			}
		}
	}
	return leases, err
}

// claimInShards divides a request's limit among some shards, and claims their rooms in parallel.
func (d *Dispatcher) claimInShards(r *Request, turns []turn) (leases []*wire.BotLease, failure error) {
	var mu sync.Mutex
	inParallel(len(turns), func(i int) {
		t := turns[i]
		defer d.changeWaiters(t.botKey, -1)
		collect := func(got []*wire.BotLease, err error) {
			if err != nil {
				d.markReady(t.botKey, t.shard, t.asker)
			}
			mu.Lock()
			defer mu.Unlock()
			leases, failure = append(leases, got...), cmp.Or(failure, err)
		}
		rooms, err := d.listRooms(r, t, (r.Limit+i)/len(turns))
		collect(nil, err)
		inParallel(len(rooms), func(i int) { collect(r.Claim(t.app, rooms[i])) })
	})
	return leases, failure
}

// inParallel calls run for each index below n. A single call, the usual case, saves the latency of a new goroutine.
func inParallel(n int, run func(i int)) {
	var others sync.WaitGroup
	for i := 1; i < n; i++ {
		others.Go(func() { run(i) })
	}
	if n > 0 {
		run(0)
	}
	others.Wait()
}

// listRooms asks a shard for rooms with work.
func (d *Dispatcher) listRooms(r *Request, t turn, limit int) ([]string, error) {
	query := &link.BotRooms{Bot: r.Bot, Limit: uint32(limit), Asker: t.asker}
	ask := &link.Ask{App: t.app, What: &link.Ask_BotRooms{BotRooms: query}}
	answer := d.call(&link.Up{Shard: t.shard, Body: &link.Up_Ask{Ask: ask}}).GetAnswer()
	if answer == nil || answer.Code != link.Code_OK {
		return nil, ErrNoAnswer
	}
	if r.App == "" && len(answer.BotRooms) > 0 && !r.Admit(t.app) {
		time.AfterFunc(admitPause, func() { d.markReady(t.botKey, t.shard, t.asker) })
		return nil, nil
	}
	if answer.More {
		d.markReady(t.botKey, t.shard, answer.BotAskers...)
	}
	return answer.BotRooms, nil
}

// queueOf returns a bot's queue, which it adds if necessary. The caller holds the lock.
func (d *Dispatcher) queueOf(key botKey) *queue {
	if d.queues[key] == nil {
		d.queues[key] = &queue{wake: make(chan struct{}, 1)}
	}
	return d.queues[key]
}

func (d *Dispatcher) markReady(key botKey, shard uint32, askers ...uint64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	q := d.queueOf(key)
	for _, asker := range askers {
		if len(q.ready[shard]) < link.MaxBotAskers && !slices.Contains(q.ready[shard], asker) {
			q.ready[shard] = append(q.ready[shard], asker)
		}
	}
	if q.wakeIfReady() {
		d.enterRotation(key, q)
	}
}

func (d *Dispatcher) changeWaiters(key botKey, by int) *queue {
	d.mu.Lock()
	defer d.mu.Unlock()
	q := d.queueOf(key)
	q.waiters += by
	if !q.wakeIfReady() && q.waiters == 0 { // a waiter that leaves may have taken the token
		delete(d.queues, key)
		d.removeFromRotation(key.bot, q)
	}
	return q
}

// turn is a shard to claim in, and the asker whose room it should offer first.
// It counts as a waiter of its queue, which therefore remembers whom it has served.
type turn struct {
	botKey
	shard uint32
	asker uint64
}

// takeTurns returns up to limit ready shards. The caller must mark each of them again unless it claims all its rooms.
func (d *Dispatcher) takeTurns(key botKey, limit int) (turns []turn) {
	d.mu.Lock()
	defer d.mu.Unlock()
	q := d.queues[key]
	for len(turns) < limit {
		t, found := q.takeTurn(key)
		if !found {
			break
		}
		turns = append(turns, t)
	}
	q.wakeIfReady()
	return turns
}

func (q *queue) takeTurn(key botKey) (t turn, found bool) {
	if t, found = q.nextTurn(); !found {
		return t, false
	}
	t.botKey = key
	q.ready[t.shard] = nil
	if t.asker <= q.served { // a new cycle
		q.next++
	}
	q.served = t.asker
	q.waiters++
	return t, true
}

// nextTurn serves askers in the cyclic order of their hashes, so each has one turn however many rooms they wait in.
func (q *queue) nextTurn() (next turn, found bool) {
	distance := func(asker uint64) uint64 { return asker - q.served - 1 }
	for i := range uint32(link.Shards) {
		shard := (q.next + i) % link.Shards
		for _, asker := range q.ready[shard] {
			if !found || distance(asker) < distance(next.asker) {
				next = turn{shard: shard, asker: asker}
				found = true
			}
		}
	}
	return next, found
}

// wakeIfReady wakes one waiter if a shard is ready, and reports whether one is.
func (q *queue) wakeIfReady() bool {
	if !slices.ContainsFunc(q.ready[:], func(askers []uint64) bool { return askers != nil }) {
		return false
	}
	wakeOne(q.wake)
	return true
}

func wakeOne(wake chan struct{}) {
	select {
	case wake <- struct{}{}:
	default:
	}
}
