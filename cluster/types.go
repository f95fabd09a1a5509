package cluster

import (
	"errors"
	"math/rand/v2"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"muster/persistence"
)

// MetaShard is the shard number of group 0 in Propose, Read and Transfer.
const MetaShard = persistence.MetaShard

// Errors for rejected inputs. All are retryable except ErrTooLarge, ErrRetired and ErrBadPlan.
var (
	ErrNotLeader   = errors.New("cluster: this node is not the active leader of the shard in this term")
	ErrBusy        = errors.New("cluster: too many writes in flight")
	ErrNoRoom      = errors.New("cluster: the disk is too full")
	ErrTooLarge    = errors.New("cluster: the command exceeds 1 MiB")
	ErrNoGroup     = errors.New("cluster: this node has no replica of the group")
	ErrRetired     = errors.New("cluster: the replica id was used before")
	ErrStalePlan   = errors.New("cluster: the plan starts from another configuration")
	ErrBadPlan     = errors.New("cluster: the plan is not a valid change")
	ErrPending     = errors.New("cluster: a configuration change is in flight")
	ErrNotCaughtUp = errors.New("cluster: a learner has not caught up")
	ErrNoQuorum    = errors.New("cluster: no live majority in the new configuration")
	ErrNoTarget    = errors.New("cluster: no live voter can take over leadership")
)

// Disk is the part of the store that a Host reads. A Host never reads rows.
type Disk interface {
	Groups() ([]uint32, error)
	Tombstones() (map[uint32]uint64, error)
	Load(group uint32) (hard *raftpb.HardState, state persistence.State, first, last uint64, err error)
	Entries(group uint32, lo, hi, maxBytes uint64) ([]*raftpb.Entry, error)
	Term(group uint32, index uint64) (uint64, error)
}

// HostConfig configures a Host. A zero limit selects its default.
type HostConfig struct {
	Node   uint64      // this node's ID
	Rand   *rand.Rand  // jitters campaign retries
	Logger raft.Logger // nil discards raft's log

	ShardInFlight int64         // bytes per shard that are proposed but not applied; default: 4 MiB
	TotalInFlight int64         // the same for all shards together; default: 64 MiB
	LogEntries    uint64        // entries kept per log, unless a live follower needs more; default: 4096
	LogBytes      uint64        // the same in bytes; default: 8 MiB
	TransferWaits bool          // a transfer waits for Left
	Lease         time.Duration // how long a leader serves without a quorum's response; default: 700 ms
	CompareEvery  uint64        // entries between comparisons of the replicas' hashes; default: 1024
	Compress      func() bool   // reports whether all nodes can read compressed entries; nil: they cannot

	bugs bugs
}

// Message is one Raft message between two nodes.
type Message struct {
	Group    uint32
	From, To uint64 // node IDs
	Raft     *raftpb.Message
}

// Event is a notification from a Host to its caller.
type Event interface{ event() }

type (
	// Opened reports that this node leads the shard in Term and has applied all entries of earlier terms.
	Opened struct {
		Shard            uint32
		Term, Generation uint64
		At               int64 // shard time, Unix ms
		Given            bool  // the previous leader transferred leadership; false after a failover
	}
	// Closed reports that an opened term has ended. The caller must send no more output of that term.
	Closed struct {
		Shard uint32
		Term  uint64
	}
	// Committed reports that the term's proposals up to Seq are committed and applied.
	Committed struct {
		Shard            uint32
		Term, Seq, Index uint64
	}
	// ReadReady answers Read. Unless Err is set, a read of the shard's rows is now linearizable.
	ReadReady struct {
		Shard uint32
		ID    uint64
		Err   error
	}
	// LeaderChanged reports the group's leader as far as this node knows. Node is 0 if it knows none.
	LeaderChanged struct {
		Group      uint32
		Term, Node uint64
	}
	// Leaving announces a leadership transfer to node To, which starts when Left is called or after 100 ms.
	Leaving struct {
		Shard    uint32
		Term, To uint64
	}
	// Removed reports that the local replica has been destroyed.
	Removed struct {
		Group   uint32
		Replica uint64
	}
)

func (Opened) event()        {}
func (Closed) event()        {}
func (Committed) event()     {}
func (ReadReady) event()     {}
func (LeaderChanged) event() {}
func (Leaving) event()       {}
func (Removed) event()       {}

// Status is a replica's view of itself and its group.
type Status struct {
	Term, Leader uint64 // Leader is a node ID
	Open         uint64 // the open term; 0 if the shard is not open here
	Commit, Last uint64
	State        persistence.State
	Behind       map[uint64]uint64 // leader only: replica → number of entries that it lacks
	CaughtUp     []uint64          // leader only: learners that stayed live and within 64 entries for 2 s
	Silent       []uint64          // leader only: unresponsive replicas, which cannot receive leadership
}

func (cfg *HostConfig) setDefaults() {
	if cfg.Logger == nil {
		cfg.Logger = silentLogger{}
	}
	if cfg.Rand == nil {
		cfg.Rand = rand.New(rand.NewPCG(cfg.Node, 0))
	}
	cfg.ShardInFlight = or(cfg.ShardInFlight, 4<<20)
	cfg.TotalInFlight = or(cfg.TotalInFlight, 64<<20)
	cfg.LogEntries = or(cfg.LogEntries, 4096)
	cfg.LogBytes = or(cfg.LogBytes, 8<<20)
	cfg.Lease = or(cfg.Lease, silence)
	cfg.CompareEvery = or(cfg.CompareEvery, 1024)
}

func or[T comparable](v, otherwise T) T {
	var zero T
	if v == zero {
		return otherwise
	}
	return v
}
