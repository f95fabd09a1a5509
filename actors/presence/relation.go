package presence

import (
	"slices"
	"strings"
)

// relation is what another user is to this one, with the serials of the last request in
// either direction.
type relation struct {
	other string
	asked uint64
	heard uint64
	bits  Relation
}

// relations is sorted by other. It is never changed in place: audiences share it.
type relations []relation

// of returns the relation to a user; none has no bits.
func (rs relations) of(other string) relation {
	if i, found := rs.find(other); found {
		return rs[i]
	}
	return relation{other: other}
}

func (rs relations) find(other string) (int, bool) {
	return slices.BinarySearchFunc(rs, other, func(r relation, id string) int { return strings.Compare(r.other, id) })
}

// with returns a copy with rows, sorted, in place of those of the same users.
func (rs relations) with(rows []relation) relations {
	all := make(relations, 0, len(rs)+len(rows))
	i := 0
	for _, r := range rows {
		for ; i < len(rs) && rs[i].other < r.other; i++ {
			all = append(all, rs[i])
		}
		if i < len(rs) && rs[i].other == r.other {
			i++
		}
		if r.bits != 0 {
			all = append(all, r)
		}
	}
	if all = append(all, rs[i:]...); len(all) == 0 {
		return nil
	}
	return slices.Clip(all)
}

// count is the number of relations that have one of the bits.
func (rs relations) count(bits Relation) (n int) {
	for i := range rs {
		if rs[i].bits&bits != 0 {
			n++
		}
	}
	return n
}

// Blocks reports that the user has blocked another.
func (u *User) Blocks(other string) bool { return u.relations().of(other).bits&RelationBlocked != 0 }

// BlockLists returns whom the user has blocked, and who has blocked them. The user must not learn the second list.
func (u *User) BlockLists() (blocked, blockedBy []string) {
	for _, r := range u.relations() {
		if r.bits&RelationBlocked != 0 {
			blocked = append(blocked, r.other)
		} else if r.bits&RelationBlockedBy != 0 {
			blockedBy = append(blockedBy, r.other)
		}
	}
	return blocked, blockedBy
}

// Shown is what the user may be told: not who has blocked it or names it, nor the request of one whom it blocked.
func (r Relation) Shown() Relation {
	r &^= RelationBlockedBy | RelationNamed
	if r&RelationBlocked != 0 {
		r &^= RelationPendingIn
	}
	return r
}

// relations of the user, sorted.
func (u *User) relations() relations {
	if u.optional == nil {
		return nil
	}
	return u.optional.relations
}

// Relations returns up to limit relations in the order of their users, after one.
func (u *User) Relations(after string, limit int) (rows []RelationRow, more bool) {
	for _, r := range u.relations() {
		if r.other <= after || r.bits.Shown() == 0 {
			continue
		}
		if len(rows) == limit {
			return rows, true
		}
		rows = append(rows, RelationRow{r.other, r.bits.Shown()})
	}
	return rows, false
}

// relate takes over changed relations, sorted, each user once.
func (u *User) relate(rows []relation, out *Output) {
	for _, r := range rows {
		was := u.relations().of(r.other)
		out.Records = append(out.Records, RelationSet{r.other, r.bits, r.asked, r.heard})
		if was.bits.Shown() != r.bits.Shown() {
			out.Contacts = append(out.Contacts, RelationRow{r.other, r.bits.Shown()})
		}
	}
	m, was := u.needOptional(), u.dirty
	m.relations = m.relations.with(rows)
	u.rebuild()
	u.dirty = max(was, dirtyCounts) // the user's own view has no relations in it: who is blocked is told nothing
}

// setRelations blocks users and ends that; the others are told.
func (u *User) setRelations(in *SetRelations, out *Output) Reply {
	changed := map[string]relation{}
	set := func(ids []string, on, off Relation) bool {
		for _, id := range ids {
			if !validID(id) {
				return false
			}
			r, ok := changed[id]
			if !ok {
				r = u.relations().of(id)
			}
			r.bits = r.bits&^off | on
			changed[id] = r
		}
		return true
	}
	if !set(in.Block, RelationBlocked, 0) || !set(in.Unblock, 0, RelationBlocked) {
		return bad("users: each ID must be 1 to 128 bytes")
	}
	var r Reply
	if in.Each {
		r.Refused, r.Message = u.fit(in.Block, changed)
	}
	if done := u.changeRelations(changed, out); done.Code != OK {
		return done
	}
	r.AwaitsTransfers = len(in.Block) > 0
	return r
}

