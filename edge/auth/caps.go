package auth

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"muster/clients/wire"
	"muster/internal/repeats"
)

// needsName reports whether a method must be listed in caps by name, because wildcards do not grant it.
func needsName(method string) bool {
	p := wire.SpecOf(method).GetPermission()
	return p == wire.CommandSpec_CLIENT_ROOMS || p == wire.CommandSpec_NAMED
}

// All returns the caps of a token that allows every method.
func All() []string {
	others := func(method string) bool { return !needsName(method) }
	return append([]string{"*"}, slices.DeleteFunc(wire.Methods(), others)...)
}

// Allows reports whether the token's caps permit a client method, by the permission that muster.proto declares for it.
// A method without one is refused. A cap is a method ("watch", "room.enter"), a family ("room.*") or "*". clientRooms
// is the setting client-rooms.
func (c *Claims) Allows(method string, clientRooms bool) bool {
	var withoutCaps bool
	switch wire.SpecOf(method).GetPermission() {
	case wire.CommandSpec_ALWAYS:
		return true
	case wire.CommandSpec_WILDCARD, wire.CommandSpec_BACKEND: // request.Command.Check enforces BACKEND
		withoutCaps = true
	case wire.CommandSpec_CLIENT_ROOMS:
		withoutCaps = clientRooms
	case wire.CommandSpec_NAMED:
	default:
		return false
	}
	if c.Caps == nil {
		return withoutCaps
	}
	return slices.ContainsFunc(c.Caps, func(granted string) bool { return grants(granted, method) })
}

func grants(granted, method string) bool {
	if granted == "*" {
		return !needsName(method)
	}
	if family, ok := strings.CutSuffix(granted, "*"); ok {
		return strings.HasSuffix(family, ".") && strings.HasPrefix(method, family) && !needsName(method)
	}
	return granted == method || (granted == "status" && method == "status.update")
}

var commandNames = sync.OnceValue(wire.Methods)

// checkCap returns an error if a cap grants no method.
func checkCap(granted string) error {
	if granted == "*" || wire.SpecOf(granted) != nil { // this runs for every cap of every connect
		return nil
	}
	for _, method := range commandNames() {
		if grants(granted, method) {
			return nil
		}
	}
	return fmt.Errorf("caps: %.64q is not a protocol method; use *, %s, or a family such as room.*",
		granted, strings.Join(commandNames(), ", "))
}

// newUnknownCapsFilter returns the filter that logs each unknown cap only once, because it recurs in every token.
func newUnknownCapsFilter() *repeats.Filter {
	return &repeats.Filter{Interval: repeats.Forever, MaxKeys: 100, Strict: true}
}

// logUnknownCaps warns about caps that grant no method.
func (v *Verifier) logUnknownCaps(c *Claims) {
	for _, granted := range c.Caps {
		err := checkCap(granted)
		if err == nil {
			continue
		}
		if _, ok := v.unknownCaps.Allow(granted); ok {
			v.cfg.Log.Warn("a token grants an unknown capability", "user", c.User, "error", err)
		}
	}
}
