//go:build linux

package chaos

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"

	"muster/lab/launch"
)

const (
	resourceName = "musterchaos"
	subnet       = "198.19." // reserved for network tests (RFC 2544)
	maxSlots     = 100       // runs that can be active on one machine
	firstRule    = 1000      // priority of the first routing rule
)

// network connects the nodes, through namespaces behind a router or through loopback ports.
type network struct {
	slot        int // distinguishes the names and addresses of concurrent runs
	namespaces  bool
	supports    map[capability]bool
	unsupported []string // faults that this machine does not support, for the report
	rules       int      // number of rules installed in the router
	shaper      *shaper
	mounts      []string
	lock        *os.File
}

// openNetwork detects which faults this machine supports, and removes the leftovers of a crashed campaign.
func openNetwork(loopbackOnly bool) (*network, error) {
	n := &network{supports: map[capability]bool{canSignal: true}}
	switch {
	case loopbackOnly:
		n.addUnsupported("network and disk faults: disabled by --loopback")
	case os.Geteuid() != 0:
		n.addUnsupported("network and disk faults: require root")
	default:
		if err := n.acquireLock(); err != nil {
			return nil, err
		}
		n.removeResources()
		if err := n.createRouter(); err != nil {
			n.removeResources()
			n.addUnsupported("network faults: " + err.Error())
		} else {
			n.namespaces = true
		}
		n.supports[canMount] = n.tryMount()
	}
	return n, nil
}

func (n *network) addUnsupported(what string) { n.unsupported = append(n.unsupported, what) }

// acquireLock takes the first slot that no other run uses, so that its leftovers are safe to remove.
func (n *network) acquireLock() error {
	for n.slot = range maxSlots {
		f, err := os.OpenFile(filepath.Join(os.TempDir(), n.name()+".lock"), os.O_CREATE|os.O_RDWR, 0o600)
		if err != nil {
			return err
		}
		if unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB) == nil {
			n.lock = f
			return nil
		}
		f.Close()
	}
	return errors.New("too many runs of muster chaos are active on this machine; wait or use --loopback")
}

// name returns the name of the host's link and of the mounts, which is also the prefix of the namespaces.
func (n *network) name() string { return fmt.Sprintf("%s%02d", resourceName, n.slot) }

func (n *network) router() string { return n.name() + "-router" }

// linkAddresses returns both ends of the router's link to a machine. Machine 0 is the host.
func (n *network) linkAddresses(machine int) (gateway, address string) {
	prefix := fmt.Sprint(subnet, n.slot, ".")
	return fmt.Sprint(prefix, 4*machine+1), fmt.Sprint(prefix, 4*machine+2)
}

// hostIP returns the address at which the nodes reach this process.
func (n *network) hostIP() string {
	if !n.namespaces {
		return "127.0.0.1"
	}
	_, address := n.linkAddresses(0)
	return address
}

func ip(args ...string) error {
	out, err := exec.Command("ip", args...).CombinedOutput()
	if err != nil {
		return fmt.Errorf("ip %s: %s", strings.Join(args, " "), strings.TrimSpace(string(out)+" "+err.Error()))
	}
	return nil
}

func ipSteps(steps ...[]string) error {
	for _, s := range steps {
		if err := ip(s...); err != nil {
			return err
		}
	}
	return nil
}

// createRouter creates the router's namespace and the host's link to it.
func (n *network) createRouter() error {
	gateway, host := n.linkAddresses(0)
	err := ipSteps(
		[]string{"netns", "add", n.router()},
		[]string{"-n", n.router(), "link", "set", "lo", "up"},
		[]string{"link", "add", n.name(), "type", "veth", "peer", "name", "to-host", "netns", n.router()},
		[]string{"addr", "add", host + "/30", "dev", n.name()},
		[]string{"-n", n.router(), "addr", "add", gateway + "/30", "dev", "to-host"},
		[]string{"link", "set", n.name(), "up"},
		[]string{"-n", n.router(), "link", "set", "to-host", "up"},
		[]string{"route", "add", fmt.Sprint(subnet, n.slot, ".0/24"), "via", gateway},
	)
	if err != nil {
		return err
	}
	return ip("netns", "exec", n.router(), "sh", "-c", "echo 1 > /proc/sys/net/ipv4/ip_forward")
}

