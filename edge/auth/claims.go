package auth

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"muster/clients/wire"
	"muster/clients/wire/rawjson"
)

// Bounds of a token and of what it may carry.
const (
	maxToken = 8 << 10       // bytes of the whole token
	maxInfo  = wire.MaxInfo  // bytes of the info claim
	maxWatch = wire.MaxWatch // ids in the watch claim
	maxRooms = 100           // ids in the rooms claim
	maxCaps  = 100           // entries in the caps claim
)

// DefaultApp is the tenant of a token without the app claim.
const DefaultApp = "default"

// Claims is what a verified token says. User and Watch are ids as of wire.ValidUser; App, Device and Rooms as of wire.ValidID.
type Claims struct {
	User   string // in the claim that UserClaim names
	App    string // app: the tenant; DefaultApp if the token names none
	Device string // dev: the only device this token is good for; empty: any
	ID     string // jti, for revocation; at most 128 bytes

	UserClaim string // default sub

	Issuer   string    // iss
	Audience []string  // aud
	Issued   time.Time // iat; zero if absent
	From     time.Time // nbf; zero if absent
	Expires  time.Time // exp; zero if absent

	Caps  []string        // caps; nil: see Allows
	Info  json.RawMessage // info: any JSON value of at most maxInfo bytes, nil if absent
	Watch []string        // watch: users the session watches from the start
	Rooms []string        // rooms: rooms the session enters at the start
	Only  []string        // only: the rooms, or kinds as kind:*, that the bearer is confined to; nil: it is not
	Guest time.Duration   // guest_ms: the user is erased when it has stayed away for so long

	Attributes json.RawMessage // attributes: texts and numbers for matchmaking, nil if absent
}

const wantID = "must be 1 to 128 characters from A-Z a-z 0-9 . _ @ + = -"

// The claims that are read; each may come once. Others are ignored.
var known = map[string]uint16{
	"app": 1 << 1, "dev": 1 << 2, "jti": 1 << 3, "iss": 1 << 4, "aud": 1 << 5, "iat": 1 << 6,
	"nbf": 1 << 7, "exp": 1 << 8, "caps": 1 << 9, "info": 1 << 10, "watch": 1 << 11, "rooms": 1 << 12,
	"only": 1 << 13, "guest_ms": 1 << 14, "attributes": 1 << 15,
}

// payload is the claims as golang-jwt reads and validates them.
type payload struct{ Claims }

func (p *payload) UnmarshalJSON(data []byte) error {
	p.Claims = Claims{App: DefaultApp, UserClaim: p.UserClaim}
	var seen uint16
	err := members(data, func(name string, raw []byte) error {
		if name == p.userClaim() {
			if p.User != "" {
				return refuse(BadClaim, "token: claim %s appears twice", name)
			}
			var err error
			if p.User, err = user(raw); err != nil {
				return refuse(BadClaim, "token: claim %s: %v", name, err)
			}
		}
		bit, ok := known[name]
		if !ok {
			return nil
		}
		if seen&bit != 0 {
			return refuse(BadClaim, "token: claim %s appears twice", name)
		}
		seen |= bit
		if err := p.set(name, raw); err != nil {
			return refuse(BadClaim, "token: claim %s: %v", name, err)
		}
		return nil
	})
	if err == errNotObject {
		return refuse(Malformed, "token: the payload is %v", err)
	}
	return err
}

// Validate is called last, and also for a payload that is null, which is not unmarshalled.
func (p *payload) Validate() error {
	if p.User == "" {
		return refuse(BadClaim, "token: claim %s (the user id) is missing", p.userClaim())
	}
	return nil
}

func (p *payload) GetExpirationTime() (*jwt.NumericDate, error) { return numericDate(p.Expires), nil }
func (p *payload) GetIssuedAt() (*jwt.NumericDate, error)       { return numericDate(p.Issued), nil }
func (p *payload) GetNotBefore() (*jwt.NumericDate, error)      { return numericDate(p.From), nil }
func (p *payload) GetIssuer() (string, error)                   { return p.Issuer, nil }
func (p *payload) GetSubject() (string, error)                  { return p.User, nil }
func (p *payload) GetAudience() (jwt.ClaimStrings, error)       { return p.Audience, nil }

func numericDate(t time.Time) *jwt.NumericDate {
	if t.IsZero() {
		return nil
	}
	return &jwt.NumericDate{Time: t}
}

func (c *Claims) userClaim() string { return cmp.Or(c.UserClaim, "sub") }

