package session

import (
	"slices"

	"muster/actors/link"
	"muster/actors/presence"
	"muster/clients/wire"
	"muster/edge/feature/watch"
	"muster/edge/request"
	"muster/edge/transport/conn"
)

// applySelf takes a user's view of themselves from their shard, and passes it on to their watches and rooms. It reports
// whether the view differs from the one that their devices have.
func (sv *Service) applySelf(u *conn.User, term uint64, v *link.SelfView) (changed bool) {
	st := userOf(u)
	sum := sv.watch.Checksum(&link.SelfView{
		View: v.View, Invisible: v.Invisible, Claims: v.Claims, Audience: v.Audience, Everyone: v.Everyone,
		Hidden: v.Hidden, StateUntil: v.StateUntil, TextUntil: v.TextUntil, EmojiUntil: v.EmojiUntil,
	})
	changed, st.selfSum = sum != st.selfSum, sum
	sv.watch.SetHidden(u, v.Hidden)
	sv.applyReceiptRule(u, v)
	sv.setNearDeviceLimit(u, v.NearDeviceLimit)
	for _, s := range u.Sockets() {
		if attached(s) {
			stateOf(s).syncClaims(sv.hub.Now(), v.Claims)
		}
	}
	was := st.invisible
	st.invisible, st.standing = v.Invisible, v.Standing
	if v.Invisible && !was {
		sv.hub.Out.Flush() // watchers learn of it before rooms do, as after a goodbye
	}
	sv.rooms.SetAppearance(u, term, v)
	return changed
}

// pushSelf sends a changed self view to the user's attached devices. The others get it in the reply to connect.
func (sv *Service) pushSelf(term uint64, v *link.SelfView) {
	u := sv.hub.Conns.Users.Get(v.App, v.User)
	if !slices.ContainsFunc(u.Sockets(), attached) || !sv.applySelf(u, term, v) {
		return
	}
	frame := conn.PushFrame(&wire.Push{Self: selfOf(term, v)})
	for _, s := range u.Sockets() {
		if attached(s) {
			sv.hub.Out.Post(s, frame)
		}
	}
}

// selfOf converts a self view to the client protocol.
func selfOf(term uint64, v *link.SelfView) *wire.Self {
	self := &wire.Self{
		Presence: watch.PresenceOf(v.User, term, v.Version, v.View), Invisible: v.Invisible,
		Audience: request.AudienceOf(v.Audience), StateUntil: watch.Millis(v.StateUntil),
		TextUntil: watch.Millis(v.TextUntil), EmojiUntil: watch.Millis(v.EmojiUntil),
	}
	for _, c := range v.Claims {
		self.Claims = append(self.Claims, claimOf(c))
	}
	return self
}

// claimOf converts a claim to the client protocol.
//
//copy:fields wire.Claim from link.Claim
//copy:without Durable, Session: clients are not told whose it is
func claimOf(c *link.Claim) *wire.Claim {
	w := &wire.Claim{TtlMs: watch.Millis(c.TtlMs)}
	copyClaimOf(w, c)
	if c.State != uint32(presence.Offline) { // which means that the claim sets no state
		w.State = watch.StateOf(c.State).Name()
	}
	if c.Priority >= 0 {
		w.Priority = new(uint32(c.Priority))
	}
	return w
}
