package conn

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"reflect"
	"slices"
	"testing"
	"testing/iotest"

	"github.com/coder/websocket"

	"muster/clients/wire"
)

// scriptedConn supplies a client's bytes and records the server's.
type scriptedConn struct {
	net.Conn
	in  io.Reader
	out []byte
}

func (c *scriptedConn) Read(b []byte) (int, error)  { return c.in.Read(b) }
func (c *scriptedConn) Write(b []byte) (int, error) { c.WriteRaw(b, false); return len(b), nil }
func (c *scriptedConn) WriteRaw(b []byte, _ bool)   { c.out = append(c.out, b...) }
func (c *scriptedConn) Close() error                { return nil }

// answers lists the frames written.
func (c *scriptedConn) answers() (list []string) {
	for rest := c.out; len(rest) > 0; {
		var frame, payload []byte
		frame, payload, rest = cutFrame(rest)
		list = append(list, fmt.Sprintf("answer %x %s", frame[0], payload))
	}
	return list
}

type hijackable struct {
	*httptest.ResponseRecorder
	conn *scriptedConn
}

func (h hijackable) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	return h.conn, bufio.NewReadWriter(bufio.NewReader(h.conn), bufio.NewWriter(h.conn)), nil
}

func handshakeRequest() *http.Request {
	return &http.Request{Method: "GET", ProtoMajor: 1, ProtoMinor: 1, Header: http.Header{
		"Connection": {"Upgrade"}, "Upgrade": {"websocket"}, "Sec-Websocket-Version": {"13"},
		keyHeader: {"dGhlIHNhbXBsZSBub25jZQ=="},
	}}
}

func TestHandshakeMatchesTheLibrary(t *testing.T) {
	const key = "AAAAAAAAAAAAAAAAAAAAAA=="
	requests := []*http.Request{handshakeRequest(), handshakeRequest(), handshakeRequest()}
	requests[1].Method, requests[2].ProtoMinor = "POST", 0
	for _, header := range [][]string{
		{"Connection"}, {"Connection", "keep-alive, upgrade"}, {"Connection", "a", "Upgrade"}, {"Upgrade", "h2c"},
		{"Upgrade", "WebSocket"}, {"Sec-Websocket-Version", "8"}, {keyHeader}, {keyHeader, key}, {keyHeader, key, key},
		{keyHeader, "AAAA"}, {protocolHeader, "a, MUSTER.v1.json"}, {"Sec-Websocket-Extensions", "permessage-deflate"},
	} {
		r := handshakeRequest()
		r.Header[header[0]] = header[1:]
		requests = append(requests, r)
	}
	options := &websocket.AcceptOptions{Subprotocols: []string{wire.Subprotocol}}
	for _, r := range requests {
		got, want := httptest.NewRecorder(), httptest.NewRecorder()
		_, _, err := upgrade(hijackable{got, &scriptedConn{}}, r)
		_, wantErr := websocket.Accept(hijackable{want, &scriptedConn{}}, r, options)
		if (err == nil) != (wantErr == nil) || !reflect.DeepEqual(got, want) {
			t.Errorf("%s %v: got %v, %v, want %v, %v", r.Method, r.Header, got, err, want, wantErr)
		}
	}
}

func clientFrame(first byte, payload []byte) []byte {
	mask := []byte{0x12, 0x34, 0x56, byte(len(payload))}
	b := append(appendHeader(nil, first, len(payload)), mask...)
	b[1] |= maskBit
	for i, c := range payload {
		b = append(b, c^mask[i%4])
	}
	return b
}

// randomFrames returns valid and invalid frames, and then a close frame.
func randomFrames(r *rand.Rand) (b []byte) {
	firsts := []byte{opText, opBinary, 1, 1, 0, opContinuation, opContinuation, opPing, opPong, byte(r.Uint32())}
	for range r.IntN(6) {
		size := []int{0, 1, 7, 29, 125, 126, 700}[r.IntN(7)]
		switch r.IntN(200) {
		case 0:
			size = 1 << 16
		case 1:
			b = appendFrame(b, opText, nil) // unmasked
		case 2:
			b = append(b, opText, 0xff, 0x80, 0, 0, 0, 0, 0, 0, 0) // a negative length
		}
		b = append(b, clientFrame(firsts[r.IntN(len(firsts))], bytes.Repeat([]byte("abc"), size)[:size])...)
	}
	status := []int{1000, 1008, 3000, 5000}[r.IntN(4)] + r.IntN(10) - 2
	return append(b, clientFrame(opClose, []byte{byte(status >> 8), byte(status), 'x', 0xff}[:r.IntN(5)])...)
}

func TestDecoderMatchesTheLibrary(t *testing.T) {
	for seed := range uint64(3000) {
		input := randomFrames(rand.New(rand.NewPCG(seed, 0)))
		if got, want := decodeAll(input), decodeWithLibrary(input); !slices.Equal(got, want) {
			t.Fatalf("seed %d: got %.130q, want %.130q", seed, got, want)
		}
	}
}

func TestDecoderDropsATruncatedMessage(t *testing.T) {
	input := slices.Concat(clientFrame(1, []byte("ab")), clientFrame(opPing, nil),
		clientFrame(opContinuation, []byte("c")))
	for n := range len(input) + 1 {
		if got := decodeAll(input[:n]); (got[0][0] == '1') != (n == len(input)) {
			t.Errorf("%d of %d bytes: got %q", n, len(input), got)
		}
	}
}

// decodeAll lists the messages in input, then the close status, and then the server's answers.
func decodeAll(input []byte) (events []string) {
	c := &scriptedConn{in: iotest.HalfReader(bytes.NewReader(input))}
	for d := (&decoder{in: bufio.NewReaderSize(c, 16), out: c}); ; {
		op, err := d.next()
		if err == nil && op != opPing && op != opPong {
			var text []byte
			if text, err = io.ReadAll(iotest.HalfReader(d)); err == nil {
				events = append(events, fmt.Sprintf("%d %s", op&^finalBit, text))
			}
		}
		if err != nil {
			return append(append(events, websocket.CloseStatus(err).String()), c.answers()...)
		}
	}
}

func decodeWithLibrary(input []byte) (events []string) {
	c := &scriptedConn{in: bytes.NewReader(input)}
	ws, _ := websocket.Accept(hijackable{httptest.NewRecorder(), c}, handshakeRequest(), nil)
	defer ws.CloseNow()
	for ws.SetReadLimit(-1); ; {
		kind, text, err := ws.Read(context.Background())
		if err != nil {
			return append(append(events, websocket.CloseStatus(err).String()), c.answers()...)
		}
		events = append(events, fmt.Sprintf("%d %s", kind, text))
	}
}
