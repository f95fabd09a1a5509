package gossip

import (
	"errors"
	"fmt"
	"math"
	"net"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/hashicorp/memberlist"
	"google.golang.org/protobuf/encoding/protowire"

	"muster/internal/release"
)

// Role is the set of roles that a node has.
type Role uint8

// The roles of a node.
const (
	Core Role = 1 << iota // holds shards
	Edge                  // holds sockets
)

func (r Role) String() string {
	switch r {
	case Core:
		return "core"
	case Edge:
		return "edge"
	case Core | Edge:
		return "both"
	}
	return "role " + strconv.Itoa(int(r))
}

// Member describes one process of a cluster.
type Member struct {
	Node        uint64 // never 0
	Name        string // 1 to 128 bytes
	Role        Role
	Gossip      string // host:port; in Config.Self, Start fills it in
	Actor       string // host:port
	Raft        string // host:port; "" on an edge node
	Incarnation uint64 // the process's start time in Unix nanoseconds; never 0
	Zone        string
	Version     string
	Cluster     string // the cluster ID, at most 64 bytes; "" until the node belongs to one
	Expect      int    // --expect; 0 if not given
	Draining    bool
	Release     release.Level // of its build; 0 before 0.4
	Level       release.Level // the cluster level, as far as it knows; 0 before 0.4
	Hold        release.Level // the level above which its operator forbids a rise; 0 if there is none
	Isolated    bool          // its cluster is a restored copy, as far as it knows
}

const (
	maxName    = 128
	maxCluster = 64
	metaFormat = 1
)

func (m *Member) check() error {
	switch {
	case m.Node == 0:
		return errors.New("gossip: the node ID must not be 0")
	case m.Incarnation == 0:
		return errors.New("gossip: the incarnation must not be 0")
	case m.Name == "" || len(m.Name) > maxName:
		return fmt.Errorf("gossip: the node name has %d bytes; use 1 to %d", len(m.Name), maxName)
	case !printable(m.Name):
		return fmt.Errorf("gossip: node name %q contains spaces or unprintable characters", m.Name)
	case m.Role&(Core|Edge) == 0:
		return fmt.Errorf("gossip: node %s has no role", m.Name)
	case len(m.Cluster) > maxCluster:
		return fmt.Errorf("gossip: the cluster ID has %d bytes, but the maximum is %d", len(m.Cluster), maxCluster)
	case m.Expect < 0 || m.Expect > math.MaxUint16:
		return fmt.Errorf("gossip: invalid expect value %d", m.Expect)
	}
	for what, addr := range map[string]string{"actor": m.Actor, "raft": m.Raft} {
		if addr == "" {
			continue
		}
		if err := checkAddr(addr); err != nil {
			return fmt.Errorf("gossip: %s address of node %s: %w", what, m.Name, err)
		}
	}
	return nil
}

func printable(s string) bool {
	return utf8.ValidString(s) && strings.IndexFunc(s, func(r rune) bool { return !unicode.IsPrint(r) || r == ' ' }) < 0
}

func checkAddr(addr string) error {
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		return err
	}
	if n, err := strconv.ParseUint(port, 10, 16); err != nil || n == 0 || host == "" {
		return fmt.Errorf("%q is not host:port", addr)
	}
	return nil
}

// memberName returns the name under which memberlist knows the process.
func (m *Member) memberName() string {
	return m.Name + "." + strconv.FormatUint(m.Incarnation, 36)
}

func splitMemberName(s string) (name string, incarnation uint64, err error) {
	dot := strings.LastIndexByte(s, '.')
	if dot < 0 {
		return "", 0, fmt.Errorf("gossip: member %q has no incarnation", s)
	}
	incarnation, err = strconv.ParseUint(s[dot+1:], 36, 64)
	if err != nil {
		return "", 0, fmt.Errorf("gossip: member %q has no incarnation", s)
	}
	return s[:dot], incarnation, nil
}

// The field numbers of the metadata. Never reuse one.
const (
	fieldNode protowire.Number = 1 + iota
	fieldRole
	fieldActor
	fieldRaft
	fieldZone
	fieldVersion
	fieldCluster
	fieldExpect
	fieldDraining
	fieldLeaving
	_ // these three were for nodes of release 0.3
	_
	_
	fieldRelease
	fieldLevel
	fieldIsolated
	fieldHold
)

