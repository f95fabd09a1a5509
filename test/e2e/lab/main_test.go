// Package lab tests that the benchmarks and a chaos campaign run and produce readable reports.
//
//muster:kind system
//muster:tier more
package lab

import (
	"testing"

	"muster/test/testkit/leaks"
)

func TestMain(m *testing.M) { leaks.VerifyTestMain(m) }
