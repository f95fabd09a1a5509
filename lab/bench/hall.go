//go:build linux

package bench

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
	"golang.org/x/sync/errgroup"

	sdk "muster/clients/go"
	"muster/edge/auth"
)

// hall is players on the Go client, as a game has them. Where thousands of frames a second are the point, the engine
// takes their place.
type hall struct {
	r     *runner
	t     *target
	procs *processes
	ctx   context.Context // ends with the first failure
	fail  context.CancelCauseFunc
	users atomic.Int64 // the last that has connected

	mu      sync.Mutex
	clients []*sdk.Client
}

func (r *runner) newHall(t *target) *hall {
	h := &hall{r: r, t: t}
	h.ctx, h.fail = context.WithCancelCause(r.ctx)
	return h
}

func (h *hall) close() {
	h.fail(nil)
	for _, c := range h.clients {
		c.Close()
	}
}

// scaled is a number of the full load, at that of this call.
func (r *runner) scaled(n int) int { return max(1, n*r.conns(fullLoad)/fullLoad) }

func (r *runner) token(user int) (string, error) {
	now := time.Now()
	claims := auth.Claims{User: userName(user), Issued: now, Expires: now.Add(6 * time.Hour)}
	return auth.Sign(auth.Secret(r.opt.Key), claims)
}

// dial connects one more player. wrap, if not nil, is put around each of its connections.
func (h *hall) dial(o sdk.Options, wrap func(net.Conn) net.Conn) (c *sdk.Client, err error) {
	user := int(h.users.Add(1))
	if o.Token, err = h.r.token(user); err != nil {
		return nil, err
	}
	o.Wait, o.HTTPClient = true, &http.Client{Transport: &http.Transport{
		DialContext: func(ctx context.Context, network, addr string) (net.Conn, error) {
			conn, err := new(net.Dialer).DialContext(ctx, network, addr)
			if err == nil && wrap != nil {
				conn = wrap(conn)
			}
			return conn, err
		},
	}}
	ctx, cancel := context.WithTimeout(h.ctx, lobbyPatience)
	defer cancel()
	if c, err = sdk.Dial(ctx, "ws://"+h.t.entry(user).String(), o); err == nil {
		h.mu.Lock()
		defer h.mu.Unlock()
		h.clients = append(h.clients, c)
	}
	return c, err
}

// lobbyPatience is how long anything may take before the run has failed.
const lobbyPatience = time.Minute

// try does something in time, or has the run fail.
func (h *hall) try(do func(context.Context) error) {
	ctx, cancel := context.WithTimeout(h.ctx, lobbyPatience)
	defer cancel()
	if err := do(ctx); err != nil {
		h.fail(err)
	}
}

// seated is a player in a lobby.
type seated struct {
	*sdk.Client
	lobby *sdk.Lobby
}

// table makes a lobby of a kind and fills it with new players. The first is its owner.
func (h *hall) table(size int, m *sdk.NewLobby) (all []*seated, err error) {
	for i := range size {
		p := &seated{}
		if p.Client, err = h.dial(sdk.Options{}, nil); err != nil {
			return nil, err
		}
		h.try(func(ctx context.Context) (err error) {
			if i == 0 {
				p.lobby, err = p.CreateLobby(ctx, m)
			} else {
				p.lobby, err = p.JoinLobby(ctx, &sdk.Join{Room: all[0].lobby.ID()})
			}
			return err
		})
		all = append(all, p)
		if h.ctx.Err() != nil {
			return nil, context.Cause(h.ctx)
		}
	}
	return all, nil
}

// game is a lobby with so many seats and a mode, which its owner can start at once.
func game(capacity int, mode string) *sdk.NewLobby {
	return &sdk.NewLobby{
		Kind: "game", Document: &sdk.RoomDocument{Public: fmt.Sprintf(`{"mode":%q,"n":0}`, mode)},
		Settings: &sdk.RoomSettings{Lobby: &sdk.LobbySettings{
			Capacity: new(uint32(capacity)), MinReady: new(uint32(1)), CountdownMs: new(uint64(0)),
		}},
	}
}