// encodeMeta encodes a member, except for the name, incarnation and gossip address, which memberlist carries itself.
func encodeMeta(m *Member, leaving bool) ([]byte, error) {
	b := []byte{metaFormat}
	number := func(f protowire.Number, v uint64) {
		if v != 0 {
			b = protowire.AppendVarint(protowire.AppendTag(b, f, protowire.VarintType), v)
		}
	}
	text := func(f protowire.Number, s string) {
		if s != "" {
			b = protowire.AppendString(protowire.AppendTag(b, f, protowire.BytesType), s)
		}
	}
	b = protowire.AppendFixed64(protowire.AppendTag(b, fieldNode, protowire.Fixed64Type), m.Node)
	number(fieldRole, uint64(m.Role))
	text(fieldActor, m.Actor)
	text(fieldRaft, m.Raft)
	text(fieldZone, m.Zone)
	text(fieldVersion, m.Version)
	text(fieldCluster, m.Cluster)
	number(fieldExpect, uint64(m.Expect))
	number(fieldDraining, protowire.EncodeBool(m.Draining))
	number(fieldLeaving, protowire.EncodeBool(leaving))
	number(fieldRelease, uint64(m.Release))
	number(fieldLevel, uint64(m.Level))
	number(fieldIsolated, protowire.EncodeBool(m.Isolated))
	number(fieldHold, uint64(m.Hold))
	if len(b) > memberlist.MetaMaxSize {
		return nil, fmt.Errorf("gossip: the metadata of node %s has %d bytes, but the maximum is %d; shorten one "+
			"of these: zone (%d bytes), version (%d), actor address (%d), raft address (%d), cluster id (%d)",
			m.Name, len(b), memberlist.MetaMaxSize, len(m.Zone), len(m.Version), len(m.Actor), len(m.Raft), len(m.Cluster))
	}
	return b, nil
}

func decodeMeta(m *Member, b []byte) (leaving bool, err error) {
	if len(b) == 0 || b[0] != metaFormat {
		return false, fmt.Errorf("gossip: metadata of %s has an unknown format", m.Name)
	}
	for b = b[1:]; len(b) > 0; {
		f, typ, n := protowire.ConsumeTag(b)
		if n < 0 {
			return false, fmt.Errorf("gossip: metadata of %s: %w", m.Name, protowire.ParseError(n))
		}
		b = b[n:]
		var number uint64
		var text []byte
		switch typ {
		case protowire.VarintType:
			number, n = protowire.ConsumeVarint(b)
		case protowire.Fixed64Type:
			number, n = protowire.ConsumeFixed64(b)
		case protowire.BytesType:
			text, n = protowire.ConsumeBytes(b)
		default:
			n = protowire.ConsumeFieldValue(f, typ, b)
		}
		if n < 0 {
			return false, fmt.Errorf("gossip: metadata of %s: %w", m.Name, protowire.ParseError(n))
		}
		b = b[n:]
		leaving = m.set(f, number, string(text)) || leaving
	}
	return leaving, m.check()
}

func (m *Member) set(f protowire.Number, number uint64, text string) (leaving bool) {
	switch f {
	case fieldNode:
		m.Node = number
	case fieldRole:
		m.Role = Role(number) & (Core | Edge)
	case fieldActor:
		m.Actor = text
	case fieldRaft:
		m.Raft = text
	case fieldZone:
		m.Zone = text
	case fieldVersion:
		m.Version = text
	case fieldCluster:
		m.Cluster = text
	case fieldExpect:
		m.Expect = int(uint16(number))
	case fieldDraining:
		m.Draining = number != 0
	case fieldRelease:
		m.Release = release.Level(number)
	case fieldLevel:
		m.Level = release.Level(number)
	case fieldIsolated:
		m.Isolated = number != 0
	case fieldHold:
		m.Hold = release.Level(number)
	case fieldLeaving:
		return number != 0
	}
	return false
}

// memberOf decodes a memberlist node.
func memberOf(n *memberlist.Node) (m Member, leaving bool, err error) {
	m.Name, m.Incarnation, err = splitMemberName(n.Name)
	if err != nil {
		return m, false, err
	}
	m.Gossip = n.Address()
	leaving, err = decodeMeta(&m, n.Meta)
	return m, leaving, err
}
