package muster

import (
	"cmp"
	"slices"
	"time"

	"muster/clients/wire"
)

// sessionClaim is a claim that ends with the session, so the client must restore it if the session cannot be resumed.
// Claims longer than sessionTTL, a status without a TTL and invisibility belong to the user, and outlive the session.
type sessionClaim struct {
	claim        *wire.Claim
	until        time.Time // zero if the claim has no TTL
	needsRestore bool      // the session may have been replaced since the server last accepted the claim
}

const sessionTTL = 5 * time.Minute

// manualClaimID is the ID and source of the claim that SetStatus sets.
const manualClaimID = "manual"

// claimOf returns the claim that the server derives from a status.
//
//copy:fields wire.Claim from wire.Status
//copy:without Activity, Priority: a status has none
func claimOf(m *wire.Status) *wire.Claim {
	c := &wire.Claim{Id: manualClaimID, Source: manualClaimID}
	copyClaimOf(c, m)
	c.State = cmp.Or(m.State, string(Online)) // a claim must have a state
	return c
}

// keepClaim records a claim that the server has accepted.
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
		return manualClaimID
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

// markClaimsLost marks all session claims as needing to be restored.
func (c *Client) markClaimsLost() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, k := range c.sessionClaims {
		k.needsRestore = true
	}
}

// reconcileClaims compares the session claims with the user's own presence. A claim that it lists needs no restoring,
// even if another device set it, because that claim is newer. A claim that it no longer lists was ended elsewhere.
func (c *Client) reconcileClaims(m *wire.Self) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for id, k := range c.sessionClaims {
		if slices.ContainsFunc(m.GetClaims(), func(claim *wire.Claim) bool { return claim.GetId() == id }) {
			k.needsRestore = false
		} else if !k.needsRestore {
			delete(c.sessionClaims, id)
		}
	}
}

// claimsToRestore returns the sorted IDs of the claims that need restoring.
func (c *Client) claimsToRestore() (ids []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for id, k := range c.sessionClaims {
		if k.needsRestore {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

// setAgain returns the command that restores a claim for its remaining time, and its reply handler. It returns nil if
// the claim was set, was ended or has expired meanwhile.
//
//copy:fields wire.Claim from wire.Claim
func (c *Client) setAgain(id string) (*wire.Command, func(*wire.Reply) bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	k := c.sessionClaims[id]
	if k == nil || !k.needsRestore {
		return nil, nil
	}
	claim := new(wire.Claim)
	copySetAgain(claim, k.claim)
	claim.ClientId = "" // the server would treat the original ID as a retry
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
