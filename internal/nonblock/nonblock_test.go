//go:build unix

package nonblock

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"syscall"
	"testing"
	"time"
)

func pair(t *testing.T) (a, b *net.TCPConn) {
	ln, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer ln.Close()
	if a, err = net.DialTCP("tcp", nil, ln.Addr().(*net.TCPAddr)); err == nil {
		b, err = ln.AcceptTCP()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = a.Close(), b.Close() })
	return a, b
}

type reader struct{ syscall.RawConn }

func (r reader) Read(b []byte) (int, error) { return Read(r.RawConn, b) }

// large is more than the kernel holds for a connection.
func large() []byte {
	b := make([]byte, 32<<20)
	_, _ = rand.NewChaCha8([32]byte{}).Read(b)
	return b
}

func TestAllIsWrittenAndReadToTheEnd(t *testing.T) {
	a, b := pair(t)
	sent, written := large(), make(chan error, 1)
	go func() {
		_, err := Write(Of(a), sent)
		written <- errors.Join(err, a.Close())
	}()
	got, err := io.ReadAll(reader{Of(b)})
	if err = errors.Join(err, <-written); err != nil || !bytes.Equal(got, sent) {
		t.Errorf("%d of %d bytes, or others: %v", len(got), len(sent), err)
	}
}

func TestWriteNowDoesNotWait(t *testing.T) {
	a, _ := pair(t)
	for rest := large(); len(rest) > 0; {
		n, err := WriteNow(Of(a), rest)
		if err != nil {
			t.Fatal(err)
		}
		if rest = rest[n:]; n == 0 {
			return
		}
	}
	t.Error("all is said to be written, and nobody reads")
}

func TestErrorsAreThoseOfAConn(t *testing.T) {
	a, b := pair(t)
	read := func() error {
		_, err := Read(Of(a), make([]byte, 1))
		return err
	}
	if _ = a.SetReadDeadline(time.Unix(1, 0)); !errors.Is(read(), os.ErrDeadlineExceeded) {
		t.Error("a deadline is not kept")
	}
	if _, _, _ = a.SetReadDeadline(time.Time{}), b.SetLinger(0), b.Close(); !errors.Is(read(), syscall.ECONNRESET) {
		t.Error("a reset is not told")
	}
	if _ = a.Close(); !errors.Is(read(), net.ErrClosed) {
		t.Error("a closed connection is read")
	}
}

func TestAWrappedConnHasNoDescriptor(t *testing.T) {
	if a, _ := pair(t); Of(struct{ *net.TCPConn }{a}) != nil {
		t.Error("its own Read and Write would be passed by")
	}
}
