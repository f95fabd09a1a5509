// Package cluster tests clusters of processes: failover, upgrades, backups and the rotation of secrets.
//
//muster:kind system
//muster:tier more
package cluster

import (
	"testing"

	"muster/test/testkit/leaks"
)

func TestMain(m *testing.M) { leaks.VerifyTestMain(m) }
