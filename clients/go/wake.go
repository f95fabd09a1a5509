package muster

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"sync"
	"time"

	"muster/clients/wire"
)

const (
	wakeCheckEvery = 3 * time.Second // how often to check for sleep or a network change
	minSleep       = 2 * time.Second // a smaller jump of the wall clock can be a mere adjustment
)

var errAway = errors.New("muster: no response from the server after sleep or a network change")

// checkAfterSleep pings the server of s after the machine has slept or lost the connection's local address. TCP takes
// minutes to notice a dead connection, and a missed ping half a minute. Until then the view would be outdated.
func (c *Client) checkAfterSleep(s *socket) {
	for {
		before, shown := time.Now(), wallClock()
		if !sleep(s.ctx, wakeCheckEvery, s.retired) {
			return
		}
		slept := wallClock().Sub(shown) - time.Since(before) // the monotonic clock stops during sleep
		if slept < minSleep && (!s.local.IsValid() || hasAddress(s.local)) {
			continue
		}
		ctx, cancel := context.WithTimeout(s.ctx, shortTimeout)
		err := s.start(ctx, &wire.Command{Method: &wire.Command_Ping{Ping: &wire.Ping{}}}, ignoreReply).wait(ctx)
		cancel()
		if errors.Is(err, context.DeadlineExceeded) {
			s.drop(errAway)
		}
	}
}

// Tests replace these functions.
var (
	wallClock  = func() time.Time { return time.Now().Round(0) }
	hasAddress = new(addresses).has
)

// addresses caches this machine's IP addresses for all clients in the process.
type addresses struct {
	mu   sync.Mutex
	read time.Time
	list map[netip.Addr]bool // empty if they are unknown
}

func (a *addresses) has(ip netip.Addr) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if time.Since(a.read) >= wakeCheckEvery {
		a.read, a.list = time.Now(), map[netip.Addr]bool{}
		all, _ := net.InterfaceAddrs()
		for _, one := range all {
			if prefix, err := netip.ParsePrefix(one.String()); err == nil {
				a.list[prefix.Addr().Unmap()] = true
			}
		}
	}
	return len(a.list) == 0 || a.list[ip]
}

// addressOf returns a connection's local address. It returns the zero Addr for loopback, which cannot be lost.
func addressOf(conn net.Conn) netip.Addr {
	from, err := netip.ParseAddrPort(conn.LocalAddr().String())
	if ip := from.Addr().Unmap().WithZone(""); err == nil && !ip.IsLoopback() {
		return ip
	}
	return netip.Addr{}
}
