package muster

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/coder/websocket"
)

// stallRig is a connected client whose later dials can be made to hang.
type stallRig struct {
	srv   *server
	c     *Client
	p     *peer
	dials atomic.Int32 // since the first connection
	hangs atomic.Int32 // how many of them never complete
	delay atomic.Int64 // how long each of the others takes, in nanoseconds
}

func withStallRig(t *testing.T, test func(*testing.T, *stallRig)) {
	withStallRigOf(t, `,"done":true`, test)
}

// withBeatRig runs a test with a server that offers beats, once the client has asked for them.
func withBeatRig(t *testing.T, test func(*testing.T, *stallRig)) {
	withStallRigOf(t, `,"beat_ms":2000,"done":true`, func(t *testing.T, r *stallRig) {
		if !r.p.read().GetPing().GetBeats() {
			t.Fatal("the client has not asked for beats")
		}
		test(t, r)
	})
}

func withStallRigOf(t *testing.T, connectReply string, test func(*testing.T, *stallRig)) {
	bubble(t, func(t *testing.T, srv *server) {
		srv.manualPings = true
		r := &stallRig{srv: srv}
		o := srv.options()
		transport := o.HTTPClient.Transport.(*http.Transport)
		dial := transport.DialContext
		transport.DialContext = func(ctx context.Context, network, addr string) (net.Conn, error) {
			if r.dials.Add(1) <= r.hangs.Load() {
				unread, _ := net.Pipe()
				return unread, nil
			}
			if !sleep(ctx, time.Duration(r.delay.Load()), nil) {
				return nil, ctx.Err()
			}
			return dial(ctx, network, addr)
		}
		r.c, r.p, _ = srv.dial(o, connectReply)
		defer r.c.Close()
		r.dials.Store(0)
		test(t, r)
	})
}

// query starts a query for a number of users, and returns its ID.
func (r *stallRig) query(users int) uint64 {
	var ids []string
	for i := range users {
		ids = append(ids, fmt.Sprintf("%040d", i))
	}
	go r.c.Query(r.srv.t.Context(), ids...)
	return r.p.read().Id
}

func (r *stallRig) answer(id uint64) {
	r.p.send(`{"id":%d,"query":{"done":true}}`, id)
	synctest.Wait()
}

func TestLateReplyMovesTheSession(t *testing.T) {
	for hangs, within := range []time.Duration{2 * time.Second, 4 * time.Second, 5 * time.Second, 7 * time.Second} {
		withStallRig(t, func(t *testing.T, r *stallRig) {
			r.hangs.Store(int32(hangs))
			began := time.Now()
			r.query(1)
			next, connect := r.srv.next(`,"resumed":true,"done":true`)
			if next.read().GetQuery() == nil || connect.SessionId != "s1" || time.Since(began) > within {
				t.Errorf("%d dials hang: session %q after %v", hangs, connect.SessionId, time.Since(began))
			}
			r.srv.quiet(9 * time.Second) // the reply may just be slow, so the next move waits
		})
	}
}

func TestSlowNetworkKeepsItsConnection(t *testing.T) {
	withStallRig(t, func(t *testing.T, r *stallRig) {
		const roundTrip = 2500 * time.Millisecond
		r.hangs.Store(100) // a handshake takes longer than a reply
		id := r.query(1)
		probe := r.p.read().Id
		<-time.After(roundTrip - minPatience)
		r.answer(id)
		<-time.After(minPatience)
		r.p.send(`{"id":%d,"ping":{}}`, probe)
		synctest.Wait()
		for range 10 {
			id := r.query(1)
			<-time.After(roundTrip)
			r.answer(id)
		}
		<-time.After(15 * time.Second)
		if r.dials.Load() != 1 || len(r.p.in) > 0 || !r.c.Connected() {
			t.Errorf("%d dials and %d further probes, want 1 and 0", r.dials.Load(), len(r.p.in))
		}
	})
}

func TestBusyNodeGetsFewProbes(t *testing.T) {
	withStallRig(t, func(t *testing.T, r *stallRig) {
		began := time.Now()
		r.query(1)
		for range 3 {
			r.p.send(`{"id":%d,"ping":{}}`, r.p.read().Id)
		}
		if r.dials.Load() > 0 || time.Since(began) != 7*minPatience {
			t.Errorf("%d dials, and three probes in %v", r.dials.Load(), time.Since(began))
		}
	})
}

func TestLargeFramesOnAThinLine(t *testing.T) {
	withStallRig(t, func(t *testing.T, r *stallRig) {
		id := r.query(500)
		r.srv.quiet(5 * time.Second) // 21 KB go up
		w, err := r.p.ws.Writer(t.Context(), websocket.MessageText)
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprintf(w, `{"id":%d,"query":{"done":true}`, id)
		for range 12 {
			fmt.Fprint(w, strings.Repeat(" ", 4096))
			r.srv.quiet(time.Second)
		}
	})
}

func TestMissingBeatMovesTheSession(t *testing.T) {
	// In a crowd, handshakes are slow. One of 5 s is abandoned only once.
	limits := map[time.Duration]time.Duration{0: 3500, 2 * time.Second: 5500, 5 * time.Second: 11500}
	for handshake, within := range limits {
		withBeatRig(t, func(t *testing.T, r *stallRig) {
			r.delay.Store(int64(handshake))
			for range 5 {
				r.srv.quiet(2 * time.Second)
				r.p.send(`{"push":{"beat":{}}}`)
			}
			if len(r.p.in) > 0 {
				t.Error("the client has responded to beats")
			}
			began := time.Now()
			_, connect := r.srv.next(`,"resumed":true,"done":true`)
			if connect.SessionId != "s1" || time.Since(began) > within*time.Millisecond {
				t.Errorf("handshakes of %v: session %q after %v", handshake, connect.SessionId, time.Since(began))
			}
		})
	}
}

func TestListenerAbandonsASpareAtAFrozenProxy(t *testing.T) {
	withBeatRig(t, func(t *testing.T, r *stallRig) {
		r.hangs.Store(1)
		began := time.Now()
		r.srv.next(`,"resumed":true,"done":true`)
		if took := time.Since(began); took > 6500*time.Millisecond {
			t.Errorf("the session moved after %v", took)
		}
	})
}

func TestBackgroundClientExpectsNoBeats(t *testing.T) {
	withBeatRig(t, func(t *testing.T, r *stallRig) {
		go r.c.SetInactive(t.Context(), true)
		r.p.send(`{"id":%d,"client_state":{}}`, r.p.read().Id)
		r.srv.quiet(15 * time.Second)
		if len(r.p.in) > 0 {
			t.Error("the client has sent a probe")
		}
	})
}
