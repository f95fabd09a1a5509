//go:build linux

package chaos

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"sync"
	"time"

	sdk "muster/clients/go"
	"muster/clients/wire"
)

const (
	pushPeople   = 100
	pushStays    = 20 * time.Second // that one of them is there after a message, on average
	pushPatience = 3 * time.Minute  // for the last pushes: a device counts as active for up to two
	ticksEach    = 2 * time.Second  // between two looks at the ticks of a room
	ticksRooms   = 40
)

// pushes has the application write to people who are there or away, and reads the events. judge is for when work has
// ended: it waits for the pushes that are owed.
func (c *campaign) pushes(work, ctx context.Context) (judge func() []verdict) {
	if !c.scenario.push {
		return func() []verdict { return nil }
	}
	l, b := c.load, newPushBook()
	ctx, cancel := context.WithCancel(ctx)
	var people, lookers sync.WaitGroup
	for i := range pushPeople {
		p := &receiver{l, b, pushKey{fmt.Sprint("n", i), fmt.Sprint("push:", i)}, l.random(1<<20 + uint64(i))}
		people.Go(func() { p.live(work, ctx) })
	}
	lookers.Go(func() { l.readPushes(ctx, b) })
	for i := range min(c.roomsThatLast(), ticksRooms) { // the first of each room is always a member
		lookers.Go(func() { l.readTicks(work, b, fmt.Sprintf("t%d-0", i)) })
	}
	return func() []verdict {
		defer time.AfterFunc(pushPatience, cancel).Stop()
		people.Wait()
		cancel()
		lookers.Wait()
		return b.verdicts(standstills(c.faults), staleReads)
	}
}

// receiver is sent one message at a time, so that each must have a push of its own.
type receiver struct {
	l *load
	b *pushBook
	pushKey
	rnd *rand.Rand
}

func (r *receiver) live(work, ctx context.Context) {
	var made struct{}
	pause(work, time.Duration(r.rnd.Int64N(int64(pushStays))))
	r.l.ask(ctx, http.MethodPost, "/v1/rooms", fmt.Sprintf(`{"room":%q,"members":[%q]}`, r.about, r.user), &made)
	for work.Err() == nil {
		var unread uint64
		if r.rnd.IntN(3) == 0 {
			unread = r.write(ctx)
		} else {
			unread = r.visit(work, ctx)
		}
		if unread != 0 {
			r.b.note(func() { r.b.owed[r.pushKey] = append(r.b.owed[r.pushKey], unread) })
		}
		for unread != 0 && !r.b.has(r.pushKey, unread) && pause(ctx, poll) {
		}
	}
}

func (r *receiver) write(ctx context.Context) uint64 {
	var sent struct{ Offset uint64 }
	body := fmt.Sprintf(`{"client_id":%q,"body":1}`, newID())
	r.l.ask(ctx, http.MethodPost, "/v1/rooms/"+r.about+"/messages", body, &sent)
	return sent.Offset
}

// visit is there while a message comes, and returns it unless it has read it.
func (r *receiver) visit(work, ctx context.Context) (unread uint64) {
	var span *presentSpan
	connection := func(c sdk.Connection) {
		r.b.note(func() {
			if span != nil {
				span.to = r.l.now()
				r.b.there[r.user], span = append(r.b.there[r.user], *span), nil
			}
			if c.Up {
				span = &presentSpan{node: c.Session.Node, from: r.l.now()}
			}
		})
	}
	client, err := r.l.dial(ctx, r.user, sdk.Options{Conversations: r.rnd.IntN(2) == 0, OnConnection: connection}, nil)
	if err != nil {
		return 0
	}
	defer client.Close()
	defer connection(sdk.Connection{})
	typing, stop := context.WithCancel(ctx)
	defer stop()
	r.l.running.Go(func() {
		for pause(typing, time.Second) {
			client.Activity()
		}
	})
	unread = r.write(ctx)
	pause(work, time.Duration(r.rnd.Int64N(int64(2*pushStays))))
	if r.rnd.IntN(3) == 0 {
		_, _ = client.Read(ctx, r.about, unread) // whatever became of it, no push is owed
		return 0
	}
	return unread
}

func (l *load) readPushes(ctx context.Context, b *pushBook) {
	for cursor := ""; ; {
		var page struct {
			Events []struct {
				ID   string `json:"event_id"`
				User string
				At   int64
				Data wire.PushEvent
			}
			Cursor string
			More   bool
		}
		if !l.ask(ctx, http.MethodGet, "/v1/events?limit=1000&types=push.request&cursor="+cursor, "", &page) {
			return
		}
		for _, e := range page.Events {
			at := time.UnixMilli(e.At).Sub(l.start)
			b.requested(e.ID, pushKey{e.User, e.Data.CollapseKey}, pushed{e.Data.Offset, at})
		}
		cursor = page.Cursor
		if !page.More {
			pause(ctx, time.Second)
		}
	}
}

// readTicks asks servers, as clients never show ticks that go back.
func (l *load) readTicks(ctx context.Context, b *pushBook, user string) {
	for pause(ctx, ticksEach) {
		var now struct {
			Conversations []struct {
				Room  string
				Ticks sdk.Ticks
			}
		}
		from := l.now()
		l.ask(ctx, http.MethodGet, "/v1/users/"+user+"/conversations", "", &now)
		for _, c := range now.Conversations {
			k, t := pushKey{user, c.Room}, ticksShown{c.Ticks.Delivered, c.Ticks.Read, from, l.now()}
			b.note(func() { b.ticks[k] = append(b.ticks[k], t) })
		}
	}
}
