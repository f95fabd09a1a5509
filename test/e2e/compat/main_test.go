// Package compat tests that the data and the public names of earlier releases still work.
package compat

import (
	"testing"

	"muster/test/testkit/leaks"
)

func TestMain(m *testing.M) { leaks.VerifyTestMain(m) }
