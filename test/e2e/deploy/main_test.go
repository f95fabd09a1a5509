// Package deploy tests the files in deploy/ and the hosting guide, with real proxies.
//
//muster:kind system
//muster:tier more
package deploy

import (
	"testing"

	"muster/test/testkit/leaks"
)

func TestMain(m *testing.M) { leaks.VerifyTestMain(m) }
