// Package files tests attachments through real servers: in a data directory, and in a bucket of SeaweedFS.
//
//muster:kind system
//muster:tier more
package files

import (
	"testing"

	"muster/test/testkit/leaks"
)

func TestMain(m *testing.M) { leaks.VerifyTestMain(m) }