// attachNode assigns a node its address and ports. i is a unique number, starting at 1.
func (n *network) attachNode(p *nodeSpec, i int) error {
	if !n.namespaces {
		return reserveLoopbackPorts(p)
	}
	p.ns, p.ports = n.name()+"-"+p.name, fixedPorts
	link := "to-" + p.name
	gateway, address := n.linkAddresses(i)
	p.ip = address
	return ipSteps(
		[]string{"netns", "add", p.ns},
		[]string{"-n", p.ns, "link", "set", "lo", "up"},
		[]string{"-n", n.router(), "link", "add", link, "type", "veth", "peer", "name", "eth0", "netns", p.ns},
		[]string{"-n", p.ns, "addr", "add", p.ip + "/30", "dev", "eth0"},
		[]string{"-n", n.router(), "addr", "add", gateway + "/30", "dev", link},
		[]string{"-n", p.ns, "link", "set", "eth0", "up"},
		[]string{"-n", n.router(), "link", "set", link, "up"},
		[]string{"-n", p.ns, "route", "add", "default", "via", gateway},
	)
}

// reserveLoopbackPorts reserves a node's ports, so that nothing else takes them while the node is down.
func reserveLoopbackPorts(p *nodeSpec) (err error) {
	p.ip = "127.0.0.1"
	for _, port := range []*int{&p.ports.listen, &p.ports.api, &p.ports.gossip, &p.ports.actor, &p.ports.raft} {
		if *port, err = launch.ReservePort(); err != nil {
			return err
		}
	}
	return nil
}

// detectRouterSupport uses two attached nodes to test whether the router can drop packets by address and by port, and
// delay them.
func (n *network) detectRouterSupport(a, b nodeSpec) {
	if !n.namespaces {
		return
	}
	passes := func(port int) bool {
		return ip("-n", n.router(), "route", "get", b.ip, "from", a.ip, "iif", "to-"+a.name, "ipproto", "tcp", "dport",
			strconv.Itoa(port)) == nil
	}
	try := func(needed capability, what string, c cut) {
		if err := n.dropPackets(c); err == nil {
			n.supports[needed] = !passes(c.port()) && (c.only == "" || passes(fixedPorts.listen))
		}
		n.heal()
		if !n.supports[needed] {
			n.addUnsupported(what)
		}
	}
	if !passes(fixedPorts.raft) {
		n.addUnsupported("partitions: the router does not forward")
		return
	}
	try(canDropByAddress, "partitions: `ip rule … blackhole` has no effect here", cut{from: a, to: b})
	try(canDropByPort, "partitions of single ports: `ip rule … dport` has no effect here",
		cut{from: a, to: b, only: "raft"})
	if late, err := openShaper(n.router(), n.name()+"t"); err != nil {
		n.addUnsupported("slow networks: " + err.Error())
	} else {
		n.shaper, n.supports[canDelay] = late, true
	}
}

// cut describes the packets to drop from one node to another: all, or only those of the "gossip" or "raft" port.
type cut struct {
	from, to nodeSpec
	only     string
}

func (c cut) port() int {
	switch c.only {
	case "gossip":
		return c.to.ports.gossip
	}
	return c.to.ports.raft
}

// dropPackets drops the cut's packets until heal is called.
func (n *network) dropPackets(c cut) error {
	matches := [][]string{nil}
	if c.only != "" {
		matches = nil
		for _, proto := range []string{"tcp", "udp"} {
			for _, side := range []string{"dport", "sport"} {
				matches = append(matches, []string{"ipproto", proto, side, strconv.Itoa(c.port())})
			}
		}
	}
	for _, m := range matches {
		selector := append([]string{"from", c.from.ip, "to", c.to.ip}, m...)
		if err := n.addRule(append(selector, "blackhole")...); err != nil {
			return err
		}
	}
	return nil
}

// unplug silently drops all packets from and to a node, including those of clients, until heal is called.
func (n *network) unplug(p nodeSpec) error {
	return errors.Join(n.addRule("from", p.ip, "blackhole"), n.addRule("to", p.ip, "blackhole"))
}

