package presence

import (
	"fmt"
	"slices"
	"unicode/utf8"
)

// claim is one source's word, held. session "": it belongs to the user.
type claim struct {
	Claim
	session string
	until   int64 // Unix ms; 0: no end
	at      int64 // set at, Unix ms
}

// Manual is the id of the claim that the user sets by hand.
const Manual = "manual"

// priorities of the sources.
var priorities = map[string]int{Manual: 90, "call": 70, "api": 60, "calendar": 50, "game": 30}

// winner is, of the claims that say something of a part of the view, the one with the highest priority, the newest of equals.
// It says nothing if there is none. owned: only claims that belong to the user.
func winner(claims []claim, owned bool, says func(*Claim) bool) (best Claim) {
	best.Priority = -1
	for i := range claims {
		if c := &claims[i]; (!owned || c.session == "") && c.Priority >= best.Priority && says(&c.Claim) {
			best = c.Claim
		}
	}
	return best
}

func (c *Claim) hasState() bool    { return c.State != Offline }
func (c *Claim) hasStatus() bool   { return c.Status != Status{} }
func (c *Claim) hasActivity() bool { return c.Activity != "" }

// checkClaim fills in what the source decides and names what is wrong.
func (u *User) checkClaim(c *Claim) (wrong string) {
	if c.Source == "" && c.ID == Manual {
		c.Source = Manual
	}
	priority, known := priorities[c.Source]
	if c.Priority < 0 {
		c.Priority = priority
	}
	switch {
	case c.ID == "" || len(c.ID) > 64 || !utf8.ValidString(c.ID):
		return "id: must be 1 to 64 bytes"
	case !known:
		return "source: must be manual, call, calendar, game or api"
	case c.State > Online:
		return "state: must be online, away or dnd"
	case c.Details.wrong() != "":
		return c.Details.wrong()
	case c.Priority > 100:
		return "priority: must be between 0 and 100"
	case c.TTL != 0 && (c.TTL < u.cfg.MinClaimTTL || c.TTL > u.cfg.MaxClaimTTL):
		return fmt.Sprintf("ttl: must be between %v and %v, or unset", u.cfg.MinClaimTTL, u.cfg.MaxClaimTTL)
	}
	return ""
}

func (u *User) setClaim(now int64, in *SetClaim, out *Output) Reply {
	if in.Session != "" && u.current(in.Session, in.Conn) < 0 {
		return notAttached
	}
	c := in.Claim
	if wrong := u.checkClaim(&c); wrong != "" {
		return bad(wrong)
	}
	if c.ID == Manual && c.State == Online {
		if c.Details == (Details{}) {
			u.endClaim(&EndClaim{Session: in.Session, Conn: in.Conn, ID: c.ID}, out)
			return Reply{}
		}
		c.State = Offline
	}
	h := claim{Claim: c, at: now}
	if c.TTL != 0 {
		h.until = now + c.TTL.Milliseconds()
	}
	if in.Session != "" && !c.Durable && c.TTL <= u.cfg.DurableTTL {
		h.session = in.Session
	}
	for _, old := range u.claims() { // what is stored is ordered by it
		h.at = max(h.at, old.at+1)
	}
	if !u.hasRoomFor(c.ID) {
		return Reply{Code: Limit, Message: fmt.Sprintf("a user can have at most %d claims", u.cfg.Claims)}
	}
	u.putClaim(h, out)
	// A backend's claims show as they do on a user who is offline. The status is the user's own, whoever sets it.
	if m := u.optional; m.hiddenView != nil && in.Session == "" && c.ID != Manual {
		m.hiddenView.claims = append(without(m.hiddenView.claims, c.ID), h)
		out.Records = append(out.Records, u.invisibleRecord())
	}
	u.note(now, didClaim, NoCause)
	return Reply{}
}

// hasRoomFor reports whether the user can have a claim with an ID. The manual status always fits, because the command
// status also changes whether the user is invisible, and must not fail halfway.
func (u *User) hasRoomFor(id string) bool {
	replaces := slices.ContainsFunc(u.claims(), func(c claim) bool { return c.ID == id })
	return id == Manual || replaces || len(u.claims())-len(u.lobbies()) < u.cfg.Claims
}

// putClaim adds or replaces a claim.
func (u *User) putClaim(h claim, out *Output) {
	m := u.needOptional()
	for i := range m.claims {
		if m.claims[i].ID == h.ID && m.claims[i].session == "" && h.session != "" {
			out.Records = append(out.Records, ClaimEnded{h.ID})
		}
	}
	m.claims = append(without(m.claims, h.ID), h)
	if h.session == "" {
		out.Records = append(out.Records, ClaimSet{h.held()})
	}
	u.dirty = dirtySelf
}

// adoptClaims takes over the claims of an announced session that was not known.
func (u *User) adoptClaims(now int64, a *Attach) {
	for _, c := range a.Claims {
		if u.checkClaim(&c) != "" || !u.hasRoomFor(c.ID) ||
			slices.ContainsFunc(u.claims(), func(h claim) bool { return h.ID == c.ID }) {
			continue
		}
		h := claim{Claim: c, session: a.Session, at: now}
		if c.TTL != 0 {
			h.until = now + c.TTL.Milliseconds()
		}
		u.putClaim(h, &Output{})
	}
}

func (u *User) endClaim(in *EndClaim, out *Output) Reply {
	if in.Session != "" && u.current(in.Session, in.Conn) < 0 {
		return notAttached
	}
	i := slices.IndexFunc(u.claims(), func(c claim) bool { return c.ID == in.ID })
	if i < 0 {
		return Reply{Code: NotFound, Message: "no such claim"}
	}
	m := u.optional
	if m.claims[i].session == "" {
		out.Records = append(out.Records, ClaimEnded{in.ID})
	}
	m.claims = without(m.claims, in.ID)
	if m.hiddenView != nil && in.Session == "" {
		m.hiddenView.claims = without(m.hiddenView.claims, in.ID)
		out.Records = append(out.Records, u.invisibleRecord())
	}
	u.dirty = dirtySelf
	return Reply{}
}

func (u *User) endClaimsOf(session string) {
	if session == "" || u.optional == nil {
		return
	}
	m := u.optional
	kept := slices.DeleteFunc(slices.Clone(m.claims), func(c claim) bool { return c.session == session })
	if len(kept) < len(m.claims) {
		m.claims = kept
		u.dirty = dirtySelf
	}
}

// expireClaims drops what has ended from one of the lists; out is nil for those of the hidden view.
func (u *User) expireClaims(claims []claim, now int64, out *Output) []claim {
	return slices.DeleteFunc(claims, func(c claim) bool {
		if c.until == 0 || c.until > now {
			return false
		}
		if out != nil && c.session == "" {
			out.Records = append(out.Records, ClaimEnded{c.ID})
		}
		u.dirty = dirtySelf
		u.note(now, didExpireClaim, NoCause)
		return true
	})
}

func (u *User) claims() []claim {
	if u.optional == nil {
		return nil
	}
	return u.optional.claims
}

func without(claims []claim, id string) []claim {
	return slices.DeleteFunc(slices.Clone(claims), func(c claim) bool { return c.ID == id })
}

func (c *claim) held() HeldClaim {
	return HeldClaim{Claim: c.Claim, Until: instant(c.until), At: instant(c.at)}
}

func (h *HeldClaim) claim() claim {
	return claim{Claim: h.Claim, until: milli(h.Until), at: h.At.UnixMilli()}
}
