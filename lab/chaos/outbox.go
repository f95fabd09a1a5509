//go:build linux

package chaos

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	sdk "muster/clients/go"
)

const (
	minReceivers       = 12 // users whose outboxes are read
	sendsPerReceiver   = 5  // maximum per second
	twoDeviceUsers     = 4  // receivers who have a second device
	senders            = 4  // clients that publish over sockets; as many more use HTTP
	sendsPerSender     = 8  // concurrent sends
	readerRestart      = 15 * time.Second
	outboxReadInterval = 50 * time.Millisecond
)

// startReaders starts the devices that read outboxes until ctx ends. Each device periodically disconnects and resumes
// from its position.
func (l *workload) startReaders(ctx context.Context) {
	for i := range l.receivers {
		user := fmt.Sprintf("r%d", i)
		l.startReader(ctx, device{user, "d1"}, uint64(i))
		if i < twoDeviceUsers {
			l.startReader(ctx, device{user, "d2"}, uint64(l.receivers+i))
		}
	}
}

func (l *workload) startReader(ctx context.Context, d device, part uint64) {
	l.withLock(func() { l.devices = append(l.devices, d) })
	rnd := l.newRand(1000 + part)
	position := new(sdk.MemoryPosition)
	var last sdk.Position
	l.running.Go(func() {
		for ctx.Err() == nil {
			client, err := l.dial(ctx, d.user, sdk.Options{DeviceID: d.name, Outbox: position}, nil)
			if err != nil {
				continue
			}
			turn, cancel := context.WithTimeout(ctx, readerRestart+time.Duration(rnd.Int64N(int64(2*readerRestart))))
			for got := range client.Outbox().Deliveries(turn) {
				// The previous loop may have ended on this entry, in which case it is delivered again.
				if got.Entry == nil || got.Position != last {
					l.recordDelivery(d, got)
				}
				last = got.Position
			}
			cancel()
			client.Close()
		}
	})
}

func (l *workload) recordDelivery(d device, got sdk.Delivery) {
	s := delivery{
		device: d, epoch: got.Position.Epoch, at: l.now(), from: got.Position.Offset, to: got.Position.Offset,
		reset: got.Reset,
	}
	switch {
	case got.Entry != nil:
		s.id, s.body = got.Entry.ID, string(got.Entry.Body)
	case got.Gap != nil:
		s.from, s.to, s.reason = got.Gap.From, got.Gap.To, "gap: "+got.Gap.Reason
	}
	l.withLock(func() { l.deliveries = append(l.deliveries, s) })
}

// startSenders sends durable messages at the given rate until work ends. Sends in flight then run to completion.
func (l *workload) startSenders(work context.Context, rate int) *sync.WaitGroup {
	due := make(chan struct{}, rate)
	var sending sync.WaitGroup
	sending.Go(func() {
		defer close(due)
		tick := time.NewTicker(time.Second / time.Duration(rate))
		defer tick.Stop()
		for {
			select {
			case <-tick.C:
			case <-work.Done():
				return
			}
			select {
			case due <- struct{}{}:
			default: // the cluster is behind
			}
		}
	})
	var number atomic.Uint64
	for i := range 2 * senders {
		sending.Go(func() {
			var client *sdk.Client
			if i < senders {
				var err error
				if client, err = l.dial(l.ctx, fmt.Sprintf("s%d", i), sdk.Options{}, nil); err != nil {
					return
				}
				defer client.Close()
			}
			var workers sync.WaitGroup
			for range sendsPerSender {
				workers.Go(func() {
					for range due {
						l.sendMessage(client, number.Add(1))
					}
				})
			}
			workers.Wait()
		})
	}
	return &sending
}

