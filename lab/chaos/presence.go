//go:build linux

package chaos

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	sdk "muster/clients/go"
)

const actionTimeout = 20 * time.Second // for one action, including reconnects

// person is a user of the presence workload, who connects, leaves, changes status and watches others.
type person struct {
	l        *workload
	name     string
	watch    []string
	room     string
	rnd      *rand.Rand
	interval time.Duration // average time between two actions

	client *sdk.Client // nil while away; used only by the person's own goroutine
	text   string      // the last status set

	visitMu sync.Mutex // guards visit, and is held during a connection callback
	visit   int        // identifies the current client; callbacks of older ones are ignored

	acting      sync.Mutex
	keptOffline atomic.Bool // makes every dial fail

	mu           sync.Mutex
	node         string        // of the current connection; "" while disconnected
	span         *nodeSpan     // the current stay, which outlasts lost connections; nil if there is none
	waitingSince time.Duration // when the client began to connect; 0 if it does not
}

// newPeople creates o.Sessions users, each of whom watches o.Watches random others.
func (l *workload) newPeople(o Options) []*person {
	n := o.Sessions
	list := make([]*person, n)
	for i := range list {
		p := &person{
			l: l, name: fmt.Sprintf("p%d", i), room: fmt.Sprintf("room%d", i/roomSize),
			rnd:      l.newRand(2000 + uint64(i)),
			interval: time.Duration(n) * time.Second / time.Duration(o.Changes),
		}
		for len(p.watch) < min(n-1, o.Watches) {
			if name := fmt.Sprint("p", p.rnd.IntN(n)); name != p.name && !slices.Contains(p.watch, name) {
				p.watch = append(p.watch, name)
			}
		}
		l.delays.addWatcher(p.name, p.watch)
		list[i] = p
	}
	return list
}

// run performs random actions until work ends. It calls arrived once, after the first connect or when it returns.
func (p *person) run(work context.Context, arrived func()) {
	arrived = sync.OnceFunc(arrived)
	defer arrived()
	if !sleep(work, time.Duration(p.rnd.Int64N(int64(p.l.arrival)))) {
		return
	}
	for n := 0; work.Err() == nil; n++ {
		if p.client == nil {
			p.connect(work)
			arrived()
		}
		if !sleep(work, p.interval/5+time.Duration(p.rnd.Int64N(int64(p.interval*8/5)))) {
			return
		}
		p.doRandomAction(work, n)
	}
}

func (p *person) doRandomAction(work context.Context, n int) {
	p.acting.Lock()
	defer p.acting.Unlock()
	if p.keptOffline.Load() {
		return
	}
	switch act := p.rnd.IntN(10); {
	case act < 6:
		p.setStatus(work, fmt.Sprintf("%s-%d", p.name, n))
	case act < 8:
		p.leave(true)
		sleep(work, time.Duration(p.rnd.Int64N(int64(10*time.Second))))
	case act < 9:
		p.leave(false)
		sleep(work, time.Duration(p.rnd.Int64N(int64(25*time.Second))))
	}
}

// keepOffline prevents the person from reconnecting if they are connected to the given server, and reports whether it
// did. It skips a person in the middle of an action, who may be about to leave.
func (p *person) keepOffline(server string) bool {
	if !p.acting.TryLock() {
		return false
	}
	defer p.acting.Unlock()
	if p.server() != server {
		return false
	}
	p.keptOffline.Store(true)
	p.endSpan()
	return true
}

// connect connects a new client, retrying until ctx ends.
func (p *person) connect(ctx context.Context) {
	visit := p.nextVisit()
	p.beginWait()
	onConnection := func(c sdk.Connection) {
		p.visitMu.Lock()
		defer p.visitMu.Unlock()
		if p.visit == visit {
			p.recordConnection(c)
		}
	}
	options := sdk.Options{Watch: p.watch, Rooms: []sdk.RoomOptions{{Room: p.room}}, OnConnection: onConnection}
	client, err := p.l.dial(ctx, p.name, options, &p.keptOffline)
	if err != nil {
		return
	}
	p.client = client
	p.l.running.Go(func() {
		for c := range client.View().Changes(p.l.ctx) {
			p.l.delays.recordReceived(p.name, c.User, c.Presence.Text)
		}
	})
	p.l.running.Go(func() { p.recordOccupants(client.Room(p.room), visit) })
}

// nextVisit starts a new visit, so that callbacks of the previous client are ignored.
func (p *person) nextVisit() int {
	p.visitMu.Lock()
	defer p.visitMu.Unlock()
	p.visit++
	return p.visit
}

// recordConnection records when the person was connected, and to which server.
func (p *person) recordConnection(c sdk.Connection) {
	p.l.delays.setConnected(p.name, c.Up)
	if !c.Up {
		p.l.delays.forgetUser(p.name) // their status cannot reach watchers until they reconnect
	}
	if c.Up {
		p.recordConnect(c.Session.Node)
	} else if p.server() != "none" {
		p.l.recordLostConnection(p.name, c.Err)
		p.beginWait()
	}
}

