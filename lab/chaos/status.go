//go:build linux

package chaos

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"sync"
	"time"

	"muster/actors/link"
	sdk "muster/clients/go"
)

const (
	registers      = 6 // users whose status is written and read
	statusInterval = 300 * time.Millisecond
	probeInterval  = time.Second
	fineShards     = 2 // shards that are probed more often, to measure short pauses
	fineInterval   = 20 * time.Millisecond
	probeRate      = link.Shards + fineShards*int(time.Second/fineInterval) // per second
	maxFineProbes  = 100                                                    // in flight per shard
	probeRetry     = 100 * time.Millisecond
)

// startStatusOps writes and reads the status of a few users over HTTP, through all frontends. The users stay connected,
// because an offline user's status is hidden. Half of the reads are linearizable.
func (l *workload) startStatusOps(work, ctx context.Context) {
	for i := range registers {
		user := fmt.Sprintf("l%d", i)
		l.running.Go(func() {
			client, err := l.dial(ctx, user, sdk.Options{}, nil)
			if err != nil {
				return
			}
			<-ctx.Done()
			client.Close()
		})
		l.running.Go(func() { l.writeStatus(work, user) })
		l.running.Go(func() { l.readStatus(work, user, 1, "") })
		l.running.Go(func() { l.readStatus(work, user, 2, "?linearizable=true") })
	}
}

func (l *workload) writeStatus(work context.Context, user string) {
	for n := 1; sleep(work, statusInterval); n++ {
		op := statusOp{user: user, write: true, value: fmt.Sprint("v", n), call: l.now()}
		var none struct{}
		err := l.call(l.ctx, l.frontends[n%len(l.frontends)], callTimeout, http.MethodPost, "/v1/users/"+user+"/status",
			fmt.Sprintf(`{"state":"dnd","text":%q}`, op.value), &none)
		op.ret, op.unknown = l.now(), err != nil
		l.withLock(func() { l.ops = append(l.ops, op) })
	}
}

func (l *workload) readStatus(work context.Context, user string, shift int, how string) {
	for n := shift; sleep(work, statusInterval); n++ {
		op := statusOp{user: user, call: l.now(), linearizable: how != ""}
		var now struct{ State, Text string }
		err := l.call(l.ctx, l.frontends[n%len(l.frontends)], callTimeout, http.MethodGet, "/v1/users/"+user+how, "",
			&now)
		if err != nil || now.State == "offline" || now.State == "unknown" {
			continue
		}
		op.value, op.ret = now.Text, l.now()
		l.withLock(func() { l.ops = append(l.ops, op) })
	}
}

// startProbes writes to every shard once a second until work ends. A failed probe is retried after probeRetry, through
// the next frontend.
func (l *workload) startProbes(work context.Context) {
	for shard, user := range probeUsers() {
		l.running.Go(func() {
			sleep(work, time.Duration(shard)*probeInterval/link.Shards)
			for n := shard; work.Err() == nil; n++ {
				begin := l.now()
				if l.probeOnce(work, n, probeInterval, shard, user) {
					sleep(work, probeInterval-(l.now()-begin))
				} else {
					sleep(work, probeRetry)
				}
			}
		})
	}
}

// startFineProbes writes to a few shards every fineInterval, without waiting for earlier writes.
func (l *workload) startFineProbes(work context.Context) {
	for shard, user := range fineUsers() {
		l.running.Go(func() {
			var writes sync.WaitGroup
			defer writes.Wait()
			inFlight := make(chan struct{}, maxFineProbes)
			for n := int(shard); sleep(work, fineInterval); n++ {
				select {
				case inFlight <- struct{}{}:
				default:
					continue
				}
				writes.Go(func() {
					defer func() { <-inFlight }()
					s := send{id: newID(), user: user, body: "{}", call: l.now()}
					offset, err := l.publish(work, l.frontends[n%len(l.frontends)], probeInterval, user, s.id, s.body,
						`,"collapse_key":"probe"`)
					s.ret, s.acked, s.offset = l.now(), err == nil, offset
					l.withLock(func() { l.sends = append(l.sends, s) })
				})
			}
		})
	}
}

// fineUsers returns one user for each shard that gets fine probes.
func fineUsers() map[uint32]string {
	users := map[uint32]string{}
	for shard, user := range probeUsers() {
		if shard < fineShards {
			users[uint32(shard)] = user
		}
	}
	return users
}

// probeAll writes to every shard through every frontend, retrying until limit, and then reads each probed outbox.
func (l *workload) probeAll(ctx context.Context, limit time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	var all sync.WaitGroup
	for shard, user := range probeUsers() {
		all.Go(func() {
			for front := range l.frontends {
				for !l.probeOnce(ctx, front, 10*probeInterval, shard, user) {
					if !sleep(ctx, probeRetry) {
						return
					}
				}
			}
			if _, err := l.awaitOutboxRead(ctx, user); errors.Is(err, context.DeadlineExceeded) {
				l.recordError(user, "has an unreadable outbox", err)
			}
		})
	}
	all.Wait()
}

// probeOnce makes one write attempt, through the first frontend that accepts a connection.
func (l *workload) probeOnce(ctx context.Context, first int, limit time.Duration, shard int, user string) (ok bool) {
	s := send{id: newID(), user: user, body: "{}"}
	var err error
	for range l.frontends { // an unreachable server is no evidence about the shard
		s.call = l.now()
		front := l.frontends[first%len(l.frontends)]
		s.offset, err = l.publish(ctx, front, limit, user, s.id, s.body, `,"collapse_key":"probe"`)
		if !isDialError(err) {
			break
		}
		first++
	}
	p := probe{shard: uint32(shard), call: s.call, ret: l.now(), ok: err == nil}
	s.ret, s.acked = p.ret, p.ok
	l.withLock(func() {
		l.sends = append(l.sends, s)
		if p.ok || ctx.Err() == nil { // a canceled probe is no evidence either
			l.probes = append(l.probes, p)
		}
	})
	return p.ok
}

// isDialError reports whether the connection failed, so that no request was sent.
func isDialError(err error) bool {
	var op *net.OpError
	return errors.As(err, &op) && op.Op == "dial"
}

func shardOf(user string) uint32 { return link.ShardOf("default", link.KindUser, user) }

// probeUsers returns one user for each shard.
func probeUsers() [link.Shards]string {
	var users [link.Shards]string
	for n, found := 0, 0; found < link.Shards; n++ {
		user := fmt.Sprint("q", n)
		if s := shardOf(user); users[s] == "" {
			users[s] = user
			found++
		}
	}
	return users
}