func ofMode(mode string) []*sdk.LobbyFilter {
	return []*sdk.LobbyFilter{{Key: "public.mode", Value: fmt.Sprintf("%q", mode)}}
}

// each does n things, 64 at a time.
func (h *hall) each(what string, n int, do func(i int) error) error {
	all, ctx := errgroup.WithContext(h.ctx)
	all.SetLimit(64)
	for i := 0; i < n && ctx.Err() == nil; i++ {
		h.r.bar.Show(what, float64(i), float64(n))
		all.Go(func() error { return do(i) })
	}
	return all.Wait()
}

// stream is something that happens so many times a second, whether or not the last one is over.
type stream struct {
	perSecond float64
	do        func(ctx context.Context, i int) error
}

// evenly is a stream of n things in a time.
func evenly(n int, d time.Duration, do func(context.Context, int) error) stream {
	return stream{(float64(n) - 0.01) / d.Seconds(), do}
}

// flow has the streams run for a time, and waits for all that they have begun.
func (h *hall) flow(what string, d time.Duration, streams ...stream) (cost, error) {
	return h.r.measured(&fleet{t: h.t}, func() error {
		var all sync.WaitGroup
		begin := time.Now()
		for _, s := range streams {
			all.Go(func() {
				for i := 0; float64(i) < s.perSecond*d.Seconds() && h.ctx.Err() == nil; i++ {
					h.sleep(time.Duration(float64(i)/s.perSecond*float64(time.Second)) - time.Since(begin))
					all.Go(func() { h.try(func(ctx context.Context) error { return s.do(ctx, i) }) })
				}
			})
		}
		for time.Since(begin) < d && h.sleep(min(d-time.Since(begin), time.Second/4)) {
			h.r.bar.Show(what, time.Since(begin).Seconds(), d.Seconds())
		}
		all.Wait()
		return context.Cause(h.ctx)
	})
}

// sleep is false if the run has ended.
func (h *hall) sleep(d time.Duration) bool {
	select {
	case <-time.After(d):
	case <-h.ctx.Done():
	}
	return h.ctx.Err() == nil
}

// times is how long something took, each time.
type times struct {
	mu  sync.Mutex
	all *hdrhistogram.Histogram // µs
}

func newTimes() *times { return &times{all: hdrhistogram.New(1, time.Hour.Microseconds(), 3)} }

func (t *times) add(d time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	_ = t.all.RecordValue(d.Microseconds())
}

// since is for a deferred call.
func (t *times) since(begin time.Time) { t.add(time.Since(begin)) }

// put reports them under a name. Without any the run has measured nothing.
func (t *times) put(res *Result, name string) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	res.set(name+"_count", float64(t.all.TotalCount()))
	res.set(name+"_p50_ms", float64(t.all.ValueAtQuantile(50))/1e3)
	res.set(name+"_p99_ms", float64(t.all.ValueAtQuantile(99))/1e3)
	if t.all.TotalCount() == 0 {
		return fmt.Errorf("no %s was measured; increase --conns or --duration", name)
	}
	return nil
}

// changeLog has the times at which the changes of some lobbies were acknowledged. Each writes its number into its
// lobby, from 1 on, so that a list which is sorted by that says how far it is.
type changeLog struct {
	mu    sync.Mutex
	acked []time.Time // zero: under way
}

func (l *changeLog) begin() (n int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.acked = append(l.acked, time.Time{})
	return len(l.acked)
}

func (l *changeLog) end(n int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.acked[n-1] = time.Now()
}

// age is for how long a list has been behind whose latest change is the one given.
func (l *changeLog) age(latest int) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	var most time.Duration
	for _, at := range l.acked[latest:] {
		if !at.IsZero() {
			most = max(most, time.Since(at))
		}
	}
	return most
}
