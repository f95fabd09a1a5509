package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// tier is the make target that runs a test. Later tiers run less often.
type tier int

const (
	anyTier tier = iota
	quick        // make test
	more         // make test-more
	release      // make test-release
	manual       // make race; only for the race detector
)

var tierNames = []string{"", "quick", "more", "release", "manual"}

func (t *tier) String() string        { return tierNames[*t] }
func (t *tier) Set(name string) error { return setByName(t, tierNames, name) }

// kind decides how a test is run.
type kind int

const (
	anyKind    kind = iota
	concurrent      // runs again with the race detector
	pure            // has no goroutines and no deadlines in real time, so it can run on idle processors
	system          // tests other processes, which the race detector would not see
)

var kindNames = []string{"", "concurrent", "pure", "system"}

func (k *kind) String() string        { return kindNames[*k] }
func (k *kind) Set(name string) error { return setByName(k, kindNames, name) }

func setByName[T ~int](value *T, names []string, name string) error {
	i := slices.Index(names, name)
	if i < 1 {
		return fmt.Errorf("%q is not one of %s", name, strings.Join(names[1:], ", "))
	}
	*value = T(i)
	return nil
}

// declaration says where a test runs.
type declaration struct {
	tier     tier
	raceTier tier // the earliest tier in which it has the race detector
	kind     kind
	hasNeeds bool
}

// undeclared applies to a test without directives. It gets the most checks.
var undeclared = declaration{tier: quick, raceTier: more, kind: concurrent}

const directivePrefix = "//muster:"

// apply changes the declaration by one directive, such as "tier release builds three old releases".
func (d *declaration) apply(directive string) error {
	words := strings.Fields(directive)
	if len(words) < 2 {
		return errors.New("a directive needs a name and a value")
	}
	name, value, reason := words[0], words[1], words[2:]
	if (value == tierNames[release] || value == tierNames[manual]) && len(reason) == 0 {
		return errors.New("add the reason why CI does not run this")
	}
	var err error
	switch name {
	case "tier":
		err = d.tier.Set(value)
	case "race":
		err = d.raceTier.Set(value)
	case "kind":
		err = d.kind.Set(value)
	case "needs":
		d.hasNeeds = true
		d.tier = max(d.tier, more)
	default:
		err = fmt.Errorf("unknown directive %q", name)
	}
	if err != nil {
		return err
	}
	return d.check()
}

// check rejects a declaration that no step could run.
func (d *declaration) check() error {
	switch {
	case d.tier == manual:
		return errors.New("every test belongs to the tier quick, more or release")
	case d.raceTier == quick, d.hasNeeds && d.tier == quick:
		return errors.New("the quick tier has only Go and Node, and no race detector")
	}
	return nil
}
