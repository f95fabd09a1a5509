package stream

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"google.golang.org/grpc/metadata"

	"muster/internal/release"
)

// The range of protocol versions that this build supports. It must include the previous release's version.
const (
	OldestWire = 1
	NewestWire = 1
)

// hello is the handshake that each end sends as the metadata of an epoch's first stream. Unknown keys are ignored.
type hello struct {
	self    Peer
	cluster string
	wire    [2]uint8 // the supported versions; in the response, both are the chosen one
	epoch   uint64
	classes int
	mark    string // the sender's record of the receiver's disk, if any; see Config.Mark
}

func (h hello) metadata() metadata.MD {
	hex := func(v uint64) string { return strconv.FormatUint(v, 16) }
	md := metadata.MD{
		"m-node": {hex(h.self.Node)}, "m-incarnation": {hex(h.self.Incarnation)}, "m-epoch": {hex(h.epoch)},
		"m-name-bin": {h.self.Name}, "m-addr-bin": {h.self.Addr}, "m-cluster-bin": {h.cluster},
		"m-min": {strconv.Itoa(int(h.wire[0]))}, "m-max": {strconv.Itoa(int(h.wire[1]))}, "m-classes": {strconv.Itoa(h.classes)},
	}
	md.Set(keyRelease, strconv.Itoa(int(h.self.Release)))
	if h.mark != "" {
		md.Set(keyMark, h.mark)
	}
	return md
}

// fields reads metadata and keeps the first error.
type fields struct {
	md  metadata.MD
	err error
}

func (f *fields) text(key string) string {
	if v := f.md.Get(key); len(v) == 1 {
		return v[0]
	}
	f.err = fmt.Errorf("the handshake lacks %s", key)
	return ""
}

func (f *fields) number(key string, base, bits int) uint64 {
	s := f.text(key)
	v, err := strconv.ParseUint(s, base, bits)
	if err != nil && f.err == nil {
		f.err = fmt.Errorf("the handshake's %s is %q", key, s)
	}
	return v
}

func parseHello(md metadata.MD) (h hello, err error) {
	f := &fields{md: md}
	h.self = Peer{Node: f.number("m-node", 16, 64), Name: f.text("m-name-bin"), Addr: f.text("m-addr-bin"), Incarnation: f.number("m-incarnation", 16, 64)}
	h.cluster, h.epoch = f.text("m-cluster-bin"), f.number("m-epoch", 16, 64)
	h.wire = [2]uint8{uint8(f.number("m-min", 10, 8)), uint8(f.number("m-max", 10, 8))}
	h.classes = int(f.number("m-classes", 10, 8))
	if md.Get(keyRelease) != nil {
		h.self.Release = release.Level(f.number(keyRelease, 10, 8))
	}
	h.mark = strings.Join(md.Get(keyMark), "")
	if f.err == nil && h.self.Node == 0 {
		f.err = errors.New("the handshake names node 0")
	}
	return h, f.err
}

// negotiateVersion returns the highest version that both ends support.
func (n *Net) negotiateVersion(h hello) (uint8, error) {
	own := n.cfg.Wire
	v := min(own[1], h.wire[1])
	if v < max(own[0], h.wire[0]) {
		return 0, fmt.Errorf("node %s supports protocol versions %d to %d, but node %s supports %d to %d",
			h.self.Name, h.wire[0], h.wire[1], n.cfg.Self.Name, own[0], own[1])
	}
	return v, nil
}

// clusterMismatchError returns the error for a peer that is not in this node's cluster.
func (n *Net) clusterMismatchError(h hello) error {
	if h.cluster == "" || n.cluster() == "" {
		starting := n.cfg.Self.Name
		if h.cluster == "" {
			starting = h.self.Name
		}
		return fmt.Errorf("node %s has not joined its cluster yet, which is normal while it starts", starting)
	}
	return fmt.Errorf("node %s belongs to cluster %q, but node %s belongs to cluster %q",
		h.self.Name, h.cluster, n.cfg.Self.Name, n.cluster())
}

// hello returns this node's handshake for an epoch.
func (n *Net) hello(epoch uint64, wire [2]uint8, classes int) hello {
	return hello{self: n.cfg.Self, cluster: n.cluster(), wire: wire, epoch: epoch, classes: classes}
}

// withMark adds this node's record of the receiver's disk to a handshake.
func (n *Net) withMark(node uint64, h hello) hello {
	var connected uint64
	if e := n.epoch(node); e != nil {
		connected = e.peer.Incarnation
	}
	h.mark = n.cfg.Mark(node, connected)
	return h
}
