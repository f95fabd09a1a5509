package meta

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// StopBlockers returns the reasons why the node must not be stopped now. If there are none, every group keeps a
// majority of live voters without the node, so its disk may even be erased.
func (v *View) StopBlockers(id uint64) (reasons []string) {
	var sole, minority, moving groupList
	absent := map[string]bool{}
	for i := range v.Shards {
		s := &v.Shards[i]
		if s.Move != nil && s.hasReplica(id) {
			moving.add(s) // the move changes who counts toward the majority
		}
		if !slices.Contains(s.Voters, id) {
			continue
		}
		unavailable := slices.DeleteFunc(slices.Clone(s.Voters), func(other uint64) bool {
			return other == id || slices.Contains(s.Live, other) && v.Yielding[other] == ""
		})
		switch remaining := len(s.Voters) - 1 - len(unavailable); {
		case len(s.Voters) == 1:
			sole.add(s)
		case remaining <= len(s.Voters)/2:
			minority.add(s)
			for _, other := range unavailable {
				if s.Leader != 0 {
					absent[v.describeAbsence(other)] = true
				}
			}
		}
	}
	if v.node(id).State == Draining {
		reasons = append(reasons, "its drain has not finished")
	}
	if sole.any() {
		reasons = append(reasons, fmt.Sprintf("it is the only voter of %v; a cluster needs three core nodes", sole))
	}
	if minority.any() {
		cause := "no leader is known"
		if len(absent) > 0 {
			cause = strings.Join(slices.Sorted(maps.Keys(absent)), " and ")
		}
		reasons = append(reasons, fmt.Sprintf("%v would have no live majority, because %s", minority, cause))
	}
	if moving.any() {
		reasons = append(reasons, fmt.Sprintf("replicas of %v are moving", moving))
	}
	return reasons
}

// describeAbsence returns why a voter on the node does not count.
func (v *View) describeAbsence(id uint64) string {
	switch n := v.node(id); {
	case n.Superseded:
		return "the new " + n.Name + " is still copying data"
	case !n.State.running() && v.Yielding[id] != "":
		return fmt.Sprintf("%s is %v (it %s)", n.Name, n.State, v.Yielding[id])
	case !n.State.running():
		return fmt.Sprintf("%s is %v", n.Name, n.State)
	case v.Yielding[id] != "":
		return n.Name + " " + v.Yielding[id]
	default:
		return n.Name + " is unreachable or catching up"
	}
}

// Shortfall returns a message if the node does not hold its share of the replicas yet, and otherwise "". A node holds
// its share when all of its replicas are live and the planner has no reason to give it another. A reason also counts
// while the planner cannot act on it, for example until a node that is down is declared lost: otherwise an empty node
// would pass.
func (v *View) Shortfall(id uint64) string {
	if n := v.node(id); !n.State.running() {
		return "the meta group does not list this node as active yet"
	}
	load := map[uint64]int{}
	for _, s := range v.Shards {
		for _, node := range slices.Concat(s.Voters, s.Learners) {
			if s.Shard >= 0 {
				load[node]++
			}
		}
	}
	var held groupList
	complete := true
	for i := range v.Shards {
		s := &v.Shards[i]
		awaitsPromotion := slices.Contains(s.Learners, id) && (s.Move != nil || v.needsVoter(s))
		switch {
		case !s.hasReplica(id):
			complete = complete && !v.wantsReplica(s, id, load)
		case slices.Contains(s.Live, id) && !awaitsPromotion:
			held.add(s)
		default:
			complete = false
		}
	}
	if complete {
		return ""
	}
	return fmt.Sprintf("this node does not hold its share of the shards yet (up to date so far: %v); "+
		"`muster cluster` shows the progress", held)
}

// wantsReplica reports whether the shard should get a replica on a node that has none. It mirrors planner.neededMove
// and planner.pickReplicaToMove, but ignores the health of the other voters.
func (v *View) wantsReplica(s *ShardView, id uint64, load map[uint64]int) bool {
	target := v.node(id)
	if target.Drain || 2*v.lostVoters(s) >= len(s.Voters) { // without a majority, no move is possible
		return false
	}
	if v.needsVoter(s) {
		return true
	}
	zones := map[string]int{}
	for _, voter := range s.Voters {
		zones[v.node(voter).Zone]++
	}
	return s.Shard >= 0 && slices.ContainsFunc(s.Voters, func(voter uint64) bool {
		zone := v.node(voter).Zone
		return load[voter]-load[id] >= 2 && (zone == target.Zone || zones[target.Zone] < zones[zone])
	})
}

// needsVoter reports whether the shard has a voter to replace, or fewer than three in a cluster that can hold three.
// Growth to five does not count, or a node that restarts meanwhile would be unready until all shards have grown.
func (v *View) needsVoter(s *ShardView) bool {
	active := 0
	for _, n := range v.Nodes {
		if n.State == Active {
			active++
		}
	}
	return v.lostVoters(s) > 0 || len(s.Voters) < minCopies && active >= minCopies
}

func (v *View) lostVoters(s *ShardView) (count int) {
	for _, id := range s.Voters {
		if state := v.node(id).State; state == 0 || state == Lost || state == Left {
			count++
		}
	}
	return count
}

// groupList counts groups for a message, such as "12 shards and the meta group".
type groupList struct {
	shards int
	meta   bool
}

func (l *groupList) add(s *ShardView) {
	if s.Shard < 0 {
		l.meta = true
	} else {
		l.shards++
	}
}

func (l groupList) any() bool { return l.shards > 0 || l.meta }

func (l groupList) String() string {
	shards := fmt.Sprintf("%d shards", l.shards)
	if l.shards == 1 {
		shards = "1 shard"
	}
	switch {
	case !l.meta:
		return shards
	case l.shards == 0:
		return "the meta group"
	}
	return shards + " and the meta group"
}
