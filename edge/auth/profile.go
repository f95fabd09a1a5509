package auth

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// ProfileClaims maps a field of a user's profile to the claim that holds it.
type ProfileClaims map[string]string

// ParseProfileClaims parses entries of the form FIELD or FIELD=CLAIM.
func ParseProfileClaims(entries []string) (ProfileClaims, error) {
	claims := ProfileClaims{}
	for _, entry := range entries {
		field, claim, renamed := strings.Cut(entry, "=")
		if !renamed {
			claim = field
		}
		if field != "name" && field != "picture" || claim == "" {
			return nil, fmt.Errorf("%q is invalid; use name, picture, name=CLAIM or picture=CLAIM", entry)
		}
		if claims[field] != "" {
			return nil, fmt.Errorf("%s is listed twice", field)
		}
		claims[field] = claim
	}
	return claims, nil
}

// readProfileClaim stores a claim's value for each profile field that it holds. It accepts any value, because a bad
// profile must not make a token invalid.
func (p *payload) readProfileClaim(name string, raw []byte) {
	for field, claim := range p.profileClaims {
		if claim != name {
			continue
		}
		if p.Profile == nil {
			p.Profile = map[string]json.RawMessage{}
		}
		p.Profile[field] = slices.Clone(raw)
	}
}
