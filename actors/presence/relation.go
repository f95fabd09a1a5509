package presence

import (
	"slices"
	"strings"
)

// relation is this user's relation to another user, with the serial of the last contact request in each direction.
type relation struct {
	other      string
	sentSerial uint64
	gotSerial  uint64
	bits       Relation
}

// relations is a list sorted by the other user's ID. It is never modified in place, because audiences share it.
type relations []relation

// of returns the relation to a user. If there is none, its bits are zero.
func (rs relations) of(other string) relation {
	if i, found := rs.find(other); found {
		return rs[i]
	}
	return relation{other: other}
}

func (rs relations) find(other string) (int, bool) {
	return slices.BinarySearchFunc(rs, other, func(r relation, id string) int { return strings.Compare(r.other, id) })
}

// with returns a copy of rs in which rows, which must be sorted, replace the relations to the same users. A row without
// bits removes the relation.
func (rs relations) with(rows []relation) relations {
	all := make(relations, 0, len(rs)+len(rows))
	for _, r := range rows {
		i, found := rs.find(r.other)
		all, rs = append(all, rs[:i]...), rs[i:]
		if found {
			rs = rs[1:]
		}
		if r.bits != 0 {
			all = append(all, r)
		}
	}
	if all = append(all, rs...); len(all) == 0 {
		return nil
	}
	return slices.Clip(all)
}

// count returns the number of relations that have any of the bits.
func (rs relations) count(bits Relation) (n int) {
	for i := range rs {
		if rs[i].bits&bits != 0 {
			n++
		}
	}
	return n
}

// Blocks reports whether the user has blocked other.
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

// Shown returns the bits that the user may see. It hides whether the other user has blocked or refers to them, and any
// request from a user whom they have blocked.
func (r Relation) Shown() Relation {
	r &^= RelationBlockedBy | RelationNamed
	if r&RelationBlocked != 0 {
		r &^= RelationPendingIn
	}
	return r
}

// relations returns the user's relations.
func (u *User) relations() relations {
	if u.optional == nil {
		return nil
	}
	return u.optional.relations
}

// Relations returns up to limit visible relations to users whose IDs are greater than after, in ID order.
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

// putRelations applies and records changed relations. rows must be sorted, with at most one row per user.
func (u *User) putRelations(rows []relation, out *Output) {
	for _, r := range rows {
		was := u.relations().of(r.other)
		out.Records = append(out.Records, RelationSet{r.other, r.bits, r.sentSerial, r.gotSerial})
		if was.bits.Shown() != r.bits.Shown() {
			out.Contacts = append(out.Contacts, RelationRow{r.other, r.bits.Shown()})
		}
	}
	m, was := u.ensureOptional(), u.dirty
	m.relations = m.relations.with(rows)
	u.rebuildAudience()
	u.dirty = max(was, dirtyCounts) // not dirtySelf: sending the user's own view could reveal a block
}

// setRelations blocks and unblocks users, and sends each of them a transfer.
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
		return badRequest("users: each ID must be 1 to 128 bytes")
	}
	var r Reply
	if in.Each {
		r.Refused, r.Message = u.dropOverLimit(in.Block, changed)
	}
	if done := u.changeRelations(changed, out); done.Code != OK {
		return done
	}
	r.AwaitsTransfers = len(in.Block)+len(in.Unblock) > 0 // so that their next message has the new Standing
	return r
}

// dropOverLimit removes from changed the relations that would exceed a limit, giving priority to those earlier in
// order. It returns the users that it removed and the name of the limit.
func (u *User) dropOverLimit(order []string, changed map[string]relation) (refused []string, why string) {
	for _, l := range relationLimits {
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

// changeRelations applies a set of changed relations if they fit the limits, and sends a transfer to each user who is
// blocked or unblocked. A block also drops the outbox entries that the blocked user has already sent.
func (u *User) changeRelations(changed map[string]relation, out *Output) Reply {
	var rows, replaced relations
	for _, r := range changed {
		if was := u.relations().of(r.other); r != was {
			rows, replaced = append(rows, r), append(replaced, was)
		}
	}
	slices.SortFunc(rows, func(a, b relation) int { return strings.Compare(a.other, b.other) })
	for _, l := range relationLimits {
		added := rows.count(l.bits) - replaced.count(l.bits)
		if added > 0 && u.relations().count(l.bits)+added > u.cfg.Relations {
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
	u.putRelations(rows, out)
	if o := u.outbox(); o != nil && slices.ContainsFunc(rows, func(r relation) bool { return u.Blocks(r.other) }) {
		o.dropEntries(GapPurged, out, func(h *entryMeta) bool { return u.Blocks(h.sender) && h.kind != RingEndEntry })
	}
	return Reply{}
}

var relationLimits = []struct {
	name string
	bits Relation
}{{"contacts", relationContact}, {"blocks", RelationBlocked}}

func (u *User) setBlockedBy(from string, on bool, out *Output) Reply {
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
	u.putRelations([]relation{r}, out)
	return Reply{}
}

// importRows sets relations without a handshake.
func (u *User) importRows(in *Import, out *Output) Reply {
	const read = RelationTo | RelationFrom | RelationApproved | RelationBlocked
	changed := map[string]relation{}
	const stays = RelationBlocked | RelationBlockedBy | RelationNamed
	end := func(r relation) relation {
		r.bits &= stays
		r.sentSerial, r.gotSerial = 0, 0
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
			return badRequest("users: each ID must be 1 to 128 bytes")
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
			r.bits, r.sentSerial = r.bits&^RelationPendingOut, 0
		}
		if bits&RelationFrom != 0 {
			r.bits, r.gotSerial = r.bits&^(RelationPendingIn|RelationApproved), 0
		}
		r.bits |= bits
		changed[row.User] = r
	}
	var r Reply
	if in.Each {
		r.Refused, r.Message = u.dropOverLimit(order, changed)
	}
	if in.Check {
		return r
	}
	if done := u.changeRelations(changed, out); done.Code != OK {
		return done
	}
	return r
}

// setGraph sets the contacts that the backend's social graph has supplied.
func (u *User) setGraph(in *SetGraph) Reply {
	if slices.ContainsFunc(in.Contacts, func(id string) bool { return !validID(id) }) {
		return badRequest("users: each ID must be 1 to 128 bytes")
	}
	m := u.ensureOptional()
	m.graph = nil
	if in.Contacts != nil {
		m.graph = &graph{union(nil, in.Contacts)}
	}
	u.rebuildAudience()
	return Reply{}
}

// graph is the sorted list of a user's contacts in the backend's social graph. It is immutable.
type graph struct{ contacts []string }
