//go:build linux

package chaos

import (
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

const actPatience = 20 * time.Second // for one act, over reconnects

// person is a user who comes, goes, changes status and watches others.
type person struct {
	l     *load
	name  string
	watch []string
	room  string
	rnd   *rand.Rand
	every time.Duration // between two acts, on average

	client *sdk.Client // nil: away; the person's own goroutine uses it
	text   string      // status set last

	visiting sync.Mutex // held while a client tells about its connection
	visit    int        // which of the clients counts

	acting   sync.Mutex
	grounded atomic.Bool // no connection can be made

	mu   sync.Mutex
	span *presentSpan // while connected
}

// people makes as many persons as asked for; each watches some of the others.
func (l *load) people(o Options) []*person {
	n := o.Sessions
	list := make([]*person, n)
	for i := range list {
		p := &person{
			l: l, name: fmt.Sprintf("p%d", i), room: fmt.Sprintf("room%d", i/roomSize), rnd: l.random(2000 + uint64(i)),
			every: time.Duration(n) * time.Second / time.Duration(o.Changes),
		}
		for len(p.watch) < min(n-1, o.Watches) {
			if name := fmt.Sprint("p", p.rnd.IntN(n)); name != p.name && !slices.Contains(p.watch, name) {
				p.watch = append(p.watch, name)
			}
		}
		l.exact.watch(p.name, p.watch)
		list[i] = p
	}
	return list
}

// live comes and goes until work ends. arrived is told once that the person is there.
func (p *person) live(work context.Context, arrived func()) {
	arrived = sync.OnceFunc(arrived)
	defer arrived()
	if !pause(work, time.Duration(p.rnd.Int64N(int64(p.l.arrival)))) {
		return
	}
	for n := 0; work.Err() == nil; n++ {
		if p.client == nil {
			p.come(work)
			arrived()
		}
		if !pause(work, p.every/5+time.Duration(p.rnd.Int64N(int64(p.every*8/5)))) {
			return
		}
		p.act(work, n)
	}
}

func (p *person) act(work context.Context, n int) {
	p.acting.Lock()
	defer p.acting.Unlock()
	if p.grounded.Load() {
		return
	}
	switch act := p.rnd.IntN(10); {
	case act < 6:
		p.set(work, fmt.Sprintf("%s-%d", p.name, n))
	case act < 8:
		p.leave(true)
		pause(work, time.Duration(p.rnd.Int64N(int64(10*time.Second))))
	case act < 9:
		p.leave(false)
		pause(work, time.Duration(p.rnd.Int64N(int64(25*time.Second))))
	}
}

// ground keeps a person who is connected to a server from connecting again. One who acts is left alone: it may be about to leave.
func (p *person) ground(server string) bool {
	if !p.acting.TryLock() {
		return false
	}
	defer p.acting.Unlock()
	if p.on() != server {
		return false
	}
	p.grounded.Store(true)
	return true
}

// come connects until ctx ends.
func (p *person) come(ctx context.Context) {
	visit := p.next()
	told := func(c sdk.Connection) {
		p.visiting.Lock()
		defer p.visiting.Unlock()
		if p.visit == visit {
			p.connection(c)
		}
	}
	client, err := p.l.dial(ctx, p.name, sdk.Options{Watch: p.watch, Rooms: []sdk.RoomOptions{{Room: p.room}}, OnConnection: told}, &p.grounded)
	if err != nil {
		return
	}
	p.client = client
	p.l.running.Go(func() {
		for c := range client.View().Changes(p.l.hard) {
			p.l.exact.saw(p.name, c.User, c.Presence.Text)
		}
	})
	p.l.running.Go(func() { p.attend(client.Room(p.room), visit) })
}

// next begins a visit, or ends one: what the client before still tells does not count.
func (p *person) next() int {
	p.visiting.Lock()
	defer p.visiting.Unlock()
	p.visit++
	return p.visit
}

// connection keeps the times at which the person was connected, and to whom.
func (p *person) connection(c sdk.Connection) {
	p.l.exact.connected(p.name, c.Up)
	if !c.Up {
		p.l.exact.forget(p.name) // what it sets has to wait for its own connection
	}
	if c.Up {
		p.ends()
		p.mu.Lock()
		p.span = &presentSpan{user: p.name, node: c.Session.Node, from: p.l.now()}
		p.mu.Unlock()
	} else if p.on() != "none" {
		p.l.noteLostConnection(p.name, c.Err)
		p.ends()
	}
}

// on is the server that the person is connected to.
func (p *person) on() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.span == nil {
		return "none"
	}
	return p.span.node
}

