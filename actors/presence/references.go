package presence

import (
	"maps"
	"slices"
)

// references is a snapshot of the lists in which a user can refer to users who have no relation to them. Those users
// are notified, so that erasing one of them can remove the reference. The lists are never modified in place.
type references struct {
	rules     []FieldRule
	grants    []HeldGrant
	waiters   []waiter
	relations relations // only pre-approvals count
}

func (u *User) references() (n references) {
	if m := u.optional; m != nil {
		n = references{m.rules, m.grants, m.waiters, m.relations}
	}
	return n
}

func sameSlice[T any](a, b []T) bool { return len(a) == len(b) && (len(a) == 0 || &a[0] == &b[0]) }

func (n *references) users() map[string]bool {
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

// newWaiter returns the sender of a NotifyWhen transfer that this step has processed, or "". That sender has already
// set RelationNamed on their side.
func newWaiter(in Input, out *Output) string {
	if r, ok := in.(TransferIn); ok {
		taken := func(r Record) bool { _, ok := r.(TransferTaken); return ok }
		if wish, ok := r.What.(NotifyWhen); ok && !wish.End && slices.ContainsFunc(out.Records, taken) {
			return r.From
		}
	}
	return ""
}

// notifyReferenced sends a stanza to each user to whom this step added the first reference or removed the last.
func (u *User) notifyReferenced(was references, in Input, out *Output) {
	is, asker := u.references(), newWaiter(in, out)
	if sameSlice(is.rules, was.rules) && sameSlice(is.grants, was.grants) && sameSlice(is.waiters, was.waiters) &&
		sameSlice(is.relations, was.relations) && asker == "" {
		return
	}
	before, after := was.users(), is.users()
	if asker != "" { // always send the current state, whatever was sent before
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

// removeReferences removes a user from the rules and grants.
func (u *User) removeReferences(id string, out *Output) {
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
		u.rebuildAudience()
		out.Records = append(out.Records, RulesSet{m.rules, m.grants})
	}
}