// fit takes from the changed relations those for which there is no room, in an order, and names them and the limit.
func (u *User) fit(order []string, changed map[string]relation) (refused []string, why string) {
	for _, l := range limits {
		n := u.relations().count(l.bits)
		has := func(r relation) bool { return r.bits&l.bits != 0 }
		for id, r := range changed {
			if has(u.relations().of(id)) && !has(r) {
				n--
			}
		}
		seen := map[string]bool{}
		for _, id := range order {
			r, ok := changed[id]
			if !ok || seen[id] || !has(r) || has(u.relations().of(id)) {
				continue
			}
			seen[id] = true
			if n < u.cfg.Relations {
				n++
				continue
			}
			delete(changed, id)
			refused, why = append(refused, id), l.name
		}
	}
	return refused, why
}

// changeRelations relates a set of rows, within the limits, and tells those who are blocked or no
// longer are. A block also drops the outbox entries that the blocked user has already sent.
func (u *User) changeRelations(changed map[string]relation, out *Output) Reply {
	var rows []relation
	for _, r := range changed {
		if r != u.relations().of(r.other) {
			rows = append(rows, r)
		}
	}
	slices.SortFunc(rows, func(a, b relation) int { return strings.Compare(a.other, b.other) })
	after := u.relations().with(rows)
	for _, l := range limits {
		if n := after.count(l.bits); n > u.cfg.Relations && n > u.relations().count(l.bits) {
			return Reply{Code: Limit, Message: l.name}
		}
	}
	if len(rows) == 0 {
		return Reply{}
	}
	for _, r := range rows {
		if was := u.relations().of(r.other); (was.bits^r.bits)&RelationBlocked != 0 {
			out.Records = append(out.Records, TransferOut{r.other, BlockedBy{r.bits&RelationBlocked != 0}})
		}
	}
	u.relate(rows, out)
	if o := u.outbox(); o != nil && slices.ContainsFunc(rows, func(r relation) bool { return u.Blocks(r.other) }) {
		o.drop(GapPurged, out, func(h *heldEntry) bool { return u.Blocks(h.sender) })
	}
	return Reply{}
}

var limits = []struct {
	name string
	bits Relation
}{{"contacts", relationContact}, {"blocks", RelationBlocked}}

func (u *User) blockedBy(from string, on bool, out *Output) Reply {
	r := u.relations().of(from)
	was := r.bits
	r.bits &^= RelationBlockedBy
	if on {
		r.bits |= RelationBlockedBy
	}
	switch {
	case r.bits == was:
		return Reply{}
	case on && u.relations().count(RelationBlockedBy) >= u.cfg.BlockedBy:
		return Reply{Code: Limit, Message: "blocks by others"}
	}
	u.relate([]relation{r}, out)
	return Reply{}
}

// importRows sets relations without a handshake.
func (u *User) importRows(in *Import, out *Output) Reply {
	const read = RelationTo | RelationFrom | RelationApproved | RelationBlocked
	changed := map[string]relation{}
	const stays = RelationBlocked | RelationBlockedBy | RelationNamed
	end := func(r relation) relation {
		r.bits &= stays
		r.asked, r.heard = 0, 0
		return r
	}
	if in.Replace {
		for _, r := range u.relations() {
			if r.bits&^stays != 0 {
				changed[r.other] = end(r)
			}
		}
	}
	var order []string
	for _, row := range in.Rows {
		order = append(order, row.User)
		if !validID(row.User) {
			return bad("users: each ID must be 1 to 128 bytes")
		}
		r, named := changed[row.User]
		if !named {
			r = u.relations().of(row.User)
		}
		bits := row.Relation & read
		if !in.Add || bits == 0 {
			r = end(r)
		}
		if bits&RelationTo != 0 {
			r.bits, r.asked = r.bits&^RelationPendingOut, 0
		}
		if bits&RelationFrom != 0 {
			r.bits, r.heard = r.bits&^(RelationPendingIn|RelationApproved), 0
		}
		r.bits |= bits
		changed[row.User] = r
	}
	var r Reply
	if in.Each {
		r.Refused, r.Message = u.fit(order, changed)
	}
	if in.Check {
		return r
	}
	if done := u.changeRelations(changed, out); done.Code != OK {
		return done
	}
	return r
}

// setGraph lets an external graph say who is a contact.
func (u *User) setGraph(in *SetGraph) Reply {
	if slices.ContainsFunc(in.Contacts, func(id string) bool { return !validID(id) }) {
		return bad("users: each ID must be 1 to 128 bytes")
	}
	m := u.needOptional()
	m.graph = nil
	if in.Contacts != nil {
		m.graph = &graph{union(nil, in.Contacts)}
	}
	u.rebuild()
	return Reply{}
}

// graph is who counts as a contact by an external graph, sorted. Immutable.
type graph struct{ contacts []string }
