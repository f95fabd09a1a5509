//go:build linux

package chaos

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// The main thread cannot end with a goroutine, so no namespace is entered on it.
func init() { runtime.LockOSThread() }

// within runs f on a thread in a namespace; sockets that it makes stay there.
func within(t *testing.T, ns string, f func() error) {
	t.Helper()
	done := make(chan error)
	go func() {
		runtime.LockOSThread() // the thread ends with the goroutine
		fd, err := os.Open("/run/netns/" + ns)
		if err == nil {
			err = unix.Setns(int(fd.Fd()), unix.CLONE_NEWNET)
			fd.Close()
		}
		if err == nil {
			err = f()
		}
		done <- err
	}()
	if err := <-done; err != nil {
		t.Fatalf("in %s: %v", ns, err)
	}
}

// TestNetwork needs root and namespaces: what is cut is cut, in the direction and on the port that were named, and
// nothing is left over.
//
//muster:needs root
func TestNetwork(t *testing.T) {
	n, err := openNetwork(false)
	if err != nil {
		t.Fatal(err)
	}
	defer n.close()
	if !n.namespaces {
		t.Fatal(n.unsupported)
	}
	a, b := nodeSpec{name: "ta"}, nodeSpec{name: "tb"}
	for i, p := range []*nodeSpec{&a, &b} {
		if err := n.attachNode(p, 1+i); err != nil {
			t.Fatal(err)
		}
	}
	n.detectRouterSupport(a, b)
	if !n.supports[canDropByAddress] || !n.supports[canDropByPort] {
		t.Fatal(n.unsupported)
	}
	var heard net.PacketConn
	within(t, b.ns, func() error {
		var err error
		heard, err = net.ListenPacket("udp4", b.addr(b.ports.gossip))
		return err
	})
	defer heard.Close()
	var other net.PacketConn
	within(t, b.ns, func() error {
		var err error
		other, err = net.ListenPacket("udp4", b.addr(b.ports.raft))
		return err
	})
	defer other.Close()
	number := 0
	arrives := func(at net.PacketConn, to int) bool {
		number++
		text := fmt.Sprint(number)
		within(t, a.ns, func() error {
			conn, err := net.Dial("udp4", b.addr(to))
			if err != nil {
				return err
			}
			defer conn.Close()
			_, err = conn.Write([]byte(text))
			return err
		})
		_ = at.SetReadDeadline(time.Now().Add(time.Second))
		buf := make([]byte, 16)
		for {
			size, _, err := at.ReadFrom(buf)
			if err != nil {
				return false
			}
			if string(buf[:size]) == text {
				return true
			}
		}
	}
	for _, c := range []struct {
		name         string
		cut          *cut
		gossip, raft bool
	}{
		{"whole", nil, true, true},
		{"all", &cut{from: a, to: b}, false, false},
		{"healed", nil, true, true},
		{"the other direction", &cut{from: b, to: a}, true, true},
		{"gossip", &cut{from: a, to: b, only: "gossip"}, false, true},
		{"raft", &cut{from: a, to: b, only: "raft"}, true, false},
		{"healed again", nil, true, true},
	} {
		n.heal()
		if c.cut != nil {
			if err := n.dropPackets(*c.cut); err != nil {
				t.Fatal(err)
			}
		}
		if g, r := arrives(heard, b.ports.gossip), arrives(other, b.ports.raft); g != c.gossip || r != c.raft {
			t.Errorf("%s: gossip arrives %v, raft %v", c.name, g, r)
		}
	}
	n.heal()
	if !n.supports[canDelay] {
		t.Log("not tried: ", n.unsupported)
	} else {
		slow := func(q linkQuality) {
			n.heal()
			if err := n.degradeLink(b, []nodeSpec{a}, q); err != nil {
				t.Fatal(err)
			}
		}
		const late = 100 * time.Millisecond
		slow(linkQuality{delay: late})
		if begin := time.Now(); !arrives(heard, b.ports.gossip) || time.Since(begin) < late {
			t.Errorf("a packet that is to be %v late was there after %v, or lost", late, time.Since(begin))
		}
		slow(linkQuality{loss: 1})
		if arrives(heard, b.ports.gossip) {
			t.Error("a packet that was to be lost arrived")
		}
		slow(linkQuality{rate: 100}) // a packet has some 30 bytes
		if begin := time.Now(); !arrives(heard, b.ports.gossip) || time.Since(begin) < late {
			t.Errorf("over a thin line a packet was there after %v, or lost", time.Since(begin))
		}
		n.heal()
		if !arrives(heard, b.ports.gossip) {
			t.Error("healed, and nothing arrives")
		}
	}
	n.close()
	left, _ := exec.Command("ip", "netns", "list").Output()
	if strings.Contains(string(left), n.name()) || ip("link", "show", n.name()) == nil {
		t.Errorf("left over: %s", left)
	}
}

//muster:needs root
func TestADiskOfItsOwn(t *testing.T) {
	n, err := openNetwork(false)
	if err != nil {
		t.Fatal(err)
	}
	defer n.close()
	if !n.supports[canMount] {
		t.Fatal(n.unsupported)
	}
	dir := t.TempDir()
	if err := n.mount(dir); err != nil {
		t.Fatal(err)
	}
	write := func() error { return os.WriteFile(dir+"/x", make([]byte, 1<<20), 0o600) }
	if err := n.setFreeSpace(dir, 100<<10); err != nil {
		t.Fatal(err)
	}
	if err := write(); err == nil {
		t.Error("a full disk took a MiB")
	}
	if err := n.setFreeSpace(dir, -1); err != nil {
		t.Fatal(err)
	}
	if err := write(); err != nil {
		t.Errorf("a disk with room again: %v", err)
	}
}
