//go:build linux

package bench

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
)

const (
	posterCount = 256 // requests in flight, at most
	posterRooms = 1000
)

// posters send messages to random rooms through the HTTP API of all nodes of a cluster, as a backend does.
type posters struct {
	r     *runner
	nodes []*target
	conns []*posterConn
}

type posterConn struct {
	net.Conn
	replies *bufio.Reader
}

// posted is the result of one run of posters. Its work is the number of stored messages.
type posted struct {
	sample
	latency  *times
	rejected int64 // requests that were repeated because the server was busy
}

// withPosters calls run with the posters of a new cluster.
func (r *runner) withPosters(run func(*posters) error) error {
	return r.withProcesses(cmp.Or(r.opt.Cores, 3), 0, func(cluster *processes) error {
		p, err := r.newPosters(cluster)
		if err != nil {
			return err
		}
		defer p.close()
		return run(p)
	})
}

// newPosters creates the rooms, with ten members each, and opens the connections.
func (r *runner) newPosters(cluster *processes) (*posters, error) {
	p := &posters{r: r, nodes: cluster.cores}
	err := r.newHall(nil).each("creating rooms", posterRooms, func(room int) error {
		return p.nodes[room%len(p.nodes)].makeRoom(room, 10, func(i int) int { return room*10 + i })
	})
	for i := 0; i < posterCount && err == nil; i++ {
		var conn net.Conn
		if conn, err = net.Dial("tcp", strings.TrimPrefix(p.nodes[i%len(p.nodes)].api, "http://")); err == nil {
			p.conns = append(p.conns, &posterConn{conn, bufio.NewReader(conn)})
		}
	}
	if err != nil {
		p.close()
	}
	return p, err
}

func (p *posters) close() {
	for _, conn := range p.conns {
		_ = conn.Close()
	}
}

// run sends perSecond messages a second for a time, or as many as the cluster takes if that is 0. At a fixed rate,
// latency counts from when a message was due, so a stall also counts for those that wait for a connection.
func (p *posters) run(d time.Duration, perSecond float64) (posted, error) {
	var started, stored, rejected atomic.Int64
	latency := newTimes()
	all, ctx := errgroup.WithContext(p.r.ctx)
	cpu, begin := cpuOf(p.nodes), time.Now()
	for _, conn := range p.conns {
		all.Go(func() error {
			for ctx.Err() == nil && time.Since(begin) < d {
				due := time.Now()
				if perSecond > 0 {
					due = begin.Add(time.Duration(float64(started.Add(1)) / perSecond * float64(time.Second)))
					<-time.After(time.Until(due))
				}
				if err := conn.store(ctx, &rejected); err != nil {
					return err
				}
				latency.since(due)
				stored.Add(1)
			}
			return ctx.Err()
		})
	}
	err := all.Wait()
	c := cost{wall: time.Since(begin), cpu: cpuOf(p.nodes) - cpu}
	return posted{sample{c, float64(stored.Load())}, latency, rejected.Load()}, err
}

// store sends one message, and repeats it while the server is busy.
func (c *posterConn) store(ctx context.Context, rejected *atomic.Int64) error {
	body := fmt.Sprintf(`{"client_id":%q,"body":%q}`, clientID(), randomText())
	request := fmt.Appendf(nil, "POST /v1/rooms/bench:%d/messages HTTP/1.1\r\nHost: bench\r\n"+
		"Authorization: Bearer %s\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s",
		rand.IntN(posterRooms), childKey, len(body), body)
	_ = c.SetDeadline(time.Now().Add(lobbyPatience))
	for ctx.Err() == nil {
		if _, err := c.Write(request); err != nil {
			return err
		}
		reply, err := http.ReadResponse(c.replies, nil)
		if err != nil {
			return err
		}
		text, err := io.ReadAll(reply.Body)
		if err != nil || reply.StatusCode == http.StatusOK {
			return err
		}
		if reply.Header.Get("Retry-After") == "" {
			return errors.New(reply.Status + ": " + string(text))
		}
		rejected.Add(1)
		<-time.After(10 * time.Millisecond)
	}
	return ctx.Err()
}

// randomText returns a message body that does not compress better than real text.
func randomText() string {
	text := make([]byte, sendBody-2)
	for i := range text {
		text[i] = " etaoinshrdlucmw"[rand.IntN(16)]
	}
	return string(text)
}
