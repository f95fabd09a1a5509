// Package browser tests the demos, the console and the JavaScript client in Chromium.
//
// A test with many parallel subtests is not parallel itself. Otherwise all such tests would start their browsers and
// servers at once, and leave them running while their subtests wait for a turn.
//
//muster:kind system
//muster:tier more
package browser

import (
	"testing"

	"muster/test/testkit/leaks"
)

func TestMain(m *testing.M) { leaks.VerifyTestMain(m) }
