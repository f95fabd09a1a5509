package netpoll

import (
	"errors"
	"net"
	"os"
	"sync"
	"syscall"
	"unsafe"

	"muster/edge/transport/tlsconn"
	"muster/internal/nonblock"
	"muster/internal/platform"
)

const (
	edgeTriggered = 1 << 31 // EPOLLET, which package syscall defines as a negative number
	interest      = syscall.EPOLLIN | syscall.EPOLLRDHUP | edgeTriggered
	hangup        = syscall.EPOLLRDHUP | syscall.EPOLLHUP | syscall.EPOLLERR
	batch         = 256
)

// Handler is notified when its socket may be readable. If ended is true, the peer has closed its side or the socket has
// failed, and the handler must call Conn.End before it reads. Readable must not block. A call may be spurious.
type Handler interface{ Readable(ended bool) }

// Poller waits for many sockets in one goroutine.
type Poller struct {
	epoll *os.File
	raw   syscall.RawConn
	done  chan struct{}

	mu       sync.RWMutex
	handlers []Handler // by descriptor
}

// New starts a poller.
func New() (*Poller, error) {
	fd, err := syscall.EpollCreate1(syscall.EPOLL_CLOEXEC)
	if err != nil {
		return nil, os.NewSyscallError("epoll_create1", err)
	}
	if err := syscall.SetNonblock(fd, true); err != nil {
		syscall.Close(fd)
		return nil, os.NewSyscallError("setnonblock", err)
	}
	p := &Poller{epoll: os.NewFile(uintptr(fd), "epoll"), done: make(chan struct{})}
	if p.raw, err = p.epoll.SyscallConn(); err != nil {
		p.epoll.Close()
		return nil, err
	}
	go p.loop()
	return p, nil
}

// Close stops the poller. The handlers of registered sockets get no more calls.
func (p *Poller) Close() error {
	err := p.epoll.Close()
	<-p.done
	return err
}

// Add registers c. If c has no descriptor to poll, Add registers nothing and returns false. Call Remove before closing
// c, so that its handler is released.
func (p *Poller) Add(c net.Conn, h Handler) (ok bool, err error) {
	raw := rawConn(c)
	if raw == nil {
		return false, nil
	}
	var failed error
	err = raw.Control(func(fd uintptr) {
		p.setHandler(int(fd), h)
		ev := syscall.EpollEvent{Events: interest, Fd: int32(fd)}
		if failed = p.control(syscall.EPOLL_CTL_ADD, int(fd), &ev); failed != nil {
			p.setHandler(int(fd), nil)
		}
	})
	return err == nil && failed == nil, errors.Join(err, failed)
}

// Remove releases c's handler. It must be called before c is closed.
func (p *Poller) Remove(c net.Conn) {
	raw := rawConn(c)
	if raw == nil {
		return
	}
	raw.Control(func(fd uintptr) { p.setHandler(int(fd), nil) }) // closing the descriptor removes it from the epoll set
}

// control calls epoll_ctl, and keeps the epoll descriptor open during the call.
func (p *Poller) control(op, fd int, ev *syscall.EpollEvent) error {
	var failed error
	err := p.raw.Control(func(epoll uintptr) { failed = syscall.EpollCtl(int(epoll), op, fd, ev) })
	return errors.Join(err, os.NewSyscallError("epoll_ctl", failed))
}

func (p *Poller) setHandler(fd int, h Handler) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if fd >= len(p.handlers) {
		grown := make([]Handler, max(fd+1, 2*len(p.handlers)))
		copy(grown, p.handlers)
		p.handlers = grown
	}
	p.handlers[fd] = h
}

func (p *Poller) loop() {
	defer close(p.done)
	var events [batch]syscall.EpollEvent
	// When poll returns false, Read waits for the next event. A partial batch means that no events are left.
	poll := func(fd uintptr) (more bool) {
		// This call does not block, so it can bypass the scheduler; see package nonblock.
		n, _, errno := syscall.RawSyscall6(syscall.SYS_EPOLL_PWAIT, fd,
			uintptr(unsafe.Pointer(&events)), batch, 0, 0, 0)
		if errno != 0 {
			return errno == syscall.EINTR
		}
		p.dispatch(events[:n])
		return n == batch
	}
	for p.raw.Read(poll) == nil {
	}
}

func (p *Poller) dispatch(events []syscall.EpollEvent) {
	p.mu.RLock()
	defer p.mu.RUnlock()
	for _, e := range events {
		if fd := int(e.Fd); fd < len(p.handlers) && p.handlers[fd] != nil {
			p.handlers[fd].Readable(e.Events&hangup != 0)
		}
	}
}

// rawConn returns c's underlying descriptor, or nil if it has none that can be polled.
func rawConn(c net.Conn) syscall.RawConn {
	if !platform.Linux { // in a test
		return nil
	}
	if w, ok := c.(*Conn); ok {
		c = w.Conn
	}
	if t, ok := c.(*tlsconn.Conn); ok {
		c = t.NetConn()
	}
	return nonblock.Of(c)
}

// peek reports whether a read of the descriptor would return immediately, with data, EOF or an error.
func (c *Conn) peek() bool {
	raw := rawConn(c)
	if raw == nil {
		return true
	}
	var b [1]byte
	blocked := false
	err := raw.Control(func(fd uintptr) {
		_, _, err := syscall.Recvfrom(int(fd), b[:], syscall.MSG_PEEK|syscall.MSG_DONTWAIT)
		blocked = err == syscall.EAGAIN
	})
	return err != nil || !blocked
}
