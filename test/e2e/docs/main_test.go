// Package docs runs the code blocks of the README and the manual, and opens the pages that they create.
//
//muster:kind system
//muster:tier more
package docs

import (
	"testing"

	"muster/test/testkit/leaks"
)

func TestMain(m *testing.M) { leaks.VerifyTestMain(m) }
