package main

import "strings"

// step selects tests by their declarations. The zero step selects all.
type step struct {
	tier    tier
	kind    kind
	clock   clock
	race    bool
	noNeeds bool
}

func (s step) includes(t test) bool {
	switch {
	case s.kind != anyKind && s.kind != t.kind, s.clock != anyClock && s.clock != t.clock, s.noNeeds && t.hasNeeds:
		return false
	case s.race:
		return t.kind == concurrent && (s.tier == anyTier || s.tier == max(t.tier, t.raceTier))
	default:
		return s.tier == anyTier || s.tier == t.tier
	}
}

// testFlags returns the flags that make a package's test binary run the step.
func (s step) testFlags(pkg testPackage) []string {
	var names []string
	for _, t := range pkg.tests {
		if s.includes(t) {
			names = append(names, t.name)
		}
	}
	flags := []string{"-test.run=^(" + strings.Join(names, "|") + ")$"}
	if s.race && pkg.virtualTime {
		// In virtual time, the race detector crashes when two threads fire timers at once (golang/go#78156).
		flags = append(flags, "-test.cpu=1")
	}
	return flags
}