func (p *person) ends() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.span != nil {
		p.span.to = p.l.now()
		p.l.note(func() { p.l.spans = append(p.l.spans, *p.span) })
		p.span = nil
	}
}

func (p *person) set(ctx context.Context, text string) bool {
	if p.client == nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, actPatience)
	defer cancel()
	p.text = text
	p.l.exact.sets(p.name, text)
	err := insist(ctx, func() error { return p.client.SetStatus(ctx, sdk.Status{State: sdk.Away, Text: text}) })
	if err != nil {
		p.l.exact.failed(p.name)
	}
	return err == nil
}

// insist tries again while the server says that this may help, as users do.
func insist(ctx context.Context, try func() error) error {
	for {
		err := try()
		var no *sdk.Error
		if !errors.As(err, &no) || !no.Retryable || !pause(ctx, max(backoffMin, no.RetryAfter)) {
			return err
		}
	}
}

// leave ends the session: with a goodbye, or so that others see it until its grace is over.
func (p *person) leave(goodbye bool) {
	if p.client == nil {
		return
	}
	p.next()
	p.ends()
	p.l.exact.forget(p.name)
	p.l.exact.connected(p.name, false)
	if goodbye {
		ctx, cancel := context.WithTimeout(context.Background(), callPatience)
		_ = p.client.Bye(ctx)
		cancel()
	} else {
		p.client.Close()
	}
	p.client = nil
}

// settled waits for a connection, if there is a client: who leaves while it is sent from one edge to another is
// shown for a minute, and cannot say goodbye.
func (p *person) settled(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, actPatience)
	defer cancel()
	for p.client != nil && p.on() == "none" && pause(ctx, poll) {
	}
}

// vanishing is how many people vanish in the end, at most: fewer than a storm, which would hold back that they have left.
const vanishing = 300

// final brings everybody into a state that is known: every second one is gone, half of these without a goodbye, the others are there
// with a status of their own. ctx bounds it.
func final(ctx context.Context, people []*person) {
	var all sync.WaitGroup
	for i, p := range people {
		all.Go(func() {
			if i%2 == 1 {
				p.settled(ctx)
				p.leave(i%4 == 1 || i/4 >= vanishing)
				return
			}
			for ctx.Err() == nil {
				if p.client == nil {
					p.come(ctx)
				}
				if p.set(ctx, "final-"+p.name) {
					return
				}
				pause(ctx, backoffMax)
			}
		})
	}
	all.Wait()
}

// judge says how every watcher must see everybody, and how to ask what it does see.
func judge(people []*person) (want []expected, have func(expected) viewed) {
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
			want = append(want, expected{watcher: p.name, user: user, present: w.client != nil, text: w.text})
		}
		for _, w := range rooms[p.room] {
			want = append(want, expected{watcher: p.name, user: w.name, present: w.client != nil, room: p.room})
		}
	}
	return want, func(w expected) viewed {
		by := byName[w.watcher]
		if w.room != "" {
			return by.meets(w.user)
		}
		v := by.client.View().Get(w.user)
		return viewed{
			present: v.State.Present(), stale: v.Stale || v.State == sdk.Unknown, state: string(v.State), text: v.Text,
			over: fmt.Sprintf("version %d over %s", v.Version, by.on()),
		}
	}
}
