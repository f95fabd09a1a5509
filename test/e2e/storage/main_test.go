// Package storage tests what a server stores: restarts, kills, torn writes, backups and damaged or full disks.
//
//muster:kind system
//muster:tier more
package storage

import (
	"testing"

	"muster/test/testkit/leaks"
)

func TestMain(m *testing.M) { leaks.VerifyTestMain(m) }
