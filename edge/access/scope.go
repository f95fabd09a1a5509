package access

import (
	"cmp"
	"fmt"
	"strings"
)

const readOnly = "read-only"

// Scope is the set of routes that an API key may call. The zero Scope allows all of them.
type Scope struct {
	noRead, noWrite Groups
	granted         Groups
	text            string
}

// ParseScope parses "read-only", or terms joined by "+". A term is a group, or "*" for all groups. With the suffix
// ".read", it allows only the routes that read. Errors don't quote text, which may be part of a mistyped secret.
func ParseScope(text string) (Scope, error) {
	s := Scope{noRead: All, noWrite: All, text: text}
	if text == readOnly {
		text = "*.read"
	}
	for i, term := range strings.Split(text, "+") {
		if term == readOnly { // read-only+rooms could mean an intersection or a union
			return Scope{}, fmt.Errorf("%s cannot be combined with groups; write rooms.read to read only one group, "+
				"or *.read+rooms to read everything and also write in one", readOnly)
		}
		name, onlyReads := strings.CutSuffix(term, ".read")
		groups := All
		if name != "*" {
			var err error
			if groups, err = ParseGroup(name); err != nil {
				return Scope{}, fmt.Errorf("term %d of the scope: %w, or %s", i+1, err, readOnly)
			}
		}
		s.noRead &^= groups
		if !onlyReads {
			s.noWrite &^= groups
		}
		if !onlyReads && name != "*" {
			s.granted |= groups
		}
	}
	return s, nil
}

// Allows reports whether the scope includes a route.
func (s Scope) Allows(r Route) bool {
	if r.ReadOnly {
		return r.Groups&^s.noRead != 0
	}
	return r.Groups&^s.noWrite != 0
}

// Grants reports whether the scope allows writing in a group by its name, and not only through "*".
func (s Scope) Grants(g Groups) bool { return s.granted&g != 0 }

// ReadOnly reports whether the scope allows only routes that read.
func (s Scope) ReadOnly() bool { return s.noWrite == All }

// String returns the scope as it was written, or "*".
func (s Scope) String() string { return cmp.Or(s.text, "*") }

// Terms returns the narrowest terms of a scope that allow the route. Any one of them is enough.
func (r Route) Terms() []string {
	terms := r.Groups.Names()
	for i := range terms {
		if r.ReadOnly {
			terms[i] += ".read"
		}
	}
	return terms
}
