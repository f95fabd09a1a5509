package presence

import (
	"maps"
	"slices"
)

// naming is where a user names others who have no relation to it. They are told, so that their erasure reaches it. Its
// lists are never changed in place.
type naming struct {
	rules     []FieldRule
	grants    []HeldGrant
	waiters   []waiter
	relations relations // those approved in advance
}

func (u *User) naming() (n naming) {
	if m := u.optional; m != nil {
		n = naming{m.rules, m.grants, m.waiters, m.relations}
	}
	return n
}

func same[T any](a, b []T) bool { return len(a) == len(b) && (len(a) == 0 || &a[0] == &b[0]) }

func (n *naming) users() map[string]bool {
	all := map[string]bool{}
	for _, r := range n.rules {
		for _, id := range r.Users {
			all[id] = true
		}
	}
	for _, g := range n.grants {
		all[g.To] = true
	}
	for _, w := range n.waiters {
		all[w.asker] = true
	}
	for _, r := range n.relations {
		if r.bits&RelationApproved != 0 {
			all[r.other] = true
		}
	}
	return all
}

// awaiter is who has just asked to be notified: it takes itself for named.
func awaiter(in Input, out *Output) string {
	if r, ok := in.(TransferIn); ok {
		taken := func(r Record) bool { _, ok := r.(TransferTaken); return ok }
		if wish, ok := r.What.(NotifyWhen); ok && !wish.End && slices.ContainsFunc(out.Records, taken) {
			return r.From
		}
	}
	return ""
}

// tellNamed tells those whom the user has begun to name in this step, or no longer does.
func (u *User) tellNamed(was naming, in Input, out *Output) {
	is, asker := u.naming(), awaiter(in, out)
	if same(is.rules, was.rules) && same(is.grants, was.grants) && same(is.waiters, was.waiters) &&
		same(is.relations, was.relations) && asker == "" {
		return
	}
	before, after := was.users(), is.users()
	if asker != "" { // it is told how it is, whatever was told before
		before[asker] = !after[asker]
	}
	for _, id := range slices.Sorted(maps.Keys(after)) {
		if !before[id] {
			out.Records = append(out.Records, TransferOut{id, Handshake{Stanza: StanzaNamed}})
		}
	}
	for _, id := range slices.Sorted(maps.Keys(before)) {
		if before[id] && !after[id] {
			out.Records = append(out.Records, TransferOut{id, Handshake{Stanza: StanzaUnnamed}})
		}
	}
}

// unname takes somebody out of the rules and grants.
func (u *User) unname(id string, out *Output) {
	m := u.optional
	rules := slices.Clone(m.rules)
	found := false
	for i, r := range rules {
		if j, listed := slices.BinarySearch(r.Users, id); listed {
			rules[i].Users, found = slices.Delete(slices.Clone(r.Users), j, j+1), true
		}
	}
	if found {
		m.rules = rules
	}
	grants := len(m.grants)
	u.endGrants(func(g HeldGrant) bool { return g.To == id }, out)
	if found && len(m.grants) == grants {
		u.rebuild()
		out.Records = append(out.Records, RulesSet{m.rules, m.grants})
	}
}
