package chaos

import (
	"cmp"
	"fmt"
	"slices"
)

// checkFencing requires that each log index of a shard was acknowledged by one node in one term, that terms never
// decrease as the index grows, and that each message was stored only once.
func checkFencing(acks []auditEntry, sends []send) verdict {
	v := verdict{Checker: "fence", Of: "audited acknowledgements"}
	sent := map[string]bool{}
	for _, s := range sends {
		sent[s.id] = true
	}
	shards := map[uint32][]auditEntry{}
	stored := map[string]auditEntry{}
	for _, a := range acks {
		v.Examined++
		shards[a.Shard] = append(shards[a.Shard], a)
		if !sent[a.ClientID] {
			v.fail("%s acknowledged %s, which nobody sent", a.Node, a.ClientID)
		}
		if b, ok := stored[a.ClientID]; ok {
			v.fail("%s was stored twice: %s and %s", a.ClientID, b, a)
		}
		stored[a.ClientID] = a
	}
	for _, list := range shards {
		slices.SortStableFunc(list, func(a, b auditEntry) int { return cmp.Compare(a.Index, b.Index) })
		for i, a := range list[1:] {
			switch b := list[i]; {
			case a.Index == b.Index && (a.Term != b.Term || a.Node != b.Node):
				v.fail("two activations wrote the same log index: %s and %s", b, a)
			case a.Term < b.Term:
				v.fail("acknowledgement from an outdated term: %s after %s", a, b)
			}
		}
	}
	return v.finish()
}

func (a auditEntry) String() string {
	return fmt.Sprintf("shard %d index %d term %d by %s (%s)", a.Shard, a.Index, a.Term, a.Node, a.ClientID)
}