// user reads the id of a user. A whole number is its digits, however long it is.
func user(raw []byte) (string, error) {
	s, err := text(raw)
	if err != nil {
		s = string(raw)
		if n, bad := strconv.ParseFloat(s, 64); bad != nil || n != math.Trunc(n) {
			return "", errors.New("must be a string or a whole number")
		} else if strings.Trim(s, "0123456789") != "" { // 42.0, 4.2e1, -42
			if math.Abs(n) >= 1<<53 {
				return "", errors.New("a number this large must be written with digits only")
			}
			s = strconv.FormatInt(int64(n), 10)
		}
	}
	if !wire.ValidUser(s) {
		return "", errors.New(wire.WantUser)
	}
	return s, nil
}

func (c *Claims) set(name string, raw []byte) (err error) {
	switch name {
	case "app":
		c.App, err = id(raw)
	case "dev":
		c.Device, err = id(raw)
	case "jti":
		if c.ID, err = text(raw); err == nil && (c.ID == "" || len(c.ID) > wire.MaxID) {
			err = fmt.Errorf("must be 1 to %d bytes", wire.MaxID)
		}
	case "iss":
		c.Issuer, err = text(raw)
	case "aud":
		c.Audience, err = audience(raw)
	case "iat":
		c.Issued, err = date(raw)
	case "nbf":
		c.From, err = date(raw)
	case "exp":
		c.Expires, err = date(raw)
	case "caps":
		if c.Caps, err = texts(raw); err == nil && len(c.Caps) > maxCaps {
			err = fmt.Errorf("must have at most %d entries", maxCaps)
		}
	case "info":
		if raw = compactIfOver(raw, maxInfo); len(raw) > maxInfo {
			return fmt.Errorf("must be at most %d bytes", maxInfo)
		}
		c.Info = slices.Clone(raw)
	case "watch":
		c.Watch, err = ids(raw, maxWatch, wire.ValidUser, wire.WantUser)
	case "rooms":
		c.Rooms, err = ids(raw, maxRooms, anyRoom, wantID)
	case "only":
		c.Only, err = ids(raw, maxRooms, roomOrKind, "must be a room, or a kind such as support:*")
	case "attributes":
		if c.Attributes = slices.Clone(compactIfOver(raw, wire.MaxAttributes)); !wire.ValidAttributes(c.Attributes) {
			c.Attributes = nil // the claim may be another service's, and was always ignored
		}
	case "guest_ms":
		c.Guest, err = stay(raw)
	}
	return err
}

func anyRoom(s string) bool { return wire.ValidID(s) || wire.ValidRoom(s) }

func roomOrKind(s string) bool {
	kind, all := strings.CutSuffix(s, ":*")
	return anyRoom(s) || all && wire.ValidRoom(kind+":x")
}

// stay reads how long a guest is kept.
func stay(raw []byte) (time.Duration, error) {
	const least, most = 60_000, 365 * 86_400_000
	ms, err := strconv.ParseFloat(string(raw), 64)
	if err != nil || ms < least || ms > most {
		return 0, fmt.Errorf("must be between %d (a minute) and %d (a year) milliseconds", least, most)
	}
	return time.Duration(ms) * time.Millisecond, nil
}

func id(raw []byte) (string, error) {
	s, err := text(raw)
	if err == nil && !wire.ValidID(s) {
		return "", errors.New(wantID)
	}
	return s, err
}

func ids(raw []byte, most int, valid func(string) bool, want string) ([]string, error) {
	list, err := texts(raw)
	if err != nil {
		return nil, err
	}
	if len(list) > most {
		return nil, fmt.Errorf("must have at most %d IDs", most)
	}
	for i, s := range list {
		if !valid(s) {
			return nil, fmt.Errorf("entry %d: %s", i, want)
		}
	}
	return list, nil
}

func audience(raw []byte) ([]string, error) {
	if raw[0] == '[' {
		return texts(raw)
	}
	s, err := text(raw)
	if err != nil {
		return nil, errors.New("must be a string or a list of strings")
	}
	return []string{s}, nil
}

// A date is a number of seconds since 1970, fractions allowed, up to the year 9999.
const maxDate = 253402300799

func date(raw []byte) (time.Time, error) {
	if n, err := strconv.ParseInt(string(raw), 10, 64); err == nil && n >= 0 && n <= maxDate {
		return time.Unix(n, 0), nil
	}
	f, err := strconv.ParseFloat(string(raw), 64)
	if err != nil || !(f >= 0 && f <= maxDate) {
		return time.Time{}, errors.New("must be a Unix time in seconds")
	}
	whole, part := math.Modf(f)
	return time.Unix(int64(whole), int64(part*1e9)), nil
}

// compactIfOver removes needless escapes from a claim that exceeds its size limit. Many JWT libraries add them.
func compactIfOver(raw []byte, limit int) []byte {
	if len(raw) <= limit {
		return raw
	}
	return []byte(rawjson.Compact(string(raw)))
}
