package muster

import (
	"cmp"
	"slices"
	"time"

	"muster/clients/wire"
)

// sessionClaim is a claim that belongs to the session, to be set again if it ended with its grace. A claim of more than
// sessionTTL, a status without end and being invisible belong to the user: they outlive the session.
type sessionClaim struct {
	claim *wire.Claim
	until time.Time // zero: until ended
	unset bool      // the session has begun anew, or may have, and the server has not taken the claim since
}

const sessionTTL = 5 * time.Minute

// manual is the claim that SetStatus sets.
const manual = "manual"

// claimOf is the claim that the server makes of a status.
//
//copy:fields wire.Claim from wire.Status
//copy:without Activity, Priority: a status has none
func claimOf(m *wire.Status) *wire.Claim {
	c := &wire.Claim{Id: manual, Source: manual}
	copyClaimOf(c, m)
	c.State = cmp.Or(m.State, string(Online)) // a claim has to name one
	return c
}

// keepClaim notes a claim that the server has taken.
func (c *Client) keepClaim(claim *wire.Claim) {
	k, ttl := &sessionClaim{claim: claim}, millis(claim.GetTtlMs())
	if ttl != 0 {
		k.until = time.Now().Add(ttl)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.sessionClaims, claim.GetId())
	if ttl <= sessionTTL {
		c.sessionClaims[claim.GetId()] = k
	}
}

// claimID returns the ID of the claim that a command sets or ends, or "".
func claimID(cmd *wire.Command) string {
	if m := cmd.GetStatus(); m != nil && (m.State != string(Invisible) || m.Text+m.Emoji != "") {
		return manual
	}
	return cmp.Or(cmd.GetClaim().GetId(), cmd.GetClaimEnd().GetId())
}

// isSessionClaim reports whether a command sets a claim that ends with the session. The server does not deduplicate it.
func isSessionClaim(cmd *wire.Command) bool {
	if m := cmd.GetStatus(); m != nil {
		return m.TtlMs != 0 && millis(m.TtlMs) <= sessionTTL
	}
	return cmd.GetClaim() != nil && millis(cmd.GetClaim().TtlMs) <= sessionTTL
}

// takeClaim removes and returns a session claim, or nil. It must not be restored while a queued command changes it.
func (c *Client) takeClaim(id string) *sessionClaim {
	c.mu.Lock()
	defer c.mu.Unlock()
	k := c.sessionClaims[id]
	delete(c.sessionClaims, id)
	return k
}

// recordClaim updates the session's claims with the result of a write.
func (c *Client) recordClaim(w *Call, err error) {
	switch cmd := w.Command(); {
	case claimID(cmd) == "":
	case err != nil && w.claim != nil:
		c.mu.Lock()
		defer c.mu.Unlock()
		c.sessionClaims[claimID(cmd)] = cmp.Or(c.sessionClaims[claimID(cmd)], w.claim)
	case err != nil:
	case !isSessionClaim(cmd):
		c.takeClaim(claimID(cmd))
	case cmd.GetStatus() != nil:
		c.keepClaim(claimOf(cmd.GetStatus()))
	default:
		c.keepClaim(cmd.GetClaim())
	}
}

// claimsLost notes that the session has lost its claims.
func (c *Client) claimsLost() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, k := range c.sessionClaims {
		k.unset = true
	}
}

// compareClaims compares with the user's own view. What that shows is set, if perhaps by another device, which is newer
// then; what it no longer shows was ended elsewhere.
func (c *Client) compareClaims(m *wire.Self) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for id, k := range c.sessionClaims {
		if slices.ContainsFunc(m.GetClaims(), func(claim *wire.Claim) bool { return claim.GetId() == id }) {
			k.unset = false
		} else if !k.unset {
			delete(c.sessionClaims, id)
		}
	}
}

// claimsToSet lists the claims to set again.
func (c *Client) claimsToSet() (ids []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for id, k := range c.sessionClaims {
		if k.unset {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

// setAgain sets a claim for the time that it has left, unless it was set or ended meanwhile.
//
//copy:fields wire.Claim from wire.Claim
func (c *Client) setAgain(id string) (*wire.Command, func(*wire.Reply) bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	k := c.sessionClaims[id]
	if k == nil || !k.unset {
		return nil, nil
	}
	claim := new(wire.Claim)
	copySetAgain(claim, k.claim)
	claim.ClientId = "" // the server would take the original ID for a retry
	if !k.until.IsZero() {
		left := time.Until(k.until)
		if left < wire.MinTTL {
			delete(c.sessionClaims, id)
			return nil, nil
		}
		claim.TtlMs = uint64(left.Milliseconds())
	}
	return &wire.Command{Method: &wire.Command_Claim{Claim: claim}}, func(*wire.Reply) bool {
		c.keepClaim(claim)
		return true
	}
}
