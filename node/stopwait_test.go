package node

import (
	"strings"
	"testing"

	"muster/cluster/gossip"
	"muster/cluster/meta"
)

func TestStopAwaitsTheVotersThatTheMajorityNeeds(t *testing.T) {
	type ids = []uint64
	nodes := []meta.Node{{ID: 1, Name: "a"}, {ID: 2, Name: "b"}, {ID: 3, Name: "c"}, {ID: 4, Name: "d"}}
	for name, c := range map[string]struct {
		voters, live ids
		sick         uint64
		peer         gossip.Member
		want         string // whom b waits for
	}{
		"healthy":    {voters: ids{1, 2, 3}, live: ids{1, 3}},
		"down":       {voters: ids{1, 2, 3}, live: ids{3}, peer: gossip.Member{Node: 1, Name: "a"}, want: "a"},
		"sick":       {voters: ids{1, 2, 3}, live: ids{1, 3}, sick: 3, want: "c"},
		"no voter":   {voters: ids{1, 3, 4}, live: ids{3}},
		"two voters": {voters: ids{1, 2}},
		"goes first": {voters: ids{1, 2, 3}, live: ids{3}, peer: gossip.Member{Node: 1, Name: "a", Draining: true}},
		"goes second": {
			voters: ids{1, 2, 3}, live: ids{1}, peer: gossip.Member{Node: 3, Name: "c", Draining: true}, want: "c",
		},
	} {
		view := meta.View{
			Nodes:    nodes,
			Shards:   []meta.ShardView{{Voters: c.voters, Live: c.live}},
			Yielding: map[uint64]string{c.sick: "is slow"},
		}
		waiting := stoppingAfter([]gossip.Member{c.peer}, "b")
		if got := strings.Join(awaitedVoters(view, 2, waiting), ","); got != c.want {
			t.Errorf("%s: waits for %q, want %q", name, got, c.want)
		}
	}
}
