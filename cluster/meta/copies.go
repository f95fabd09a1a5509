package meta

import (
	"fmt"
	"iter"
	"slices"
)

const (
	minCopies = 3 // voters per shard by default
	maxCopies = 5 // voters per shard if the operator chooses so, and of group 0 in any case
)

// zoneSizes counts the nodes that can hold voters, by zone. Nodes without a zone share the zone "".
type zoneSizes map[string]int

// countZones counts the nodes that stay in the cluster. Nodes that are down count, because they may return.
func countZones(nodes iter.Seq[Node]) zoneSizes {
	sizes := zoneSizes{}
	for n := range nodes {
		if (n.State == Active || n.State == Down) && !n.Drain {
			sizes[n.Zone]++
		}
	}
	return sizes
}

// fitVoters returns the largest odd number of voters, up to most, that the nodes can hold.
//
// With three zones or more, a zone may hold only a minority of the voters, so that a group survives its loss. Zones of
// 3, 1 and 1 nodes therefore hold three voters, not five. With fewer zones, no placement survives the loss of each.
func (z zoneSizes) fitVoters(most int) int {
	for voters := most; voters > 1; voters -= 2 {
		perZone := voters
		if len(z) >= 3 {
			perZone = voters / 2
		}
		room := 0
		for _, size := range z {
			room += min(size, perZone)
		}
		if room >= voters {
			return voters
		}
	}
	return 1
}

// CopiesProblem explains why the nodes cannot hold the five copies that the operator has chosen. It returns "" if they
// can, or if the choice is three.
func (v *View) CopiesProblem() string {
	zones := countZones(slices.Values(v.Nodes))
	if v.Cluster.ChosenCopies() < maxCopies || zones.fitVoters(maxCopies) == maxCopies {
		return ""
	}
	nodes := 0
	for _, size := range zones {
		nodes += size
	}
	if nodes < maxCopies {
		return fmt.Sprintf("five copies need five core nodes that are not draining or lost; the cluster has %d", nodes)
	}
	return "five copies would put a majority in one zone; add a core node in a smaller zone"
}
