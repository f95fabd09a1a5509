package presence

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"slices"

	"muster/actors/domain"
	"muster/clients/wire"
)

// A push token belongs to one user at a time. An actor keyed by the token's hash tracks the owner, and makes the
// previous owner release the token. A token that was registered while push was disabled is unknown to that actor, and
// is never used.

const (
	tokenTTL       = 60 * 86_400_000 // in ms, from its last registration
	maxPushDevices = 10              // the most devices in one push event
)

type (
	// TokenHeld notifies a push token's actor that the user registered the token at Since, in Unix ms. A Since of 0
	// releases the token. The host stores and delivers it like a TransferOut.
	TokenHeld struct {
		Key   string
		Since int64
	}
	// TokenTaken is a transfer from that actor: another user now owns the token that this user registered at Since.
	TokenTaken struct{ Since int64 }
	// DropToken reports that a push service no longer accepts a token.
	DropToken struct {
		Token     string
		InvalidAt int64 // when the service last found it invalid, in Unix ms, or 0. A later registration is kept.
	}
)

// Row implements Record.
func (TokenHeld) Row() RecordRow { return RecordRow{} }
func (TokenHeld) restore(*User)  {}
func (TokenTaken) transferred()  {}
func (DropToken) userInput()     {}

func (in DropToken) matches(d *device) bool {
	return d.token == in.Token && (in.InvalidAt == 0 || d.tokenSince <= in.InvalidAt)
}

// tokenKey returns a hash that is equal for tokens that reach the same device. For Web Push it covers only the
// endpoint, which identifies the browser regardless of its keys.
func tokenKey(provider, token string) string {
	var web struct{ Endpoint string }
	if provider == "webpush" && json.Unmarshal([]byte(token), &web) == nil {
		token = cmp.Or(web.Endpoint, token)
	}
	sum := sha256.Sum256([]byte(provider + "\x00" + token))
	return hex.EncodeToString(sum[:16])
}

func (d *device) key() string { return tokenKey(d.provider, d.token) }

// releaseToken notifies the actor of the device's token that the user no longer owns it.
func (d *device) releaseToken(out *Output) {
	if d.tokenSince != 0 {
		out.Records = append(out.Records, TokenHeld{Key: d.key()})
		d.tokenSince = 0
		d.logins = Logins{}
	}
}

// endTokens removes the push tokens of the devices for which the filter returns true.
func (u *User) endTokens(out *Output, which func(*device) bool) {
	o := u.outbox()
	for i := 0; o != nil && i < len(o.devices); i++ {
		if d := &o.devices[i]; d.token != "" && which(d) {
			d.releaseToken(out)
			d.provider, d.token = "", ""
			out.Records = append(out.Records, d.record())
		}
	}
}

func (d *device) hasActiveToken() bool { return d.tokenSince != 0 }

// setToken sets or clears a device's push token. It reports whether the reply must wait for the token's actor, which is
// the case when a token is set with push enabled.
func (u *User) setToken(now int64, d *device, in *SetDevice, out *Output) (awaits bool) {
	same := d.provider == in.Provider && d.token == in.Token
	if !in.Push || in.Token == "" {
		if !same {
			d.releaseToken(out)
			d.provider, d.token = in.Provider, in.Token
			out.Records = append(out.Records, d.record())
		}
		return false
	}
	key, since := tokenKey(in.Provider, in.Token), max(now, d.tokenSince+1)
	logins := u.loginsFor(d, in)
	u.endTokens(out, func(other *device) bool { return other != d && other.key() == key })
	if d.key() != key {
		d.releaseToken(out)
	}
	d.provider, d.token, d.tokenSince = in.Provider, in.Token, since
	d.logins = logins
	out.Records = append(out.Records, d.record(), TokenHeld{key, since})
	return true
}

// loseToken removes a token that another user has taken. It keeps the token if this user has registered it again after
// since, because the token's actor has yet to see that registration.
func (u *User) loseToken(key string, since int64, out *Output) {
	var has *device
	u.endTokens(out, func(d *device) bool {
		if d.hasActiveToken() && d.key() == key {
			has = d
		}
		return has == d && d.tokenSince <= since
	})
	if has == nil {
		out.Records = append(out.Records, TokenHeld{Key: key})
	}
}

// PushTokenSince returns when the user's oldest push token was last registered, in Unix ms, or 0 if they have none.
// Unlike PushDevices, it includes expired tokens and those of a banned user.
func (u *User) PushTokenSince() (since int64) {
	if o := u.outbox(); o != nil {
		for i := range o.devices {
			since = domain.Earlier(since, o.devices[i].tokenSince)
		}
	}
	return since
}

// PushDevices returns the devices that receive push notifications, the most recently registered first.
func (u *User) PushDevices(now int64) (all []wire.PushDevice) {
	o := u.outbox()
	if o == nil || u.IsBanned(now) {
		return nil
	}
	newest := func(a, b device) int { return cmp.Compare(b.tokenSince, a.tokenSince) }
	for _, d := range slices.SortedStableFunc(slices.Values(o.devices), newest) {
		if d.hasActiveToken() && now < d.tokenSince+tokenTTL && len(all) < maxPushDevices {
			all = append(all, wire.PushDevice{Device: d.id, Provider: d.provider, Token: d.token})
		}
	}
	return all
}
