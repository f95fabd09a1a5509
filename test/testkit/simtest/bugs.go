package simtest

import (
	"fmt"
	"strings"
	"testing"
)

// Bug is a defect that a test injects, one at a time.
//
// Set Within to the constant that the simulator's own test passes as Options.Seeds. Finding the bug with a later seed
// would not prove that this test notices the same mistake in the real code.
type Bug struct {
	Name   string
	In     string // the component that has it
	By     string // the checker that must detect it; "": any
	Within uint64 // one of the seeds from 1 to Within must detect it
	Sample uint64 // the table counts how many of the seeds from 1 to Sample detect it
	Try    Try
	// Outcome is Try with only the checkers that see what a user would. It is nil if Try has no others.
	Outcome       Try
	OutcomeWithin uint64 // the number of seeds after which the table reports "not found"
}

// Try runs one seed with the bug. It returns the first checker that failed and its message, or "" if none did.
type Try func(t *testing.T, seed uint64) (checker, failure string)

// Checkers attribute a simulator's failure to a checker: the first whose Says is a part of the message.
type Checkers []struct{ Name, Says string }

// Try returns the Try for a simulator with an injected bug.
func (all Checkers) Try(simulate Simulator) Try {
	return func(t *testing.T, seed uint64) (checker, failure string) {
		if _, failure = simulate(t, seed); failure != "" {
			checker = all.Of(failure)
		}
		return checker, failure
	}
}

// Of returns the checker that reported a failure. If none matches, the list is incomplete, and Found fails.
func (all Checkers) Of(failure string) string {
	for _, c := range all {
		if strings.Contains(failure, c.Says) {
			return c.Name
		}
	}
	return unnamed + failure
}

const unnamed = "unnamed: "

// find tries seeds until the checker named by fails, or any if by is empty. It returns seed 0 if none does.
func find(t *testing.T, try Try, by string, within uint64) (seed uint64, checker, failure string) {
	for seed := uint64(1); seed <= within; seed++ {
		if checker, failure := try(t, seed); checker != "" && (by == "" || by == checker) {
			return seed, checker, failure
		}
	}
	return 0, "", ""
}

// Found fails unless a checker detects each of the bugs.
func Found(t *testing.T, bugs []Bug) {
	for _, b := range bugs {
		t.Run(b.Name, func(t *testing.T) {
			seed, checker, failure := find(t, b.Try, b.By, b.Within)
			if seed == 0 {
				t.Fatalf("not found in %d seeds", b.Within)
			}
			t.Logf("%d seeds: %s: %s", seed, checker, failure)
			if strings.HasPrefix(checker, unnamed) {
				t.Error("a checker without a name")
			}
		})
	}
}

// measure returns the bug's row of the table.
func (b *Bug) measure(t *testing.T) []string {
	seed, checker, _ := find(t, b.Try, b.By, b.Within)
	if seed == 0 {
		t.Fatalf("%s: not found in %d seeds", b.Name, b.Within)
	}
	red := 0
	for seed := uint64(1); seed <= b.Sample; seed++ {
		if checker, _ := b.Try(t, seed); checker != "" {
			red++
			if strings.HasPrefix(checker, unnamed) {
				t.Errorf("%s: %s", b.Name, checker)
			}
		}
	}
	outcome := ""
	if b.Outcome != nil {
		outcome = fmt.Sprintf("not found in %d", b.OutcomeWithin)
		if seed, checker, _ := find(t, b.Outcome, "", b.OutcomeWithin); seed != 0 {
			outcome = fmt.Sprintf("%s, %d", checker, seed)
		}
	}
	r := []string{b.Name, b.In, checker, fmt.Sprint(seed), fmt.Sprintf("%d/%d", red, b.Sample), outcome}
	t.Log(r)
	return r
}
