// Package server tests a single server from outside: admission, presence, the HTTP API, signals and logs.
//
//muster:kind system
//muster:tier more
package server

import (
	"testing"

	"muster/test/testkit/leaks"
)

func TestMain(m *testing.M) { leaks.VerifyTestMain(m) }
