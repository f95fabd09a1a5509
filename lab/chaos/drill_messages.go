//go:build linux

package chaos

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	sdk "muster/clients/go"
)

const backendSendEvery = 500 * time.Millisecond

// sendFrom sends a message from an app, and records it for the checkers.
func (l *workload) sendFrom(ctx context.Context, a app, to string) error {
	s := send{id: newID(), user: to, body: "1", call: l.now()}
	err := a.send(ctx, to, s.id)
	s.ret = l.now()
	s.acked = err == nil
	l.withLock(func() { l.sends = append(l.sends, s) })
	return err
}

// runBackendSender sends messages over HTTP until work ends. Even a drill whose apps cannot send thus has some.
func (l *workload) runBackendSender(work context.Context) {
	for n := uint64(0); sleep(work, backendSendEvery); n++ {
		l.sendMessage(nil, n)
	}
}

// runBackendLoad publishes messages at a fixed rate per second until work ends. It tries each only once.
func (l *workload) runBackendLoad(work context.Context, rate int, frontends []nodeSpec) {
	if rate == 0 {
		return
	}
	var sending sync.WaitGroup
	defer sending.Wait()
	begin := time.Now()
	for n := 0; sleep(work, time.Until(begin.Add(time.Duration(n)*time.Second/time.Duration(rate)))); n++ {
		sending.Go(func() {
			s := send{id: newID(), user: fmt.Sprint("r", n%recipients), body: "1", call: l.now()}
			_, err := l.publish(l.ctx, frontends[n%len(frontends)], callTimeout, s.user, s.id, s.body, "")
			s.ret = l.now()
			s.acked = err == nil
			l.withLock(func() { l.sends = append(l.sends, s) })
		})
	}
}

// readBackOutboxes delivers the messages of every recipient to a new device. A drill's recipients connect only now,
// because a delivery before the fault would not prove that the message survived it.
func (l *workload) readBackOutboxes(ctx context.Context, timeoutEach time.Duration) error {
	isRecipient := map[string]bool{}
	l.withLock(func() {
		for _, s := range l.sends {
			isRecipient[s.user] = true
		}
	})
	users := slices.Sorted(maps.Keys(isRecipient))
	ctx, abort := context.WithCancelCause(ctx)
	defer abort(nil)
	return forEach(len(users), func(i int) error {
		limited, cancel := context.WithTimeout(ctx, timeoutEach)
		defer cancel()
		if err := l.readBackOutbox(limited, users[i]); err != nil {
			abort(fmt.Errorf("read the outbox of %s: %w", users[i], err))
		}
		return context.Cause(ctx)
	})
}

func (l *workload) readBackOutbox(ctx context.Context, user string) error {
	state, err := l.awaitOutboxRead(ctx, user)
	if err != nil {
		return err
	}
	d := device{user, "d1"}
	l.withLock(func() { l.devices = append(l.devices, d) })
	if state.entries == 0 {
		return nil
	}
	client, err := l.dial(ctx, user, sdk.Options{DeviceID: d.name, Outbox: new(sdk.MemoryPosition)}, nil)
	if err != nil {
		return err
	}
	defer client.Close()
	for got := range client.Outbox().Deliveries(ctx) {
		l.recordDelivery(d, got)
		if got.Position.Offset >= state.head {
			return nil
		}
	}
	return fmt.Errorf("its last entry, %d, was not delivered", state.head)
}
