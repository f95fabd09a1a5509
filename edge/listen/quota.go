package listen

import (
	"log/slog"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// Files that each port leaves to what matters more. A store that can open none is as good as broken, and a node that
// nobody can reach as good as dead. So clients are refused first, and the store's part no connection gets.
const (
	leftByCluster = 640
	leftByAPI     = leftByCluster + 256
	leftByClients = leftByAPI + 128
	storeFiles    = 512 // of those left by all; the others are for what it opens for a moment
)

// part is how many of these files there are where the process may have few: then connections of clients get half.
func part(files, limit int) int { return min(limit, 2*leftByClients) * files / (2 * leftByClients) }

// StoreFiles is how many files the store may keep open.
func StoreFiles() int { return part(storeFiles, maxFiles()) }

// Quotas divide the files that the process may have open.
type Quotas struct{ Clients, API, Cluster *Quota }

// NewQuotas makes the quotas of a process.
func NewQuotas(log *slog.Logger) Quotas {
	return Quotas{
		Clients: &Quota{Port: "listen", left: leftByClients, log: log},
		API:     &Quota{Port: "api-listen", left: leftByAPI, log: log},
		Cluster: &Quota{Port: "cluster", left: leftByCluster, log: log},
	}
}

// Quota decides which connections a port may keep. A new one gets the lowest descriptor that is free: if that is among
// the last ones, only files of others are left. The limit may change while the process runs. A nil Quota admits all.
type Quota struct {
	Port    string
	Refused atomic.Uint64

	left int
	log  *slog.Logger
	said atomic.Int64 // Unix s

	mu   sync.Mutex
	idle map[net.Conn]struct{} // HTTP connections between two requests
}

// sayEvery is how often the log may say that connections are refused.
const sayEvery = 10 // s

// Admit reports whether a connection that was just accepted may stay. One that may not is closed.
func (q *Quota) Admit(conn net.Conn) bool {
	if q == nil {
		return true
	}
	limit := maxFiles()
	if descriptor(conn) < limit-part(q.left, limit) || q.makeRoom() {
		return true
	}
	if t, ok := conn.(interface{ SetLinger(int) error }); ok {
		_ = t.SetLinger(0)
	}
	_ = conn.Close()
	refused, now, said := q.Refused.Add(1), time.Now().Unix(), q.said.Load()
	if now-said >= sayEvery && q.said.CompareAndSwap(said, now) {
		q.log.Warn("rejecting connections because the process is near its open file limit; raise the limit "+
			"(LimitNOFILE, ulimit -n)",
			"port", q.Port, "refused", refused, "limit", limit)
	}
	return false
}

// ConnState is for the HTTP server behind the port. What is idle there makes room for new connections.
func (q *Quota) ConnState(conn net.Conn, state http.ConnState) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if state != http.StateIdle {
		delete(q.idle, conn)
		return
	}
	if q.idle == nil {
		q.idle = map[net.Conn]struct{}{}
	}
	q.idle[conn] = struct{}{}
}

// makeRoom closes an idle connection, if there is one.
func (q *Quota) makeRoom() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	for conn := range q.idle {
		delete(q.idle, conn)
		_ = conn.Close()
		return true
	}
	return false
}

func descriptor(conn net.Conn) (n int) {
	c, ok := conn.(syscall.Conn)
	if !ok {
		return 0
	}
	if raw, err := c.SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) { n = int(fd) })
	}
	return n
}

// Guard accepts only what q admits.
func (q *Quota) Guard(ln net.Listener) net.Listener { return guarded{ln, q} }

type guarded struct {
	net.Listener
	quota *Quota
}

func (g guarded) Accept() (net.Conn, error) {
	for {
		conn, err := g.Listener.Accept()
		if err != nil || g.quota.Admit(conn) {
			return conn, err
		}
	}
}
