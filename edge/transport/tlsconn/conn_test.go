//go:build unix

package tlsconn

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/ed25519"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"io"
	"math/big"
	"net"
	"os"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"go.uber.org/goleak"

	"muster/test/testkit/wait"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const patience = 30 * time.Second

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func newServer(t testing.TB) *Server {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	template := &x509.Certificate{SerialNumber: big.NewInt(1)}
	der := must(x509.CreateCertificate(rand.Reader, template, template, key.Public(), key))
	s := must(NewServer(&tls.Config{
		Certificates:                []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}},
		DynamicRecordSizingDisabled: true,
	}))
	t.Cleanup(s.Close)
	return s
}

func tcpPair(t testing.TB) (client, server net.Conn) {
	ln := must(net.Listen("tcp", "127.0.0.1:0"))
	defer ln.Close()
	client, server = must(net.Dial("tcp", ln.Addr().String())), must(ln.Accept())
	t.Cleanup(func() { client.Close(); server.Close() })
	client.SetDeadline(time.Now().Add(patience))
	server.(*net.TCPConn).SetWriteBuffer(32 << 10)
	return client, server
}

// unixPair returns connections whose writes have arrived when they return.
func unixPair(t testing.TB) (client, server net.Conn) {
	var conns []net.Conn
	for _, fd := range must(syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)) {
		file := os.NewFile(uintptr(fd), "socket")
		conns = append(conns, must(net.FileConn(file)))
		file.Close()
	}
	t.Cleanup(func() { conns[0].Close(); conns[1].Close() })
	return conns[0], conns[1]
}

func shakeHands(t testing.TB, s *Server, near, far net.Conn, config *tls.Config) (*tls.Conn, *Conn) {
	t.Helper()
	config.InsecureSkipVerify = true
	client, done := tls.Client(near, config), make(chan error, 1)
	go func() { done <- client.Handshake() }()
	server, err := s.Handshake(far, patience)
	if err != nil {
		t.Fatal(err)
	}
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	server.SetDeadline(time.Now().Add(patience))
	return client, server
}

func connect(t testing.TB, config *tls.Config) (*tls.Conn, *Conn) {
	near, far := tcpPair(t)
	return shakeHands(t, newServer(t), near, far, config)
}

func forVersions(t *testing.T, test func(t *testing.T, client *tls.Conn, server *Conn)) {
	for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
		t.Run(tls.VersionName(version), func(t *testing.T) {
			client, server := connect(t, &tls.Config{MaxVersion: version})
			test(t, client, server)
		})
	}
}

func randomBytes(n int) []byte {
	b := make([]byte, n)
	rand.Read(b)
	return b
}

func expect(t *testing.T, r io.Reader, want []byte) {
	t.Helper()
	got := make([]byte, len(want))
	if n, err := io.ReadFull(r, got); err != nil || !bytes.Equal(got, want) {
		t.Fatalf("read %d of %d bytes, error %v, intact %v", n, len(want), err, bytes.Equal(got, want))
	}
}

// sealer encrypts the records of a TLS 1.3 client by hand, because crypto/tls never starts a key update.
type sealer struct {
	secret []byte
	seq    uint64
}

func connectSealer(t *testing.T, pair func(testing.TB) (net.Conn, net.Conn)) (*tls.Conn, *Conn, *sealer) {
	var keys strings.Builder
	near, far := pair(t)
	client, server := shakeHands(t, newServer(t), near, far, &tls.Config{KeyLogWriter: &keys})
	if client.ConnectionState().CipherSuite != tls.TLS_AES_128_GCM_SHA256 {
		t.Skip("this processor has no AES instructions")
	}
	_, line, _ := strings.Cut(keys.String(), "CLIENT_TRAFFIC_SECRET_0 ")
	return client, server, &sealer{secret: must(hex.DecodeString(strings.Fields(line)[1]))}
}

func (s *sealer) derive(label string, size int) []byte {
	info := append([]byte{0, byte(size), byte(6 + len(label))}, "tls13 "+label+"\x00"...)
	return must(hkdf.Expand(sha256.New, s.secret, string(info), size))
}

func (s *sealer) seal(contentType byte, content string) []byte {
	aead, nonce := must(cipher.NewGCM(must(aes.NewCipher(s.derive("key", 16))))), s.derive("iv", 12)
	binary.BigEndian.PutUint64(nonce[4:], binary.BigEndian.Uint64(nonce[4:])^s.seq)
	s.seq++
	header := binary.BigEndian.AppendUint16([]byte{23, 3, 3}, uint16(len(content)+1+aead.Overhead()))
	return aead.Seal(slices.Clone(header), nonce, append([]byte(content), contentType), header)
}

func (s *sealer) data(text string) []byte { return s.seal(23, text) }

