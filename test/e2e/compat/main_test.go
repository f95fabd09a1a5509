// Package compat tests that the data and the public names of earlier releases still work.
//
//muster:kind system
//muster:tier more
package compat

import (
	"testing"

	"muster/test/testkit/leaks"
)

func TestMain(m *testing.M) { leaks.VerifyTestMain(m) }
