package conn

import (
	"bytes"
	"io"
	"math/rand/v2"
	"testing"
	"time"

	"muster/internal/nonblock"
)

// Corked frames keep their place among direct writes, pauses and the last frames, also if the kernel's buffer fills up.
func TestCorkedFramesKeepTheirOrder(t *testing.T) {
	client, server := tcpPair(t)
	server.SetWriteBuffer(4 << 10)
	s := &Socket{server: &Server{start: time.Now()}}
	s.nc.Conn = server
	s.out.owner, s.out.raw = s, nonblock.Of(server)
	rng := rand.New(rand.NewPCG(1, 1))
	var unread []byte
	newFrame := func() []byte {
		frame := TextFrame(bytes.Repeat([]byte{byte(rng.Uint32())}, 1<<rng.IntN(16)))
		unread = append(unread, frame...)
		return frame
	}
	expectAll := func() {
		got := make([]byte, len(unread))
		client.SetReadDeadline(time.Now().Add(time.Minute))
		if _, err := io.ReadFull(client, got); err != nil || !bytes.Equal(got, unread) {
			t.Fatalf("the client did not receive the %d bytes in the order of writing: %v", len(unread), err)
		}
		unread = nil
	}
	corks := 0
	for range 200 {
		for range 4 {
			if s.Cork(newFrame()) {
				corks++
			}
		}
		switch rng.IntN(3) {
		case 0:
			s.Uncork()
		case 1:
			s.Write(newFrame())
		default:
			s.Pause()
			first := newFrame()
			s.Cork(newFrame())
			s.Resume(first)
		}
		expectAll()
	}
	s.Cork(newFrame())
	s.out.finish(1, newFrame())
	if expectAll(); corks == 0 {
		t.Error("no frame was corked")
	}
}
