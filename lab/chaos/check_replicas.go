package chaos

import (
	"fmt"
	"slices"
)

// replica is a node's report about one of its Raft replicas.
type replica struct {
	node       string
	Group      uint32   `json:"group"`
	Replica    uint64   `json:"replica"`
	Voters     []uint64 `json:"voters"`
	Generation uint64   `json:"generation"`
	Applied    uint64   `json:"applied"`
	Hash       string   `json:"hash"`
}

// logPosition identifies a state of a Raft group. Replicas at the same position must have equal rows.
type logPosition struct {
	group               uint32
	generation, applied uint64
}

// groupByPosition groups replica reports by log position.
func groupByPosition(reports []replica) map[logPosition][]replica {
	all := map[logPosition][]replica{}
	for _, r := range reports {
		m := logPosition{r.Group, r.Generation, r.Applied}
		all[m] = append(all[m], r)
	}
	return all
}

// uncomparedGroups returns the Raft groups for which there is no position that all voters have reported.
func uncomparedGroups(reports []replica) []uint32 {
	done, groups := map[uint32]bool{}, map[uint32]bool{}
	for m, at := range groupByPosition(reports) {
		groups[m.group] = true
		reported := func(voter uint64) bool {
			return slices.ContainsFunc(at, func(r replica) bool { return r.Replica == voter })
		}
		all := len(at[0].Voters) > 0
		for _, v := range at[0].Voters {
			all = all && reported(v)
		}
		done[m.group] = done[m.group] || all
	}
	var list []uint32
	for g := range groups {
		if !done[g] {
			list = append(list, g)
		}
	}
	slices.Sort(list)
	return list
}

// checkReplicas requires that a group's replicas have equal rows at equal applied indexes. The given number of groups
// must have reported, and all voters of each must have been compared.
func checkReplicas(reports []replica, groups int) verdict {
	v := verdict{Checker: "replica equality", Of: "replicas"}
	seen := map[uint32]bool{}
	for m, at := range groupByPosition(reports) {
		seen[m.group] = true
		slices.SortFunc(at, func(a, b replica) int { return int(int64(a.Replica) - int64(b.Replica)) })
		v.Examined += len(at)
		for _, r := range at[1:] {
			if r.Hash != at[0].Hash {
				v.fail("group %d after entry %d: replica %d on %s has rows with hash %s, replica %d on %s with %s",
					m.group, m.applied, at[0].Replica, at[0].node, at[0].Hash, r.Replica, r.node, r.Hash)
			}
		}
	}
	if len(seen) < groups {
		v.fail("%d groups reported, expected %d", len(seen), groups)
	}
	for _, g := range uncomparedGroups(reports) {
		v.fail("group %d: its voters never reported the same applied index", g)
	}
	v.Note = fmt.Sprintf("%d groups", len(seen))
	return v.finish()
}
