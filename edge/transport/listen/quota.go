package listen

import (
	"crypto/tls"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"muster/internal/repeats"
)

// The number of file descriptors that each port leaves free for more important uses. A node is useless if its store
// cannot open files or its peers cannot reach it. So clients are rejected first, and no connection may use the store's
// share.
const (
	leftByCluster = 640
	leftByAPI     = leftByCluster + 256
	leftByClients = leftByAPI + 128
	storeFiles    = 512 // part of leftByCluster; the rest is for files that are opened briefly
)

// scaleToLimit scales a reserve down if the process has a low limit on open files, so that clients still get half of
// the limit.
func scaleToLimit(files, limit int) int {
	return min(limit, 2*leftByClients) * files / (2 * leftByClients)
}

// StoreFiles returns how many files the store may keep open.
func StoreFiles() int {
	limit := maxFiles()
	return scaleToLimit(storeFiles, limit) + extraStoreFiles(limit)
}

// extraStoreFiles returns what the store gets of a high limit, beyond storeFiles.
func extraStoreFiles(limit int) int { return min(max(limit-16<<10, 0)/32, 64<<10) }

// Quotas divides the process's file descriptors among its ports.
type Quotas struct{ Clients, API, Cluster *Quota }

// NewQuotas returns the quotas of a process. hasStore is false for an edge node.
func NewQuotas(log *slog.Logger, hasStore bool) Quotas {
	q := Quotas{
		Clients: newQuota("listen", leftByClients, log),
		API:     newQuota("api-listen", leftByAPI, log),
		Cluster: newQuota("cluster", leftByCluster, log),
	}
	q.Clients.hasStore, q.API.hasStore, q.Cluster.hasStore = hasStore, hasStore, hasStore
	return q
}

func newQuota(port string, left int, log *slog.Logger) *Quota {
	return &Quota{Port: port, left: left, log: log, warnings: repeats.Filter{Interval: warnInterval, MaxKeys: 1}}
}

// Quota decides which connections a port may keep. The kernel gives a new connection the lowest free descriptor, so a
// descriptor close to the limit means that only the reserve is left. The limit may change while the process runs. A nil
// Quota admits every connection.
type Quota struct {
	Port    string
	Refused atomic.Uint64

	left     int
	hasStore bool
	log      *slog.Logger
	warnings repeats.Filter

	mu   sync.Mutex
	idle map[net.Conn]struct{} // HTTP connections that are between requests
}

// warnInterval is the minimum time between warnings about rejected connections.
const warnInterval = 10 * time.Second

// usable returns how many of the limit's descriptors the port may use.
func (q *Quota) usable(limit int) int {
	n := limit - scaleToLimit(q.left, limit)
	if q.hasStore {
		n -= extraStoreFiles(limit)
	}
	return n
}

// Admit reports whether a newly accepted connection is within the quota. If it is not, Admit closes it.
func (q *Quota) Admit(conn net.Conn) bool {
	if q == nil {
		return true
	}
	limit := maxFiles()
	if descriptor(conn) < q.usable(limit) || q.closeIdleConn() {
		return true
	}
	if t, ok := conn.(interface{ SetLinger(int) error }); ok {
		_ = t.SetLinger(0)
	}
	_ = conn.Close()
	refused := q.Refused.Add(1)
	if _, ok := q.warnings.Allow(""); ok {
		q.log.Warn("rejecting connections because the process is near its open file limit; raise the limit "+
			"(LimitNOFILE, ulimit -n)",
			"port", q.Port, "refused", refused, "limit", limit)
	}
	return false
}

// ConnState is the http.Server.ConnState hook for the port. It tracks idle connections, which Admit closes to make room
// for new ones.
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

// closeIdleConn closes one idle connection, and reports whether there was one.
func (q *Quota) closeIdleConn() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	for conn := range q.idle {
		delete(q.idle, conn)
		if secured, ok := conn.(*tls.Conn); ok {
			conn = secured.NetConn() // its own Close can block while it writes an alert
		}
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

// Guard returns a listener that accepts only the connections that q admits.
func (q *Quota) Guard(ln net.Listener) net.Listener { return quotaListener{ln, q} }

type quotaListener struct {
	net.Listener
	quota *Quota
}

func (g quotaListener) Accept() (net.Conn, error) {
	for {
		conn, err := g.Listener.Accept()
		if err != nil || g.quota.Admit(conn) {
			return conn, err
		}
	}
}