// keyUpdate returns a record that asks the server to update its key too.
func (s *sealer) keyUpdate() []byte {
	record := s.seal(22, "\x18\x00\x00\x01\x01")
	s.secret, s.seq = s.derive("traffic upd", 32), 0
	return record
}

// deliver sends bytes below the client's TLS in one segment, and waits until the server's kernel has them.
func deliver(t *testing.T, client *tls.Conn, server *Conn, parts ...[]byte) {
	t.Helper()
	must(client.NetConn().Write(slices.Concat(parts...)))
	awaitKernel(t, server.in.raw)
}

// readReady reads as a poller's handler does after an event.
func readReady(t *testing.T, c *Conn, size int) (text string) {
	t.Helper()
	b := make([]byte, size)
	for ready := c.Ready(true); ready; ready = c.Ready(false) {
		n, err := c.Read(b)
		if text += string(b[:n]); err != nil {
			return text + "|" + err.Error()
		}
	}
	if c.in.buffer != nil {
		t.Error("an idle connection holds a buffer")
	}
	return text
}

func TestSeveralRecordsInOneSegment(t *testing.T) {
	client, server, s := connectSealer(t, tcpPair)
	for size := 1; size < 10; size++ {
		deliver(t, client, server, s.data("a"), s.data("bcde"), s.data(""), s.keyUpdate(), s.data("fghijklm"))
		if got := readReady(t, server, size); got != "abcdefghijklm" {
			t.Fatalf("reads of %d bytes returned %q", size, got)
		}
	}
}

func TestPartialRecord(t *testing.T) {
	client, server, s := connectSealer(t, tcpPair)
	for cut := 1; cut < recordHeader+len("two")+17; cut++ {
		one, two := s.data("one"), s.data("two")
		deliver(t, client, server, one, two[:cut])
		first := readReady(t, server, 64)
		deliver(t, client, server, two[cut:])
		if second := readReady(t, server, 64); first != "one" || second != "two" {
			t.Fatalf("cut after %d bytes: read %q, then %q", cut, first, second)
		}
	}
}

func TestRecordsWithoutData(t *testing.T) {
	client, server, s := connectSealer(t, tcpPair)
	deliver(t, client, server, s.data(""), s.keyUpdate())
	if server.Ready(true) {
		t.Fatal("ready without application data")
	}
	must(server.WriteNow([]byte("new key")))
	expect(t, client, []byte("new key"))

	deliver(t, client, server, s.data("last"), s.seal(21, "\x01\x00")) // close_notify
	if got := readReady(t, server, 64); got != "last|EOF" {
		t.Errorf("read %q", got)
	}
}

// The poller reports the end of the stream only once, even if it follows a record without data.
func TestEndAfterKeyUpdate(t *testing.T) {
	client, server, s := connectSealer(t, unixPair)
	deliver(t, client, server, s.keyUpdate())
	client.NetConn().(*net.UnixConn).CloseWrite()
	if got := readReady(t, server, 64); got != "|EOF" {
		t.Errorf("read %q", got)
	}
}

// A burst that exceeds the pooled buffer raises no second event.
func TestLargeInput(t *testing.T) {
	forVersions(t, func(t *testing.T, client *tls.Conn, server *Conn) {
		want := string(randomBytes(1 << 20))
		go io.WriteString(client, want)
		var got string
		for len(got) < len(want) {
			awaitKernel(t, server.in.raw)
			got += readReady(t, server, 50_000)
		}
		if got != want {
			t.Error("the stream is corrupt")
		}
	})
}

// fillKernel writes until the kernel takes no more. It returns all the plaintext, and the part that is left to write.
func fillKernel(server *Conn, size int) (all, rest []byte) {
	for len(rest) == 0 {
		b := randomBytes(size)
		all, rest = append(all, b...), b[must(server.WriteNow(b)):]
	}
	return all, rest
}

func TestReaderCatchesUp(t *testing.T) {
	forVersions(t, func(t *testing.T, client *tls.Conn, server *Conn) {
		for _, size := range []int{10, 3000, maxChunk, 1 << 20} {
			all, rest := fillKernel(server, size)
			if n := len(*server.out.unsent); n > maxChunk+1024 {
				t.Errorf("%d bytes of ciphertext wait", n)
			}
			more, done := randomBytes(3*maxChunk), make(chan error, 1)
			go func() { done <- server.WriteBuffers([][]byte{rest[:1], rest[1:], more}) }()
			expect(t, client, append(all, more...))
			if err := <-done; err != nil || server.out.unsent != nil {
				t.Fatalf("error %v, buffer kept: %v", err, server.out.unsent != nil)
			}
		}
	})
}

