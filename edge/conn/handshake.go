package conn

import (
	"bytes"
	"crypto/sha1"
	"encoding/base64"
	"errors"
	"net"
	"net/http"
	"strings"

	"github.com/coder/websocket"

	"muster/clients/wire"
)

// Header names in canonical form, so that they can index an http.Header.
const (
	keyHeader      = "Sec-Websocket-Key"
	protocolHeader = "Sec-Websocket-Protocol"
)

const acceptGUID = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11" // RFC 6455, section 1.3

var errHandshake = errors.New("invalid WebSocket handshake")

// upgrade answers a WebSocket handshake. It returns the connection, and any bytes that followed the request.
func upgrade(w http.ResponseWriter, r *http.Request) (nc net.Conn, early []byte, err error) {
	key, valid := handshakeKey(r)
	hijacker, ok := w.(http.Hijacker)
	if !valid || !ok {
		// The library writes the error response. It cannot succeed, because the wrapper hides Hijack.
		websocket.Accept(struct{ http.ResponseWriter }{w}, r, &websocket.AcceptOptions{InsecureSkipVerify: true})
		return nil, nil, errHandshake
	}
	sum := sha1.Sum(append(append(make([]byte, 0, 64), key...), acceptGUID...))
	h := w.Header()
	h["Upgrade"], h["Connection"] = []string{"websocket"}, []string{"Upgrade"}
	h["Sec-Websocket-Accept"] = []string{base64.StdEncoding.EncodeToString(sum[:])}
	if name := findToken(r.Header[protocolHeader], wire.Subprotocol); name != "" {
		h[protocolHeader] = []string{name}
	}
	w.WriteHeader(http.StatusSwitchingProtocols)
	nc, buffered, err := hijacker.Hijack()
	if err != nil {
		return nil, nil, err
	}
	early, _ = buffered.Peek(buffered.Reader.Buffered())
	return nc, bytes.Clone(early), nil
}

// handshakeKey returns a request's key, and whether the request is a valid handshake.
func handshakeKey(r *http.Request) (key string, valid bool) {
	h := r.Header
	if r.Method != http.MethodGet || !r.ProtoAtLeast(1, 1) || h.Get("Sec-Websocket-Version") != "13" ||
		findToken(h["Connection"], "Upgrade") == "" || findToken(h["Upgrade"], "websocket") == "" ||
		len(h[keyHeader]) != 1 {
		return "", false
	}
	key = h[keyHeader][0]
	nonce, err := base64.StdEncoding.DecodeString(strings.TrimSpace(key))
	return key, err == nil && len(nonce) == 16
}

// subprotocolAcceptable reports whether a request asks for Muster's subprotocol or for none.
func subprotocolAcceptable(r *http.Request) bool {
	lines := r.Header[protocolHeader]
	return len(lines) == 0 || findToken(lines, wire.Subprotocol) != ""
}

// findToken searches comma-separated header lines, ignoring case. It returns the token as written there, or "".
func findToken(lines []string, want string) string {
	for _, line := range lines {
		for token := range strings.SplitSeq(line, ",") {
			if token = strings.TrimSpace(token); strings.EqualFold(token, want) {
				return token
			}
		}
	}
	return ""
}
