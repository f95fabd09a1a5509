//go:build unix

package tlsconn

import (
	"os"
	"runtime"
	"sync"
	"sync/atomic"
	"syscall"
)

// yielder lets a goroutine wait until the runtime has polled the network.
//
// The runtime polls when a processor has nothing to run, and otherwise only every 10 ms. So runtime.Gosched alone would
// leave sockets unread during a storm of handshakes. A yielder writes to a pipe and waits until the runtime reports
// the pipe as readable. The same poll wakes the goroutines of all sockets that have data.
type yielder struct {
	r, w *os.File
	raw  syscall.RawConn // of r

	mu    sync.Mutex // its holder uses the pipe
	polls atomic.Uint64
}

func newYielder() (y *yielder, err error) {
	y = new(yielder)
	if y.r, y.w, err = os.Pipe(); err != nil {
		return nil, err
	}
	y.raw, _ = y.r.SyscallConn() // fails only for a nil file
	return y, nil
}

func (y *yielder) yield() {
	y.awaitPoll()
	runtime.Gosched() // the goroutines that the poll has woken go first
}

// awaitPoll waits for a poll. Concurrent callers share one.
func (y *yielder) awaitPoll() {
	before := y.polls.Load()
	y.mu.Lock()
	defer y.mu.Unlock()
	if y.polls.Load() != before {
		return
	}
	var b [1]byte
	written := false
	_ = y.raw.Read(func(fd uintptr) (done bool) {
		if written {
			_, _ = syscall.Read(int(fd), b[:])
			return true
		}
		_, err := y.w.Write(b[:])
		written = true
		return err != nil
	})
	y.polls.Add(1)
}

func (y *yielder) close() {
	_ = y.r.Close()
	_ = y.w.Close()
}
