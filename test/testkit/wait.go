package testkit

import "muster/test/testkit/wait"

// The timeouts of package wait, which also bound requests and processes.
const (
	Timeout     = wait.Timeout
	LongTimeout = wait.LongTimeout
)

// notify leaves a token in a channel of capacity 1.
func notify(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
