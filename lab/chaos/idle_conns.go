//go:build linux

package chaos

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"
)

const (
	freeFiles = 512 // descriptors that the server may open beyond those already open
	idleConns = 2 * freeFiles
)

// exhaustDescriptors opens more idle connections to a server than it has file descriptors. Its API must keep
// responding.
func (c *campaign) exhaustDescriptors(ctx context.Context, n *node, hold time.Duration) error {
	restore, err := limitOpenFiles(n.pid())
	if err != nil {
		return err
	}
	defer restore()
	ctx, cancel := context.WithTimeout(ctx, hold)
	defer cancel()
	var all sync.WaitGroup
	defer all.Wait()
	for range idleConns {
		all.Go(func() {
			for ctx.Err() == nil {
				holdIdleConn(ctx, n.listen())
				sleep(ctx, time.Second)
			}
		})
	}
	client := http.Client{Timeout: callTimeout, Transport: &http.Transport{DisableKeepAlives: true}}
	for sleep(ctx, time.Second) {
		resp, err := client.Get(n.api() + "/healthz")
		if err != nil {
			return fmt.Errorf("%s does not respond while idle connections flood it: %w", n.name, err)
		}
		resp.Body.Close()
	}
	return nil
}

// holdIdleConn connects, sends nothing, and waits until the server closes the connection or ctx ends.
func holdIdleConn(ctx context.Context, addr string) {
	var d net.Dialer
	conn, err := d.DialContext(ctx, "tcp", addr)
	if err != nil {
		return
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	_, _ = io.Copy(io.Discard, conn)
}

// limitOpenFiles lowers a process's limit on open files until restore is called.
func limitOpenFiles(pid int) (restore func(), err error) {
	p, err := procfs.NewProc(pid)
	if err != nil {
		return nil, err
	}
	open, err := p.FileDescriptorsLen()
	if err != nil {
		return nil, err
	}
	var before unix.Rlimit
	if err := unix.Prlimit(pid, unix.RLIMIT_NOFILE, nil, &before); err != nil {
		return nil, err
	}
	few := unix.Rlimit{Cur: min(before.Cur, uint64(open+freeFiles)), Max: before.Max}
	if err := unix.Prlimit(pid, unix.RLIMIT_NOFILE, &few, nil); err != nil {
		return nil, err
	}
	return func() { _ = unix.Prlimit(pid, unix.RLIMIT_NOFILE, &before, nil) }, nil
}
