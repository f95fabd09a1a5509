//go:build linux

package chaos

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"os"
	"os/exec"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"
)

const (
	shaperTable   = "100"                  // the routing table that sends packets to the device
	laneLength    = 10000                  // maximum packets in flight in one direction
	maxQueueDelay = 500 * time.Millisecond // packets that would queue longer for bandwidth are dropped
)

// shaper delays, drops and rate-limits packets in the router. It uses a TUN device, because many kernels lack netem.
type shaper struct {
	tun     *os.File
	link    atomic.Pointer[slowLink]
	lanes   [2]lane // from the slow node, and to it
	running sync.WaitGroup
}

// slowLink is the degraded link of one node.
type slowLink struct {
	linkQuality
	node netip.Addr
}

// lane is one direction of a slowLink.
type lane struct {
	queue chan packet
	free  time.Time // when the link finishes sending the packets that it has accepted
	last  time.Time // when the latest packet is due, so that packets are never reordered
}

type packet struct {
	data []byte
	due  time.Time
}

// openShaper creates the TUN device and moves it into the router's namespace.
func openShaper(router, tunName string) (*shaper, error) {
	fd, err := unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil, fmt.Errorf("/dev/net/tun: %w", err)
	}
	req, err := unix.NewIfreq(tunName)
	if err == nil {
		req.SetUint16(unix.IFF_TUN | unix.IFF_NO_PI)
		err = unix.IoctlIfreq(fd, unix.TUNSETIFF, req)
	}
	l := &shaper{tun: os.NewFile(uintptr(fd), tunName)} // the descriptor is pollable only after TUNSETIFF
	if err == nil {
		// With the default queue of 500 packets, the device would drop bursts on a link that should lose nothing.
		err = ipSteps(
			[]string{"link", "set", tunName, "netns", router},
			[]string{"-n", router, "link", "set", tunName, "up", "txqueuelen", strconv.Itoa(laneLength)},
			[]string{"-n", router, "route", "add", "default", "dev", tunName, "table", shaperTable},
		)
	}
	if err == nil { // reinjected packets would fail the reverse path filter
		err = exec.Command("ip", "netns", "exec", router, "sh", "-c",
			"for c in all "+tunName+"; do echo 0 > /proc/sys/net/ipv4/conf/$c/rp_filter; done").Run()
	}
	if err != nil {
		l.tun.Close()
		return nil, err
	}
	l.running.Go(l.readPackets)
	for i := range l.lanes {
		l.lanes[i].queue = make(chan packet, laneLength)
		l.running.Go(func() { l.forwardPackets(l.lanes[i].queue) })
	}
	return l, nil
}

func (l *shaper) close() {
	l.tun.Close()
	l.running.Wait()
}

// readPackets distributes packets to the lanes until the device is closed.
func (l *shaper) readPackets() {
	defer func() {
		for i := range l.lanes {
			close(l.lanes[i].queue)
		}
	}()
	buf := make([]byte, 1<<16)
	for {
		size, err := l.tun.Read(buf)
		if err != nil {
			return
		}
		link := l.link.Load()
		if link == nil || size < 20 || buf[0]>>4 != 4 {
			continue
		}
		lane := &l.lanes[0]
		if src, _ := netip.AddrFromSlice(buf[12:16]); src != link.node {
			lane = &l.lanes[1]
		}
		lane.enqueue(link.linkQuality, buf[:size])
	}
}

func (l *lane) enqueue(q linkQuality, data []byte) {
	now := time.Now()
	sent := now
	if l.free.After(now) {
		sent = l.free
	}
	if q.rate > 0 {
		sent = sent.Add(time.Duration(len(data)) * time.Second / time.Duration(q.rate))
	}
	if sent.Sub(now) > maxQueueDelay || rand.Float64() < q.loss {
		return
	}
	l.free = sent
	due := sent.Add(q.delay + time.Duration(rand.Int64N(int64(q.delay/2)+1)))
	if due.Before(l.last) {
		due = l.last
	}
	l.last = due
	select {
	case l.queue <- packet{append([]byte(nil), data...), due}:
	default:
	}
}

// forwardPackets writes each packet of a lane back to the device when it is due.
func (l *shaper) forwardPackets(queue <-chan packet) {
	for p := range queue {
		time.Sleep(time.Until(p.due))
		_, _ = l.tun.Write(p.data) // a failed write is just another lost packet
	}
}

// degradeLink routes the traffic between a node and the others through the shaper, until heal is called.
func (n *network) degradeLink(node nodeSpec, others []nodeSpec, q linkQuality) error {
	addr, err := netip.ParseAddr(node.ip)
	if err != nil {
		return err
	}
	n.shaper.link.Store(&slowLink{q, addr})
	for _, other := range others {
		for _, way := range [][2]nodeSpec{{node, other}, {other, node}} {
			err := n.addRule("iif", "to-"+way[0].name, "from", way[0].ip, "to", way[1].ip, "lookup", shaperTable)
			if err != nil {
				return err
			}
		}
	}
	return nil
}
