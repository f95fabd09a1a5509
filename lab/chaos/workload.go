//go:build linux

package chaos

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	sdk "muster/clients/go"
	"muster/edge/auth"
	"muster/lab/balancer"
)

const (
	dialTimeout = time.Second     // for the HTTP API
	callTimeout = 3 * time.Second // for one HTTP request
	sendTimeout = time.Minute     // for one message, over all attempts
	backoffMin  = 50 * time.Millisecond
	backoffMax  = time.Second
	arrivalRate = 300 // users who connect per second at the start
)

// history is everything that a campaign records for its checkers. Use withLock to access it.
type history struct {
	start time.Time

	mu          sync.Mutex
	sends       []send
	devices     []device
	deliveries  []delivery
	ops         []statusOp
	outboxReads []outboxRead
	views       []observedView
	roomViews   []observedView // occupants entering and leaving rooms
	spans       []nodeSpan     // stays: from a client's first connect until its user really leaves
	connects    []nodeSpan     // how long users waited to connect or reconnect
	probes      []probe
	samples     []sample
	faults      []faultSpan
	violations  []string

	absences  []absence
	failures  []Failure
	overloads []overloadSpan
	lost      []lostConnection
}

func (r *history) now() time.Duration { return time.Since(r.start) }

func (r *history) withLock(f func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f()
}

func (r *history) recordLostConnection(user string, cause error) {
	r.withLock(func() { r.lost = append(r.lost, lostConnection{user, r.now(), fmt.Sprint(cause)}) })
}

// workload is the state shared by all clients that use the cluster.
type workload struct {
	*history
	frontends    []nodeSpec
	url          string            // to which clients connect
	transport    http.RoundTripper // reaches url: the built-in balancer, or the way to a real proxy
	seed         uint64
	http         *http.Client
	running      sync.WaitGroup
	ctx          context.Context // the campaign's context, which outlasts all clients
	delays       *delayTracker
	chat         *chatHistory
	lists        sync.Map      // user → *sdk.ConversationList of their current client, which may be nil
	nextFrontend atomic.Uint64 // round-robin counter

	receivers int           // users whose outboxes are read
	arrival   time.Duration // period over which the users first connect
}

func newWorkload(ctx context.Context, r *history, frontends []nodeSpec, o Options) *workload {
	arrival := max(3*time.Second, time.Duration(o.Sessions)*time.Second/arrivalRate)
	return &workload{
		history: r, receivers: max(minReceivers, o.Sends/sendsPerReceiver),
		frontends: frontends, url: clientURL, transport: newBalancer(frontends, false), seed: o.Seed, ctx: ctx,
		delays: newDelayTracker(r.now), chat: newChatHistory(r.now), arrival: arrival,
		http: &http.Client{Transport: &http.Transport{
			DialContext: (&net.Dialer{Timeout: dialTimeout}).DialContext, MaxIdleConnsPerHost: 100,
			IdleConnTimeout: 3 * time.Second, // idle connections would look like a leak in the server
		}},
	}
}

// newBalancer returns a balancer that, like nginx, has no health checks, and avoids a server after a failed request.
func newBalancer(frontends []nodeSpec, probeFirst bool) http.RoundTripper {
	var servers []balancer.Addresses
	for _, p := range frontends {
		servers = append(servers, balancer.Addresses{balancer.Clients: p.listen()})
	}
	options := balancer.Options{ConnectTimeout: proxyTimeout, AvoidFor: 10 * time.Second, ProbeFirst: probeFirst}
	return balancer.New(servers, options).Transport(balancer.Clients)
}

// newRand returns a random source for one part of the workload. It depends only on the seed and part.
func (l *workload) newRand(part uint64) *rand.Rand { return rand.New(rand.NewPCG(l.seed, part)) }

// errKeptOffline is the dial error of a user who is not allowed to reconnect.
var errKeptOffline = errors.New("stays away")

// balancedClient returns an HTTP client that dials through the balancer. Dials fail while keptOffline, which may be
// nil, is true.
func (l *workload) balancedClient(keptOffline *atomic.Bool) *http.Client {
	return &http.Client{Transport: gatedTransport{l.transport, keptOffline}}
}

type gatedTransport struct {
	next        http.RoundTripper
	keptOffline *atomic.Bool
}

