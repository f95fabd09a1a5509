package presence

import (
	"slices"
	"time"
)

// hiddenView is what others see while the user is invisible: what a goodbye at that moment
// would have left, and what happens to it without the user.
type hiddenView struct {
	claims []claim // that belong to the user
}

func (u *User) hiddenView() *hiddenView {
	if u.optional == nil {
		return nil
	}
	return u.optional.hiddenView
}

// setInvisible hides the user or ends that. Nothing of what the user does meanwhile
// shows: last seen stays at the last input before it, claims that a session sets or ends are
// withheld, a later loss of all conns changes nothing.
func (u *User) setInvisible(now int64, in *SetInvisible, out *Output) Reply {
	if in.Session != "" && u.current(in.Session, in.Conn) < 0 {
		return notAttached
	}
	m := u.needOptional()
	if in.On == (m.hiddenView != nil) {
		return Reply{}
	}
	u.dirty = dirtySelf
	if !in.On {
		m.hiddenView = nil
		out.Records = append(out.Records, InvisibleSet{}, u.marker()) // last seen stood in the record that goes
		u.note(now, didReveal, NoCause)
		return Reply{}
	}
	m.hiddenView = &hiddenView{}
	for _, c := range m.claims {
		if c.session == "" {
			m.hiddenView.claims = append(m.hiddenView.claims, c)
		}
	}
	u.showMarker(now, Bye)
	if u.view.State != Offline {
		u.noteLastSeen()
		u.endCause = Bye
	}
	out.Records = append(out.Records, u.invisibleRecord())
	u.note(now, didHide, NoCause)
	return Reply{}
}

func (u *User) invisibleRecord() InvisibleSet {
	r := InvisibleSet{On: true, LastSeen: instant(u.lastSeen)}
	for i := range u.optional.hiddenView.claims {
		r.Claims = append(r.Claims, u.optional.hiddenView.claims[i].held())
	}
	return r
}

// audience is the snapshot that decides what others see.
func (u *User) audience() *Audience {
	if u.optional != nil && u.optional.audience != nil {
		return u.optional.audience
	}
	return u.cfg.audience()
}

// rebuild makes the audience anew after a change of what it is made of.
func (u *User) rebuild() {
	m := u.optional
	u.dirty = dirtySelf
	if len(m.rules) == 0 && len(m.grants) == 0 && len(m.relations) == 0 && m.graph == nil {
		m.audience = nil
		return
	}
	m.audience = u.cfg.audience().with(m.rules, m.grants, m.relations, m.graph)
}

// maxAudience is how many bytes the ids of an audience have: it is one row, and the store takes 1 MiB at once.
const maxAudience = 512 << 10

func size(rules []FieldRule, grants []HeldGrant) (bytes int) {
	for _, r := range rules {
		for _, id := range r.Users {
			bytes += len(id)
		}
	}
	for _, g := range grants {
		bytes += len(g.To)
	}
	return bytes
}

func (u *User) setAudience(now int64, in *SetAudience, out *Output) Reply {
	m := u.needOptional()
	rules := slices.Clone(m.rules)
	for _, r := range in.Rules {
		if wrong := r.check(u.cfg.Listed); wrong != "" {
			return bad(wrong)
		}
		r.Users = union(nil, r.Users)
		rules = slices.DeleteFunc(rules, func(old FieldRule) bool { return old.Field == r.Field })
		rules = append(rules, r)
	}
	grants := slices.Clone(m.grants)
	for _, g := range in.Grants {
		if !validID(g.To) || g.Fields&^AllFields != 0 || g.Fields == 0 || g.TTL < 0 || g.TTL > u.cfg.MaxGrantTTL {
			return bad("grant: requires a user, known fields and a ttl of at most 24h")
		}
		grants = slices.DeleteFunc(grants, func(old HeldGrant) bool { return old.To == g.To })
		if g.TTL > 0 {
			grants = append(grants, HeldGrant{g.To, g.Fields, instant(now).Add(g.TTL)})
		}
	}
	if len(grants) > u.cfg.Listed {
		return Reply{Code: Limit, Message: "grants"}
	}
	if size(rules, grants) > maxAudience {
		return Reply{Code: Limit, Message: "the IDs in all rules and grants must total at most 512 KiB"}
	}
	slices.SortFunc(rules, func(a, b FieldRule) int { return int(a.Field) - int(b.Field) })
	m.rules, m.grants = rules, grants
	u.rebuild()
	out.Records = append(out.Records, RulesSet{rules, grants})
	u.note(now, didRules, NoCause)
	return Reply{}
}

