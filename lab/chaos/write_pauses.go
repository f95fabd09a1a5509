package chaos

import (
	"cmp"
	"slices"
	"time"
)

// Pause is how long a shard accepted no writes during a leader change.
type Pause struct {
	Shard uint32        `json:"shard"`
	At    time.Duration `json:"at"` // time of the first acknowledgement in the new term
	Took  time.Duration `json:"took"`
	Fine  bool          `json:"fine,omitempty"` // measured by fine probes, and not only by the workload
}

// pauseWindow is how far before and after a leader change writes are examined. Later writes matter because only some
// servers accept writes during a partition.
const pauseWindow = 10 * time.Second

// measurePauses returns the pause at each leader change: the longest time from the start of a write to the shard until
// the next acknowledgement, through any server.
func measurePauses(
	sends []send, changes []leaderChange, shardOf func(user string) uint32, fine map[uint32]bool,
) (list []Pause) {
	writes := map[uint32][]send{}
	for _, s := range sends {
		shard := shardOf(s.user)
		writes[shard] = append(writes[shard], s)
	}
	for _, all := range writes {
		slices.SortFunc(all, func(a, b send) int { return cmp.Compare(a.call, b.call) })
	}
	for _, c := range changes {
		all := writes[c.Shard]
		list = append(list, Pause{Shard: c.Shard, At: c.At, Took: longestWait(all, c.At), Fine: fine[c.Shard]})
	}
	return list
}

// longestWait returns the longest wait that spans the time at. all holds a shard's writes, sorted by start. It scans
// them backward, because a write that began later may have been acknowledged earlier, which ends the wait.
func longestWait(all []send, at time.Duration) (longest time.Duration) {
	after, _ := slices.BinarySearchFunc(all, at+pauseWindow, func(s send, t time.Duration) int {
		return cmp.Compare(s.call, t)
	})
	soonest := time.Duration(-1)
	for i := after - 1; i >= 0 && all[i].call > at-pauseWindow; i-- {
		s := all[i]
		if s.acked && (soonest < 0 || s.ret < soonest) {
			soonest = s.ret
		}
		if soonest >= at && s.call <= at {
			longest = max(longest, soonest-s.call)
		}
	}
	return longest
}
