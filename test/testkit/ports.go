package testkit

import (
	"strconv"
	"testing"

	"muster/lab/launch"
)

// FreePort returns a loopback port from launch.ReservePort.
func FreePort(t testing.TB) string {
	t.Helper()
	port, err := launch.ReservePort()
	if err != nil {
		t.Fatal(err)
	}
	return strconv.Itoa(port)
}

// FreeAddress returns a loopback address with a port from FreePort.
func FreeAddress(t testing.TB) string {
	t.Helper()
	return "127.0.0.1:" + FreePort(t)
}