// endGrants ends some grants.
func (u *User) endGrants(which func(HeldGrant) bool, out *Output) {
	m := u.optional
	kept := slices.DeleteFunc(slices.Clone(m.grants), which)
	if len(kept) == len(m.grants) {
		return
	}
	m.grants = kept
	u.rebuild()
	out.Records = append(out.Records, RulesSet{m.rules, m.grants})
}

// revoke notes the cut or the token and ends the sessions that came with what is revoked.
func (u *User) revoke(now int64, in *Revoke, out *Output) Reply {
	if in.Before <= 0 && in.JTI == "" || len(in.JTI) > 256 {
		return bad("revoke: requires before or a jti of at most 256 bytes")
	}
	if in.JTI != "" && forgetAt(in.Until) <= now {
		return bad("revoke: until must be in the future")
	}
	r := &u.needOptional().revoked
	was := r.Before
	r.Before = max(r.Before, in.Before)
	if in.Before*1000 > now { // all that were issued so far: whose clock is ahead issued these, too
		for i := range u.sessions {
			r.Before = max(r.Before, u.sessions[i].iat+1)
		}
	}
	if in.JTI != "" && !r.add(RevokedJTI{in.JTI, in.Until}, u.cfg.Listed, out) {
		return Reply{Code: Limit, Message: "revoked tokens"}
	}
	if r.Before != was {
		r.join(out)
	}
	if in.Before > 0 { // whoever had such a token may have registered any of them
		u.endTokens(out, (*device).held)
	}
	u.endAll(now, Revoked, CloseConn{Code: CloseRevoked, Reason: "revoked"}, out, func(s *session) bool {
		return s.id != "" && u.isRevoked(s.iat, s.jti)
	})
	u.dirty = max(u.dirty, dirtyCounts)
	return Reply{}
}

func (u *User) isRevoked(iat int64, jti string) bool {
	if u.optional == nil {
		return false
	}
	r := &u.optional.revoked
	is := func(t RevokedJTI) bool { return t.JTI == jti }
	return iat < r.Before || jti != "" && (slices.ContainsFunc(r.Own, is) || slices.ContainsFunc(r.Tokens, is))
}

// some reports that anything is revoked.
func (a *AllRevoked) some() bool { return a.Before != 0 || len(a.Tokens)+len(a.Own) > 0 }

// add revokes a token, in a record of its own, unless there are too many. Records share the lists: they are not changed in place.
func (a *AllRevoked) add(t RevokedJTI, most int, out *Output) bool {
	is := func(old RevokedJTI) bool { return old.JTI == t.JTI }
	if slices.ContainsFunc(a.Tokens, is) {
		a.Tokens = slices.DeleteFunc(slices.Clone(a.Tokens), is)
		a.join(out)
	}
	if slices.ContainsFunc(a.Own, is) {
		a.Own = slices.DeleteFunc(slices.Clone(a.Own), is)
	}
	if len(a.Tokens)+len(a.Own) >= most {
		return false
	}
	a.Own = append(a.Own, t)
	out.Records = append(out.Records, TokenRevoked{t, *a})
	return true
}

// join makes one record of all.
func (a *AllRevoked) join(out *Output) {
	own := a.Own
	*a = AllRevoked{Revocations: a.One()}
	out.Records = append(out.Records, a.Revocations)
	for _, t := range own {
		out.Records = append(out.Records, TokenForgotten{t.JTI, *a})
	}
}

// forgetAt is when no edge takes a token any more, whatever its clock says.
func forgetAt(exp int64) int64 { return exp*1000 + 2*Leeway.Milliseconds() }

func (u *User) expireTokens(now int64, out *Output) {
	r := &u.optional.revoked
	over := func(t RevokedJTI) bool { return forgetAt(t.Until) <= now }
	if slices.ContainsFunc(r.Tokens, over) {
		r.Tokens = slices.DeleteFunc(slices.Clone(r.Tokens), over)
		r.join(out)
	}
	for _, t := range r.Own {
		if over(t) {
			r.Own = slices.DeleteFunc(slices.Clone(r.Own), func(x RevokedJTI) bool { return x.JTI == t.JTI })
			out.Records = append(out.Records, TokenForgotten{t.JTI, *r})
		}
	}
}

func milli(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.UnixMilli()
}

// union works on sorted lists of ids and never changes what it was given.
func union(sorted, add []string) []string {
	if len(add) == 0 {
		return sorted
	}
	all := append(slices.Clone(sorted), add...)
	slices.Sort(all)
	return slices.Compact(all)
}
