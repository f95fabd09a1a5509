package stream

import (
	"net"
	"sync/atomic"
	"testing"
	"time"
)

// A process that ends drops connections before its port refuses them; one that lives says nothing until it is greeted.
func TestProbe(t *testing.T) {
	listen := func() net.Listener {
		ln, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = ln.Close() })
		return ln
	}
	ends, lives := listen(), listen()
	go func() {
		for range 3 {
			if c, err := ends.Accept(); err == nil {
				_ = c.Close()
			}
		}
		_ = ends.Close()
	}()
	n := startNode(t, 1)
	if !n.probe(ends.Addr().String()) {
		t.Error("a process that ends is taken for one that lives")
	}
	if n.probe(lives.Addr().String()) {
		t.Error("a process that lives is taken for one that has ended")
	}
}

// A connection that fails is not dialled again and again while its caller learns of it.
func TestDialsAreSpaced(t *testing.T) {
	n := startNode(t, 1)
	ln := listen(t)
	defer ln.Close()
	var dials atomic.Int64
	go func() {
		for {
			c, err := ln.Accept()
			if err != nil {
				return
			}
			dials.Add(1)
			_ = c.Close()
		}
	}()
	conn, err := n.newClient(ln.Addr().String(), func(net.Conn) {})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if _, err := conn.NewStream(t.Context(), bidiStream, classMethod); err == nil {
		t.Fatal("a stream opens where nobody speaks")
	}
	over := time.After(200 * time.Millisecond)
	for dials.Load() < 10 {
		select {
		case <-over:
			return
		case <-time.After(time.Millisecond):
		}
	}
	t.Errorf("dialled %d times", dials.Load())
}
