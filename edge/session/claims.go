package session

import (
	"slices"

	"muster/actors/link"
)

// ownClaim is a status claim that ends with its session. Core nodes do not store it, so the edge node keeps a copy to
// announce.
type ownClaim struct {
	claim *link.Claim
	until int64 // clock ms; 0 means as long as the session lasts
}

func newOwnClaim(now int64, c *link.Claim) ownClaim {
	if c.TtlMs == 0 {
		return ownClaim{claim: c}
	}
	return ownClaim{c, now + c.TtlMs}
}

// addClaim records a claim that the session has set. A durable claim belongs to the user and needs no copy.
func (st *state) addClaim(now int64, c *link.Claim) {
	st.removeClaim(c.Id)
	if !c.Durable {
		x := st.ensureExtra()
		x.claims = append(x.claims, newOwnClaim(now, c))
	}
}

func (st *state) removeClaim(id string) {
	if x := st.extra; x != nil {
		x.claims = slices.DeleteFunc(x.claims, func(o ownClaim) bool { return o.claim.Id == id })
	}
}

// syncClaims picks the session's claims out of all claims of its user. Another device or the backend may have ended
// one, and an earlier socket may have set one.
func (st *state) syncClaims(now int64, all []*link.Claim) {
	var own []ownClaim
	for _, c := range slices.Backward(all) { // restores the order in which claims of equal priority were set
		if c.Session == st.socket.Session.ID {
			own = append(own, newOwnClaim(now, c))
		}
	}
	if own != nil || st.extra != nil {
		st.ensureExtra().claims = own
	}
}

// currentClaims returns the session's unexpired claims, each with its remaining time.
//
//copy:fields link.Claim from link.Claim
//copy:without Durable, Session: it is the session's
func (st *state) currentClaims(now int64) (list []*link.Claim) {
	x := st.extra
	if x == nil {
		return nil
	}
	x.claims = slices.DeleteFunc(x.claims, func(o ownClaim) bool { return o.until != 0 && o.until <= now })
	for _, o := range x.claims {
		c := new(link.Claim)
		copyCurrentClaims(c, o.claim)
		if o.until != 0 {
			c.TtlMs = o.until - now
		}
		list = append(list, c)
	}
	return list
}
