package cluster

import (
	"slices"

	"muster/persistence"
)

// mergeOps returns the ops of several entries in order, without those that a later one replaces. Each message rewrites
// its room's head, so a follower's batch has many of them.
func mergeOps(entries [][]persistence.Op) []persistence.Op {
	if len(entries) == 1 {
		return entries[0]
	}
	ops := slices.Concat(entries...)
	replaced, first := make(map[string]bool, len(ops)), len(ops)
	for _, op := range slices.Backward(ops) {
		if op.End == nil {
			if replaced[string(op.Key)] {
				continue
			}
			replaced[string(op.Key)] = true
		}
		first--
		ops[first] = op
	}
	return ops[first:]
}

// joinOps appends more to ops. It copies nothing if ops is empty, which is the usual case, and never modifies more.
func joinOps(ops, more []persistence.Op) []persistence.Op {
	if len(ops) == 0 {
		return slices.Clip(more)
	}
	return append(ops, more...)
}