// blockWriter leaves a goroutine waiting in Write. It returns what the client should eventually read.
func blockWriter(t *testing.T, server *Conn) (all []byte, done <-chan error) {
	all, rest := fillKernel(server, 3000)
	more, result := randomBytes(1<<20), make(chan error, 1)
	go func() { result <- server.WriteBuffers([][]byte{rest, more}) }()
	wait.Until(t, "a blocked writer", func() bool {
		stacks := make([]byte, 1<<20)
		return bytes.Contains(stacks[:runtime.Stack(stacks, true)], []byte("waitWrite"))
	})
	return append(all, more...), result
}

func TestKeyUpdateWhileWriterIsBlocked(t *testing.T) {
	client, server, s := connectSealer(t, tcpPair)
	all, done := blockWriter(t, server)
	deliver(t, client, server, s.keyUpdate(), s.data("still heard"))
	if got := readReady(t, server, 64); got != "still heard" {
		t.Fatalf("read %q", got)
	}
	expect(t, client, all)
	if err := <-done; err != nil {
		t.Fatal(err)
	}
}

func TestUnreadKeyUpdatesAreBounded(t *testing.T) {
	client, server, s := connectSealer(t, tcpPair)
	server.out.collect()                                // as a blocked writer has
	must(server.out.write(make([]byte, maxUnsent-100))) // stands for thousands of earlier answers
	for sent := 0; ; sent++ {
		if sent > 10 {
			t.Fatal("the answers are not bounded")
		}
		deliver(t, client, server, s.keyUpdate(), s.data("x"))
		if readReady(t, server, 64) != "x" {
			break
		}
	}
	if !errors.Is(server.out.err, errUnsent) {
		t.Errorf("the output failed with %v", server.out.err)
	}
}

// recorder keeps the bytes that it reads.
type recorder struct {
	net.Conn
	got bytes.Buffer
}

func (r *recorder) Read(b []byte) (int, error) { return io.TeeReader(r.Conn, &r.got).Read(b) }

func TestCloseSendsCloseNotify(t *testing.T) {
	pipe := func(testing.TB) (net.Conn, net.Conn) { return net.Pipe() }
	for name, pair := range map[string]func(testing.TB) (net.Conn, net.Conn){"TCP": tcpPair, "no descriptor": pipe} {
		t.Run(name, func(t *testing.T) {
			near, far := pair(t)
			r := &recorder{Conn: near}
			client, server := shakeHands(t, newServer(t), r, far, &tls.Config{MaxVersion: tls.VersionTLS12})
			go client.Write([]byte("hello"))
			expect(t, server, []byte("hello"))
			r.got.Reset()
			server.Close() // a pipe would block it, because nobody reads yet
			const alert = 21
			if _, err := client.Read(make([]byte, 1)); err != io.EOF || !bytes.HasPrefix(r.got.Bytes(), []byte{alert}) {
				t.Errorf("read %x, %v", r.got.Bytes(), err)
			}
		})
	}
}

// A plain tls.Conn would wait for room until its deadline, and then report the timeout.
func TestCloseDoesNotWaitForReader(t *testing.T) {
	_, server := connect(t, &tls.Config{})
	fillKernel(server, 3000)
	if err := server.Close(); err != nil {
		t.Error(err)
	}
	_, server = connect(t, &tls.Config{})
	_, done := blockWriter(t, server)
	if err := server.Close(); err != nil {
		t.Error(err)
	}
	if <-done == nil {
		t.Error("the blocked write succeeded")
	}
}

// Package net/http interrupts reads with a deadline.
func TestReadAfterDeadline(t *testing.T) {
	client, server := connect(t, &tls.Config{})
	server.SetReadDeadline(time.Unix(1, 0))
	if _, err := server.Read(make([]byte, 1)); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Fatal(err)
	}
	server.SetReadDeadline(time.Now().Add(patience))
	server.Unread([]byte("he"))
	must(client.Write([]byte("llo")))
	expect(t, server, []byte("hello"))
}

// BenchmarkWrite compares WriteNow with a write of as many bytes without TLS.
func BenchmarkWrite(b *testing.B) {
	client, server := connect(b, &tls.Config{})
	go io.Copy(io.Discard, client.NetConn())
	message := randomBytes(200)
	b.Run("tls", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			if n := must(server.WriteNow(message)); n < len(message) {
				must(server.Write(message[n:]))
			}
		}
	})
	b.Run("plain", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			must(server.NetConn().Write(message))
		}
	})
}

// awaitKernel waits until a descriptor has something to read.
func awaitKernel(t *testing.T, raw syscall.RawConn) {
	t.Helper()
	err := raw.Read(func(fd uintptr) bool {
		_, _, err := syscall.Recvfrom(int(fd), make([]byte, 1), syscall.MSG_PEEK)
		return err != syscall.EAGAIN
	})
	if err != nil {
		t.Fatal(err)
	}
}