// beginWait records that the person has no connection and wants one.
func (p *person) beginWait() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.node = ""
	p.waitingSince = p.l.now()
}

func (p *person) recordConnect(node string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.endWait()
	p.node = node
	if p.span == nil {
		p.span = &nodeSpan{user: p.name, node: node, from: p.l.now()}
	}
}

// endWait records the current wait for a connection, if any. The caller must hold p.mu.
func (p *person) endWait() {
	if p.waitingSince > 0 {
		wait := nodeSpan{user: p.name, from: p.waitingSince, to: p.l.now()}
		p.l.withLock(func() { p.l.connects = append(p.l.connects, wait) })
		p.waitingSince = 0
	}
}

// server returns the name of the server that the person is connected to, or "none".
func (p *person) server() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return cmp.Or(p.node, "none")
}

// endSpan records that the person really leaves.
func (p *person) endSpan() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.endWait()
	p.node = ""
	if p.span != nil {
		p.span.to = p.l.now()
		p.l.withLock(func() { p.l.spans = append(p.l.spans, *p.span) })
		p.span = nil
	}
}

func (p *person) setStatus(ctx context.Context, text string) bool {
	if p.client == nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, actionTimeout)
	defer cancel()
	p.text = text
	p.l.delays.beginSet(p.name, text)
	err := retry(ctx, func() error { return p.client.SetStatus(ctx, sdk.Status{State: sdk.Away, Text: text}) })
	if err != nil {
		p.l.delays.failSet(p.name)
	}
	return err == nil
}

// retry calls try until it returns anything but a retryable error, as a user would.
func retry(ctx context.Context, try func() error) error {
	for {
		err := try()
		var sdkErr *sdk.Error
		if !errors.As(err, &sdkErr) || !sdkErr.Retryable || !sleep(ctx, max(backoffMin, sdkErr.RetryAfter)) {
			return err
		}
	}
}

// leave closes the client. Without a goodbye, others see the session until its grace period ends.
func (p *person) leave(goodbye bool) {
	if p.client == nil {
		return
	}
	p.nextVisit()
	p.endSpan()
	p.l.delays.forgetUser(p.name)
	p.l.delays.setConnected(p.name, false)
	if goodbye {
		ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
		_ = p.client.Bye(ctx)
		cancel()
	} else {
		p.client.Close()
	}
	p.client = nil
}

// awaitConnection waits until the person's client, if any, is connected. A client that leaves while moving between edge
// nodes cannot say goodbye, and stays visible for a minute.
func (p *person) awaitConnection(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, actionTimeout)
	defer cancel()
	for p.client != nil && p.server() == "none" && sleep(ctx, pollInterval) {
	}
}

// setFinalStates puts every person into a known state. Every second person leaves, some of them without a goodbye. The
// others connect and set a unique status. It gives up when ctx ends.
func setFinalStates(ctx context.Context, people []*person) {
	silentLeavers := min(300, max(3, len(people)/12)) // too few for a storm, which would keep them online for a minute
	var all sync.WaitGroup
	for i, p := range people {
		all.Go(func() {
			if i%2 == 1 {
				p.awaitConnection(ctx)
				p.leave(i%4 == 1 || i/4 >= silentLeavers)
				return
			}
			for ctx.Err() == nil {
				if p.client == nil {
					p.connect(ctx)
				}
				if p.setStatus(ctx, "final-"+p.name) {
					return
				}
				sleep(ctx, backoffMax)
			}
		})
	}
	all.Wait()
}

// finalViews returns the views that watchers must have, and a function that looks up the actual ones.
func finalViews(people []*person) (want []expectedView, have func(expectedView) actualView) {
	byName, rooms := map[string]*person{}, map[string][]*person{}
	for _, p := range people {
		byName[p.name], rooms[p.room] = p, append(rooms[p.room], p)
	}
	for _, p := range people {
		if p.client == nil {
			continue
		}
		for _, user := range p.watch {
			w := byName[user]
			want = append(want, expectedView{watcher: p.name, user: user, present: w.client != nil, text: w.text})
		}
		for _, w := range rooms[p.room] {
			want = append(want, expectedView{watcher: p.name, user: w.name, present: w.client != nil, room: p.room})
		}
	}
	return want, func(w expectedView) actualView {
		by := byName[w.watcher]
		if w.room != "" {
			return by.viewInRoom(w.user)
		}
		v := by.client.View().Get(w.user)
		return actualView{
			present: v.State.Present(), stale: v.Stale || v.State == sdk.Unknown, state: string(v.State), text: v.Text,
			source: fmt.Sprintf("version %d over %s", v.Version, by.server()),
		}
	}
}
