package conn

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"sync"
	"testing"
	"time"

	"muster/clients/wire"
	"muster/internal/nonblock"
	"muster/test/testkit/wait"
)

var slowClose = closeFrame(uint16(wire.CloseSlow), wire.CloseSlow.Reason())

func tcpPair(t testing.TB) (client, server *net.TCPConn) {
	t.Helper()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer ln.Close()
	c, err := net.Dial("tcp", ln.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	s, err := ln.Accept()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close(); s.Close() })
	return c.(*net.TCPConn), s.(*net.TCPConn)
}

// Many goroutines write frames of all sizes to a socket whose reader is slow: every frame arrives
// whole, and those of one writer in order.
func TestFramesNeverInterleave(t *testing.T) {
	client, server := tcpPair(t)
	server.SetWriteBuffer(4 << 10)
	s := &Socket{}
	s.nc.Conn = server
	s.out.owner, s.out.raw = s, nonblock.Of(server)
	const writers, each = 8, 120
	var wg sync.WaitGroup
	for w := range writers {
		wg.Go(func() {
			for i := range each {
				b := make([]byte, 8+(i*37+w*11)%3000)
				for j := range b {
					b[j] = byte(w)
				}
				copy(b, fmt.Sprintf("%d:%04d", w, i))
				if i%2 == 0 {
					s.out.write(appendFrame(nil, opText, b), true, 1)
				} else {
					(*transport)(s).writeAndClear(appendFrame(nil, opText, b))
				}
			}
		})
	}
	next := make([]int, writers)
	header := make([]byte, 4)
	for range writers * each {
		if _, err := io.ReadFull(client, header[:2]); err != nil {
			t.Fatal(err)
		}
		n := int(header[1])
		if header[0] != opText {
			t.Fatalf("no frame begins here: %x", header)
		}
		if n == 126 {
			io.ReadFull(client, header[2:4])
			n = int(header[2])<<8 | int(header[3])
		}
		b := make([]byte, n)
		if _, err := io.ReadFull(client, b); err != nil {
			t.Fatal(err)
		}
		var w, i int
		fmt.Sscanf(string(b[:6]), "%d:%d", &w, &i)
		if i != next[w] {
			t.Fatalf("writer %d: frame %d, want %d", w, i, next[w])
		}
		next[w]++
		for _, c := range b[6:] {
			if c != byte(w) {
				t.Fatalf("writer %d, frame %d is mixed up", w, i)
			}
		}
	}
	wg.Wait()
	wait.Until(t, "an empty queue", func() bool { return s.Backlog() == 0 })
}

// writeAndClear writes as the library does: the bytes are its own again afterwards.
func (t *transport) writeAndClear(b []byte) {
	(*Socket)(t).out.write(b, false, 1)
	clear(b)
}

// What is said of many full rooms is one frame, and longer than the queue's bound: whoever reads it is not slow.
func TestLongFrame(t *testing.T) {
	a, b := net.Pipe()
	defer a.Close()
	defer b.Close()
	s := &Socket{}
	s.nc.Conn = b
	s.out.owner = s
	s.out.write(make([]byte, 4*hardQueuedBytes), true, 1)
	if s.out.overflowed() {
		t.Error("given up for one frame")
	}
	s.out.write(make([]byte, hardQueuedBytes+1), true, 1)
	if !s.out.overflowed() {
		t.Error("not given up for what waits behind it")
	}
}

// A full queue drops typing at a half, refuses nothing, and is given up when it is far over.
func TestQueueBounds(t *testing.T) {
	a, b := net.Pipe()
	defer a.Close()
	defer b.Close()
	s := &Socket{}
	s.nc.Conn = b
	s.out.owner = s
	frame := make([]byte, 1024)
	for i := range maxQueuedBytes/1024 - 1 {
		if i == maxQueuedFrames/2-2 && s.Congested() {
			t.Fatal("busy below a half")
		}
		if v := s.out.write(frame, true, 1); v != queued {
			t.Fatalf("frame %d: %v", i, v)
		}
	}
	if !s.Congested() {
		t.Fatal("not busy at a half")
	}
	if v := s.out.write(frame, true, 9); v != full || s.out.fullSince() != 9 {
		t.Fatalf("full: %v since %d", v, s.out.fullSince())
	}
	if s.out.overflowed() {
		t.Fatal("given up at the bound")
	}
	s.out.write(make([]byte, hardQueuedBytes), true, 10)
	if !s.out.overflowed() {
		t.Fatal("not given up far over it")
	}
	// The close frame gets through behind what is on its way, however long the queue.
	s.out.finish(11, slowClose)
	if s.out.write(frame, true, 12) != dropped {
		t.Fatal("written after the close frame")
	}
	n, tail := 0, []byte(nil)
	a.SetReadDeadline(time.Now().Add(5 * time.Second))
	buf := make([]byte, 4096)
	for !bytes.HasSuffix(tail, slowClose) {
		k, err := a.Read(buf)
		if err != nil {
			break
		}
		n += k
		tail = append(tail, buf[:k]...)
	}
	if want := slowClose; string(tail[max(len(tail)-len(want), 0):]) != string(want) {
		t.Fatalf("%d bytes, no close frame at their end", n)
	}
	if n > writeBatch*1024+100 {
		t.Fatalf("%d bytes of the queue were written before the close frame", n)
	}
}
