//go:build !unix

package tlsconn

import "runtime"

// yielder lets other goroutines run. On this system it cannot wait for the runtime to poll the network.
type yielder struct{}

func newYielder() (*yielder, error) { return new(yielder), nil }

func (*yielder) yield() { runtime.Gosched() }
func (*yielder) close() {}