// blockPort drops the packets to one port of a node, as a wrong firewall rule does, until heal is called.
func (n *network) blockPort(p nodeSpec, port int) error {
	return errors.Join(
		n.addRule("to", p.ip, "ipproto", "tcp", "dport", strconv.Itoa(port), "blackhole"),
		n.addRule("to", p.ip, "ipproto", "udp", "dport", strconv.Itoa(port), "blackhole"))
}

// addRule adds a routing rule to the router, until heal is called.
func (n *network) addRule(what ...string) error {
	err := ip(append([]string{"-n", n.router(), "rule", "add", "pref", strconv.Itoa(firstRule + n.rules)}, what...)...)
	if err == nil {
		n.rules++
	}
	return err
}

// heal lets all packets pass again.
func (n *network) heal() {
	for n.rules > 0 {
		n.rules--
		_ = ip("-n", n.router(), "rule", "del", "pref", strconv.Itoa(firstRule+n.rules))
	}
}

// diskSize is the size of a node's tmpfs, which uses memory only for the data in it.
const diskSize = 8 << 30

// mount mounts a resizable tmpfs on a directory.
func (n *network) mount(dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	if err := unix.Mount(n.name(), dir, "tmpfs", 0, fmt.Sprintf("size=%d", int64(diskSize))); err != nil {
		return fmt.Errorf("mount a disk at %s: %w", dir, err)
	}
	n.mounts = append(n.mounts, dir)
	return nil
}

// setFreeSpace resizes a disk so that the given number of bytes is free. A negative number restores the full size.
func (n *network) setFreeSpace(dir string, free int64) error {
	size := int64(diskSize)
	if free >= 0 {
		var st unix.Statfs_t
		if err := unix.Statfs(dir, &st); err != nil {
			return err
		}
		size = int64(st.Blocks-st.Bfree)*st.Bsize + free
	}
	return unix.Mount(n.name(), dir, "tmpfs", unix.MS_REMOUNT, fmt.Sprintf("size=%d", size))
}

func (n *network) unmount() {
	for _, dir := range n.mounts {
		_ = unix.Unmount(dir, unix.MNT_DETACH)
	}
	n.mounts = nil
}

func (n *network) tryMount() bool {
	dir, err := os.MkdirTemp("", resourceName+"-*")
	if err != nil {
		return false
	}
	defer os.Remove(dir)
	if err := n.mount(dir); err != nil {
		n.addUnsupported("full disks: " + err.Error())
		return false
	}
	n.unmount()
	return true
}

// detachNodes removes the nodes' namespaces and disks, but keeps the router.
func (n *network) detachNodes(places []nodeSpec) {
	n.heal()
	n.unmount()
	for _, p := range places {
		if p.ns != "" {
			_ = ip("netns", "del", p.ns)
			_ = ip("-n", n.router(), "link", "del", "to-"+p.name)
		}
	}
}

// close removes everything.
func (n *network) close() {
	n.unmount()
	if n.shaper != nil {
		n.shaper.close()
		n.shaper = nil
	}
	if n.lock != nil {
		n.removeResources()
		n.lock.Close()
		n.lock = nil
	}
}

// removeResources removes the namespaces, links and mounts of this slot, and kills the processes
// in those namespaces. The caller must hold the lock.
func (n *network) removeResources() {
	out, _ := exec.Command("ip", "netns", "list").Output()
	for line := range strings.SplitSeq(string(out), "\n") {
		name, _, _ := strings.Cut(line, " ")
		if !strings.HasPrefix(name, n.name()+"-") {
			continue
		}
		pids, _ := exec.Command("ip", "netns", "pids", name).Output()
		for field := range strings.FieldsSeq(string(pids)) {
			if pid, err := strconv.Atoi(field); err == nil && pid != os.Getpid() {
				_ = unix.Kill(pid, unix.SIGKILL)
			}
		}
		_ = ip("netns", "del", name)
	}
	_ = ip("link", "del", n.name())
	mounts, _ := procfs.GetMounts()
	for _, m := range mounts {
		if m.Source == n.name() {
			_ = unix.Unmount(m.MountPoint, unix.MNT_DETACH)
		}
	}
}
