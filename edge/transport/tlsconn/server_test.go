//go:build unix

package tlsconn

import (
	"crypto/tls"
	"errors"
	"io"
	"net"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"muster/test/testkit/wait"
)

// clientHello returns the first bytes of a client.
func clientHello() []byte {
	near, far := net.Pipe()
	defer far.Close()
	go tls.Client(near, &tls.Config{InsecureSkipVerify: true}).Handshake()
	b := make([]byte, 16<<10)
	return b[:must(far.Read(b))]
}

func TestSlowClientsHoldNoSlot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, hello, start := newServer(t), clientHello(), time.Now()
		s.gate = newGate(1, func() {})
		var slow sync.WaitGroup
		for _, c := range []struct {
			sends int
			reads bool
		}{{0, false}, {3, false}, {100, false}, {len(hello), false}, {len(hello), true}} {
			near, far := net.Pipe()
			defer near.Close()
			slow.Go(func() {
				if _, err := s.Handshake(far, time.Second); err == nil {
					t.Error("half a handshake succeeded")
				}
			})
			go near.Write(hello[:c.sends])
			if c.reads {
				go io.Copy(io.Discard, near)
			}
		}
		synctest.Wait()
		near, far := net.Pipe()
		if shakeHands(t, s, near, far, &tls.Config{}); time.Since(start) != 0 {
			t.Errorf("the handshake waited for %v", time.Since(start))
		}
		slow.Wait()
	})
}

// countSignatures counts the handshakes that get as far as needing a certificate.
func countSignatures(s *Server) *atomic.Int32 {
	count, cert := new(atomic.Int32), s.config.Certificates[0]
	s.config.Certificates = nil
	s.config.GetCertificate = func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
		count.Add(1)
		return &cert, nil
	}
	return count
}

func TestStaleHandshakeIsDropped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newServer(t)
		s.gate = newGate(1, func() {})
		signatures, held := countSignatures(s), s.gate.resume()
		time.AfterFunc(maxWait+time.Millisecond, func() { s.gate.release(held) })
		near, far := net.Pipe()
		defer near.Close()
		go near.Write(clientHello())
		if _, err := s.Handshake(far, patience); !errors.Is(err, errBusy) || signatures.Load() != 0 {
			t.Errorf("error %v after %d signatures", err, signatures.Load())
		}
	})
}

func TestAbandonedHandshakeIsDropped(t *testing.T) {
	s := newServer(t)
	s.gate = newGate(1, func() {})
	signatures, held := countSignatures(s), s.gate.resume()
	near, far := tcpPair(t)
	must(near.Write(clientHello()))
	near.Close()
	done := make(chan error, 1)
	go func() { _, err := s.Handshake(far, patience); done <- err }()
	wait.Until(t, "a queued handshake", func() bool {
		s.gate.mu.Lock()
		defer s.gate.mu.Unlock()
		return len(s.gate.fresh) == 1
	})
	s.gate.release(held)
	if err := <-done; err == nil || signatures.Load() != 0 {
		t.Errorf("error %v after %d signatures", err, signatures.Load())
	}
}

// On one processor, a goroutine that waits for a socket runs during a yield, although the caller is never idle.
func TestYieldPollsNetwork(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	y := must(newYielder())
	defer y.close()
	near, far := unixPair(t)
	received := make(chan struct{}, 1)
	go func() {
		for b := make([]byte, 1); ; received <- struct{}{} {
			if _, err := far.Read(b); err != nil {
				return
			}
		}
	}()
	const rounds = 100
	timely := 0
	for range rounds {
		must(near.Write([]byte{0}))
		y.yield()
		y.yield() // with -race, the scheduler shuffles the goroutines that the first poll has woken
		timely += len(received)
		<-received
	}
	if timely < rounds/2 { // the operating system may suspend the reader's thread at any time
		t.Errorf("the socket was read in time in %d of %d rounds", timely, rounds)
	}
}
