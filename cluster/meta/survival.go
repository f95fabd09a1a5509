package meta

import "fmt"

// Survival describes which further failures leave every group, including group 0, with a majority of live voters.
type Survival struct {
	Nodes int  // any this many nodes may fail at once; -1 if a group has no live majority now
	Zone  bool // any one zone may fail instead. Nodes without a zone share one.
}

// Unavailable is the Survival of a cluster in which a group has no live majority.
var Unavailable = Survival{Nodes: -1}

// Survival returns what the cluster survives right now.
func (v *View) Survival() Survival {
	result := Survival{Nodes: len(v.Nodes), Zone: true}
	for i := range v.Shards {
		s := &v.Shards[i]
		live := s.LiveVoters()
		spare := len(live) - (len(s.Voters)/2 + 1)
		if spare < 0 {
			return Unavailable
		}
		result.Nodes = min(result.Nodes, spare)
		inZone := map[string]int{}
		for _, id := range live {
			zone := v.node(id).Zone
			inZone[zone]++
			result.Zone = result.Zone && inZone[zone] <= spare
		}
	}
	return result
}

// String names the failures that the cluster survives.
func (s Survival) String() string {
	var nodes string
	switch {
	case s.Nodes < 0:
		return "no node, and is partly unavailable"
	case s.Nodes == 0:
		return "no node"
	case s.Nodes == 1:
		nodes = "one node"
	case s.Nodes == 2:
		nodes = "two nodes"
	default:
		nodes = fmt.Sprint(s.Nodes, " nodes")
	}
	if s.Zone {
		return nodes + ", or a zone"
	}
	return nodes + ", but not a zone"
}
