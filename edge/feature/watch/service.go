package watch

import (
	"hash/maphash"
	"sync"
	"sync/atomic"

	"google.golang.org/protobuf/proto"

	"muster/actors/link"
	"muster/edge/hub"
	"muster/edge/transport/conn"
)

// Service holds the watches of the users in one hub's shards. Its methods run in the turns of that hub, and commands
// start in the socket's home hub.
//
// A watch is recorded twice: as a row of the watched user's [Target], and as a ref in the socket's [Watches]. Only the
// hub of the target's shard adds or removes either. A target exists exactly while it has rows, and a row is marked as
// queued exactly while its ref is in the socket's pending output.
type Service struct {
	Count Counters

	hub        *hub.Hub
	peers      hub.PerHub[*Service]
	shards     [link.Shards]shardIndex
	maxWatches int

	// changing counts the unfinished watch commands of a socket, plus the users that they add.
	changing  map[*conn.Socket]int
	onSettled func(*conn.Socket)
	// paused has the sockets whose edit is between two turns, with their later edits.
	paused map[*conn.Socket][]func()

	seed         maphash.Seed
	frame, bytes []byte   // scratch space
	parts        [][]byte // scratch space
}

// Counters are the metrics of a Service. edge.Stats describes them.
type Counters struct{ Watches, Changes, Deliveries, Frames, Merged, Withheld, Lapsed atomic.Int64 }

// New returns a service for each hub. maxWatches limits the users that one session may watch by name.
func New(g *hub.Group, maxWatches int) hub.PerHub[*Service] {
	return hub.NewPerHub(g, func(h *hub.Hub, peers hub.PerHub[*Service]) *Service {
		sv := &Service{
			hub: h, peers: peers, maxWatches: maxWatches, changing: map[*conn.Socket]int{}, seed: maphash.MakeSeed(),
			paused: map[*conn.Socket][]func(){},
		}
		h.Out.SetSource(sv)
		return sv
	})
}

// Feature returns the hooks that attach the service to its hub.
func (sv *Service) Feature() hub.Feature {
	return hub.Feature{
		Receive: sv.receive, AnnounceSessions: sv.announceOnline, Announce: sv.announceWatches,
		Resync: sv.reloadContacts, Silent: sv.markStale, Release: sv.unwatchAll,
	}
}

func (sv *Service) receive(m *link.Down) bool {
	switch b := m.Body.(type) {
	case *link.Down_Change:
		sv.applyChange(m.Shard, b.Change)
	case *link.Down_Views:
		sv.applyViews(m.Shard, b.Views)
	case *link.Down_Remask:
		sv.applyRemask(m.Shard, b.Remask)
	case *link.Down_Contacts:
		sv.applyContacts(b.Contacts)
	default:
		return false
	}
	return true
}

// Checksum returns a hash of a message. Hashes are comparable only within one service.
func (sv *Service) Checksum(m proto.Message) uint64 {
	sv.bytes, _ = proto.MarshalOptions{Deterministic: true}.MarshalAppend(sv.bytes[:0], m)
	return maphash.Bytes(sv.seed, sv.bytes)
}

// Watches is the package's state for one socket. The socket's State must embed it. The user's Watcher.mu guards it.
type Watches struct {
	refs     []uint32     // of the watched users, sorted
	contacts *contactRefs // nil if the session has never watched its user's contacts
}

func (w *Watches) watches() *Watches { return w }

func watchesOf(s *conn.Socket) *Watches { return s.State.(interface{ watches() *Watches }).watches() }

// Watcher is the package's state for one user. The user's State must embed it.
type Watcher struct {
	mu             sync.Mutex
	hidden         atomic.Uint32
	contactChanges uint32 // counts them; owned by the home hub
}

func (w *Watcher) watcher() *Watcher { return w }

func watcherOf(u *conn.User) *Watcher { return u.State.(interface{ watcher() *Watcher }).watcher() }

// Hidden returns the fields that a user hides from everyone. By reciprocity, they do not see those fields of others.
func Hidden(u *conn.User) uint32 { return watcherOf(u).hidden.Load() }

// InitHidden sets a user's hidden fields before a session starts to watch.
func InitHidden(u *conn.User, fields uint32) { watcherOf(u).hidden.Store(fields) }

// SetHidden changes a user's hidden fields, and asks the shards for the new masks of the user's watches.
func (sv *Service) SetHidden(u *conn.User, fields uint32) {
	if watcherOf(u).hidden.Swap(fields) != fields {
		for i, peer := range sv.peers {
			sv.hub.Pass(uint32(i), func() { peer.renewInterest(u) })
		}
	}
}