// sendMessage sends one message and retries until it is stored. It uses HTTP if client is nil.
func (l *workload) sendMessage(client *sdk.Client, n uint64) {
	s := send{
		id: newID(), user: fmt.Sprintf("r%d", n%uint64(l.receivers)), body: fmt.Sprintf(`{"n":%d}`, n), call: l.now(),
	}
	ctx, cancel := context.WithTimeout(l.ctx, sendTimeout)
	defer cancel()
	var err error
	if client != nil {
		_, err = client.Publish(ctx, s.user, sdk.Message{ID: s.id, Body: json.RawMessage(s.body)})
	} else {
		s.offset, err = l.retryPublish(ctx, s)
	}
	s.ret, s.acked = l.now(), err == nil
	var sdkErr *sdk.Error
	refused := errors.Is(err, errRefused) || errors.As(err, &sdkErr) && !sdkErr.Retryable
	l.withLock(func() {
		l.sends = append(l.sends, s)
		if refused {
			l.violations = append(l.violations, fmt.Sprintf("%v: a message for %s was permanently rejected: %v",
				s.ret, s.user, err))
		}
	})
}

// retryPublish publishes over HTTP, trying the frontends in turn until the message is stored or rejected.
func (l *workload) retryPublish(ctx context.Context, s send) (offset uint64, err error) {
	for i := int(s.call); ctx.Err() == nil; i++ {
		offset, err = l.publish(ctx, l.frontends[i%len(l.frontends)], callTimeout, s.user, s.id, s.body, "")
		if err == nil || errors.Is(err, errRefused) {
			return offset, err
		}
		sleep(ctx, 2*backoffMin)
	}
	return 0, ctx.Err()
}

// countUndelivered counts the deliveries of acknowledged messages that are still outstanding.
func (l *workload) countUndelivered() (n int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	got := map[device]map[string]bool{}
	for _, d := range l.devices {
		got[d] = map[string]bool{}
	}
	for _, st := range l.deliveries {
		if st.isEntry() {
			got[st.device][st.id] = true
		}
	}
	for _, s := range l.sends {
		if !s.acked {
			continue
		}
		for _, name := range []string{"d1", "d2"} {
			if ids, ok := got[device{s.user, name}]; ok && !ids[s.id] {
				n++
			}
		}
	}
	return n
}

// pollOutboxes reads the outboxes' states through all frontends in turn, until work ends. Every second read is
// linearizable.
func (l *workload) pollOutboxes(work context.Context) {
	for n := 0; sleep(work, outboxReadInterval); n++ {
		turn := n / 2
		user := fmt.Sprintf("r%d", turn%l.receivers)
		l.readOutbox(user, l.frontends[(turn+turn/l.receivers)%len(l.frontends)], n%2 == 0)
	}
}

// awaitOutboxRead repeats a linearizable read of an outbox, through the frontends in turn, until it succeeds.
func (l *workload) awaitOutboxRead(ctx context.Context, user string) (outboxRead, error) {
	for i := l.nextFrontend.Add(1); ctx.Err() == nil; i++ {
		if r, ok := l.readOutbox(user, l.frontends[i%uint64(len(l.frontends))], true); ok {
			return r, nil
		}
		sleep(ctx, probeRetry)
	}
	return outboxRead{}, ctx.Err()
}

// readOutbox reads the state of one outbox and records the result.
func (l *workload) readOutbox(user string, front nodeSpec, linearizable bool) (_ outboxRead, ok bool) {
	r := outboxRead{user: user, call: l.now(), linearizable: linearizable, devices: map[string]uint64{}}
	path := "/v1/users/" + user + "/outbox"
	if linearizable {
		path += "?linearizable=true"
	}
	var state struct {
		Head    uint64
		Entries int
		Devices []struct {
			Device string
			Offset uint64
		}
	}
	if l.call(l.ctx, front, callTimeout, http.MethodGet, path, "", &state) != nil {
		return r, false
	}
	r.ret, r.head = l.now(), state.Head
	r.entries = state.Entries
	for _, d := range state.Devices {
		r.devices[d.Device] = d.Offset
	}
	l.withLock(func() { l.outboxReads = append(l.outboxReads, r) })
	return r, true
}
