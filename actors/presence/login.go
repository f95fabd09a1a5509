package presence

import (
	"math"
	"slices"
	"strings"

	"muster/clients/wire"
)

// A login is a user's stay on one device, from signing in to signing out. All of its JWTs have the same jti. A push
// token belongs to a login: it outlasts the login's sessions and JWTs, and ends when the user signs out or the jti is
// revoked.

// Logins identifies the logins of a device's push token by their jti. Either is empty if it is unknown, and revoking
// either ends the token.
type Logins struct {
	// RegisteredBy never changes while the token stays registered. Otherwise a stolen login could register its token
	// under the ID of the victim's device, and survive its own revocation.
	RegisteredBy string
	// UsedBy is the last login to connect on the device. It covers a token that the backend has registered, and an
	// issuer that gives each JWT its own jti.
	UsedBy string
	// IssuedAt is the iat of the JWT that registered the token, or 0 if it is unknown. A later JWT never raises it,
	// because the holder of a revoked JWT may have registered under the same jti and device ID.
	IssuedAt int64
}

func (l Logins) has(jti string) bool { return jti != "" && (l.RegisteredBy == jti || l.UsedBy == jti) }

// Bearer is the JWT of a client's request.
type Bearer struct {
	IssuedAt int64 // Unix seconds, or 0 if unknown
	JTI      string
}

// SignOut ends the push tokens of a device and of its login. As an input, it completes a sign-out that happened without
// a connection.
type SignOut struct {
	Device, JTI string
	At          int64 // Unix ms
}

func (SignOut) userInput() {}

var revokedToken = Reply{Code: RevokedToken, Message: "the token was revoked"}

// sameDevice reports whether two device IDs are equal, apart from the suffix of a tab.
func sameDevice(a, b string) bool {
	if wire.OfDevice(a, b) || wire.OfDevice(b, a) {
		return true
	}
	device := a[:max(strings.LastIndexByte(a, '='), 0)]
	return wire.OfDevice(a, device) && wire.OfDevice(b, device)
}

// loginsFor returns the logins of the token that an input registers for a device.
func (u *User) loginsFor(d *device, in *SetDevice) Logins {
	if in.Bearer != nil {
		return Logins{RegisteredBy: in.Bearer.JTI, IssuedAt: in.Bearer.IssuedAt}
	}
	if i := u.sessionByID(in.Session); i >= 0 {
		return u.sessions[i].logins()
	}
	// The backend has no login, so it registers the token for the one on the device.
	if i := slices.IndexFunc(u.sessions, func(s session) bool { return sameDevice(s.device, d.id) }); i >= 0 {
		return u.sessions[i].logins()
	}
	logins := d.logins
	if d.token != in.Token { // no known JWT has asked for this token
		logins.IssuedAt = 0
	}
	return logins
}

func (s *session) logins() Logins { return Logins{RegisteredBy: s.jti, IssuedAt: s.iat} }

// noteLogin records which login uses the push tokens of a connecting device.
func (u *User) noteLogin(a *Attach, out *Output) {
	o := u.outbox()
	if o == nil || a.JTI == "" {
		return
	}
	for i := range o.devices {
		if d := &o.devices[i]; d.hasActiveToken() && !d.logins.has(a.JTI) && sameDevice(d.id, a.Device) {
			d.logins.UsedBy = a.JTI
			out.Records = append(out.Records, d.record())
		}
	}
}

// signOut applies the sign-out in a detach. An edge node repeats a detach after a failover. Unless its connection is
// still attached, it therefore spares later tokens, which the next login may have registered.
func (u *User) signOut(in *Detach, out *Output) {
	s := *in.SignOut
	if u.findAttached(in.Session, in.Conn) >= 0 {
		s.At = math.MaxInt64
	}
	u.endTokensBy(&s, out)
}

// endTokensBy ends the push tokens that a sign-out covers, except those that were registered after it. It also
// ends a token from a time without push, which the API would otherwise still show.
func (u *User) endTokensBy(s *SignOut, out *Output) {
	u.endTokens(out, func(d *device) bool {
		isOwn := d.logins.has(s.JTI) || sameDevice(d.id, s.Device)
		return isOwn && d.tokenSince <= s.At
	})
}

// signOutDevice ends the push tokens of a device that receives CloseRevoked, on which every SDK signs out.
func (u *User) signOutDevice(id string, out *Output) {
	u.endTokens(out, func(d *device) bool { return d.hasActiveToken() && sameDevice(d.id, id) })
}

// signOutBanned is signOutDevice for a connection that a ban rejects. Without it, the device would get notifications
// again after the ban. A revoked JWT has no such effect, because it can name any device.
func (u *User) signOutBanned(a *Attach, out *Output) {
	if !u.isRevoked(a.IssuedAt, a.JTI) {
		u.signOutDevice(a.Device, out)
	}
}

// SetErasedAt revokes the JWTs that were issued up to the user's erasure by the backend, at a time in Unix ms. The host
// stores that time under a hash, because a record would keep the user's ID. Call it after Restore and after an Erase.
func (u *User) SetErasedAt(at int64) {
	if at != 0 {
		u.ensureOptional().erasedAt = at
	}
}

// predatesErasure reports whether a JWT may be from before the user's erasure. One without iat is, unless a new user
// has taken the ID already.
func (u *User) predatesErasure(iat int64) bool {
	at := u.optional.erasedAt
	return at != 0 && iat*1000 <= at && (iat != 0 || !hasConnected(u))
}

// RevokedBefore returns the Unix second before which the backend has revoked all of the user's JWTs, or 0.
func (u *User) RevokedBefore() int64 {
	if u.optional == nil {
		return 0
	}
	return u.optional.revoked.Before
}
