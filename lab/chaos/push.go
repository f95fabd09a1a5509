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
	pushPeople    = 100
	pushVisit     = 20 * time.Second // average time that a user stays connected after a message
	pushTimeout   = 3 * time.Minute  // for the last pushes; a device counts as active for up to 2 min
	ticksInterval = 2 * time.Second  // between two reads of a room's ticks
	ticksRooms    = 40
)

// startPushes starts the push workload: the backend writes to users who are active or away, and reads the push events.
// Call check after work has ended; it waits for the outstanding pushes.
func (c *campaign) startPushes(work, ctx context.Context) (check func() []verdict) {
	if !c.scenario.push {
		return func() []verdict { return nil }
	}
	l, b := c.load, newPushHistory()
	ctx, cancel := context.WithCancel(ctx)
	var people, pollers sync.WaitGroup
	for i := range pushPeople {
		p := &pushReceiver{l, b, pushKey{fmt.Sprint("n", i), fmt.Sprint("push:", i)}, l.newRand(1<<20 + uint64(i))}
		people.Go(func() { p.run(work, ctx) })
	}
	pollers.Go(func() { l.readPushes(ctx, b) })
	for i := range min(c.persistentRooms(), ticksRooms) { // each room's first user is always a member
		pollers.Go(func() { l.readTicks(work, b, fmt.Sprintf("t%d-0", i)) })
	}
	return func() []verdict {
		defer time.AfterFunc(pushTimeout, cancel).Stop()
		people.Wait()
		cancel()
		pollers.Wait()
		return b.verdicts(isolationSpans(c.faults), staleReads)
	}
}

// pushReceiver is a user who is sent one message at a time, so that each unread message needs its own push.
type pushReceiver struct {
	l *workload
	b *pushHistory
	pushKey
	rnd *rand.Rand
}

func (r *pushReceiver) run(work, ctx context.Context) {
	var made struct{}
	sleep(work, time.Duration(r.rnd.Int64N(int64(pushVisit))))
	r.l.retryCall(ctx, http.MethodPost, "/v1/rooms", fmt.Sprintf(`{"room":%q,"members":[%q]}`, r.about, r.user), &made)
	device := fmt.Sprintf(`{"provider":"fcm","token":%q}`, r.user)
	r.l.retryCall(ctx, http.MethodPost, "/v1/users/"+r.user+"/devices/phone", device, &made)
	for work.Err() == nil {
		var unread uint64
		if r.rnd.IntN(3) == 0 {
			unread = r.write(ctx)
		} else {
			unread = r.visit(work, ctx)
		}
		if unread != 0 {
			r.b.withLock(func() { r.b.owed[r.pushKey] = append(r.b.owed[r.pushKey], unread) })
		}
		for unread != 0 && !r.b.wasPushed(r.pushKey, unread) && sleep(ctx, pollInterval) {
		}
	}
}

func (r *pushReceiver) write(ctx context.Context) uint64 {
	var sent struct{ Offset uint64 }
	body := fmt.Sprintf(`{"client_id":%q,"body":1}`, newID())
	r.l.retryCall(ctx, http.MethodPost, "/v1/rooms/"+r.about+"/messages", body, &sent)
	return sent.Offset
}

// visit connects the user, sends them a message and disconnects. It returns the message's offset, or 0 if the user
// tried to mark it as read.
func (r *pushReceiver) visit(work, ctx context.Context) (unread uint64) {
	var span *nodeSpan
	connection := func(c sdk.Connection) {
		r.b.withLock(func() {
			if span != nil {
				span.to = r.l.now()
				r.b.active[r.user], span = append(r.b.active[r.user], *span), nil
			}
			if c.Up {
				span = &nodeSpan{node: c.Session.Node, from: r.l.now()}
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
		for sleep(typing, time.Second) {
			client.Activity()
		}
	})
	unread = r.write(ctx)
	sleep(work, time.Duration(r.rnd.Int64N(int64(2*pushVisit))))
	if r.rnd.IntN(3) == 0 {
		_, _ = client.Read(ctx, r.about, unread) // whatever the result, no push is required
		return 0
	}
	return unread
}

func (l *workload) readPushes(ctx context.Context, b *pushHistory) {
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
		if !l.retryCall(ctx, http.MethodGet, "/v1/events?limit=1000&types=push.request&cursor="+cursor, "", &page) {
			return
		}
		for _, e := range page.Events {
			at := time.UnixMilli(e.At).Sub(l.start)
			b.recordPush(e.ID, pushKey{e.User, e.Data.CollapseKey}, pushEvent{e.Data.Offset, at})
		}
		cursor = page.Cursor
		if !page.More {
			sleep(ctx, time.Second)
		}
	}
}

// readTicks polls a user's ticks through the HTTP API, because clients hide ticks that decrease.
func (l *workload) readTicks(ctx context.Context, b *pushHistory, user string) {
	for sleep(ctx, ticksInterval) {
		var now struct {
			Conversations []struct {
				Room  string
				Ticks sdk.Ticks
			}
		}
		from := l.now()
		l.retryCall(ctx, http.MethodGet, "/v1/users/"+user+"/conversations", "", &now)
		for _, c := range now.Conversations {
			k, t := pushKey{user, c.Room}, ticksReading{c.Ticks.Delivered, c.Ticks.Read, from, l.now()}
			b.withLock(func() { b.ticks[k] = append(b.ticks[k], t) })
		}
	}
}