func (t gatedTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	if t.keptOffline != nil && t.keptOffline.Load() {
		return nil, errKeptOffline
	}
	return t.next.RoundTrip(r)
}

// clientURL has a placeholder host, because the balancer chooses the server.
const clientURL = "ws://muster.invalid/v1/ws"

func token(user string) string {
	t, err := auth.Sign(auth.Secret(tokenKey), auth.Claims{
		User: user, Issued: time.Now().Add(-time.Minute), Expires: time.Now().Add(48 * time.Hour), Caps: auth.All(),
	})
	if err != nil {
		panic(err) // the key is a constant
	}
	return t
}

// dial connects a user, retrying until ctx ends. It cannot connect while keptOffline, which may be nil, is true.
func (l *workload) dial(
	ctx context.Context, user string, o sdk.Options, keptOffline *atomic.Bool,
) (*sdk.Client, error) {
	o.Token, o.Wait, o.HTTPClient = token(user), true, l.balancedClient(keptOffline)
	o.Backoff.Max = backoffMax // notice recovery quickly; the SDK's other defaults stay
	if o.DeviceID == "" {
		o.DeviceID = "d1"
	}
	client, err := sdk.Dial(ctx, l.url, o)
	if err != nil && ctx.Err() == nil {
		l.withLock(func() {
			l.violations = append(l.violations, fmt.Sprintf("%v: %s was permanently rejected: %v", l.now(), user, err))
		})
		sleep(ctx, backoffMax)
	}
	if err == nil {
		l.running.Go(func() { l.monitorClient(user, client) })
	}
	return client, err
}

// monitorClient waits for a client to end, and records a violation if a server rejected it permanently.
func (l *workload) monitorClient(user string, client *sdk.Client) {
	select {
	case <-client.Done():
	case <-l.ctx.Done():
	}
	if err := client.Err(); err != nil && !errors.Is(err, sdk.ErrClosed) {
		l.withLock(func() {
			l.violations = append(l.violations, fmt.Sprintf("%v: the client of %s gave up: %v", l.now(), user, err))
		})
	}
}

// errRefused marks a response that is not retryable.
var errRefused = errors.New("refused")

// call sends one HTTP API request to a server and decodes the response into answer.
func (l *workload) call(
	ctx context.Context, front nodeSpec, limit time.Duration, method, path, body string, answer any,
) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, method, front.api()+path, strings.NewReader(body))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("Authorization", "Bearer "+apiKey)
	resp, err := l.http.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	data, err := io.ReadAll(resp.Body)
	switch {
	case err != nil:
		return err
	case resp.StatusCode >= 500 || resp.StatusCode == http.StatusTooManyRequests:
		return fmt.Errorf("%s: %s", resp.Status, data)
	case resp.StatusCode == http.StatusNoContent:
		return nil
	case resp.StatusCode != http.StatusOK:
		return fmt.Errorf("%w: %s %s: %s: %s", errRefused, method, path, resp.Status, data)
	}
	return json.Unmarshal(data, answer)
}

// publishReply is the response to a publish to one user.
type publishReply struct {
	Results []struct {
		Offset uint64 `json:"offset"`
		Error  *struct {
			Name      string `json:"name"`
			Retryable bool   `json:"retryable"`
		} `json:"error"`
	} `json:"results"`
}

// publish makes one attempt over HTTP.
func (l *workload) publish(
	ctx context.Context, front nodeSpec, limit time.Duration, user, id, body, more string,
) (offset uint64, err error) {
	var a publishReply
	err = l.call(ctx, front, limit, http.MethodPost, "/v1/publish",
		fmt.Sprintf(`{"users":[%q],"client_id":%q,"body":%s%s}`, user, id, body, more), &a)
	switch {
	case err != nil:
		return 0, err
	case len(a.Results) != 1:
		return 0, fmt.Errorf("%w: %d results", errRefused, len(a.Results))
	case a.Results[0].Error != nil && a.Results[0].Error.Retryable:
		return 0, errors.New(a.Results[0].Error.Name)
	case a.Results[0].Error != nil:
		return 0, fmt.Errorf("%w: %s", errRefused, a.Results[0].Error.Name)
	}
	return a.Results[0].Offset, nil
}

func newID() string { return uuid.Must(uuid.NewV7()).String() }
