package rawsocket

import (
	"encoding/binary"
	"math"
	"strings"
)

// UpgradeRequest returns the HTTP request that opens a socket. Each extra header must end with "\r\n".
func UpgradeRequest(path string, headers ...string) string {
	return "GET " + path + " HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n" +
		"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n" +
		strings.Join(headers, "") + "\r\n"
}

// TextFrame returns a client's text frame. Its mask is zero, so the payload stays readable.
func TextFrame(payload string) []byte {
	const finalText, masked = 0x81, 0x80
	var frame []byte
	switch n := len(payload); {
	case n < 126:
		frame = []byte{finalText, masked | byte(n)}
	case n <= math.MaxUint16:
		frame = binary.BigEndian.AppendUint16([]byte{finalText, masked | 126}, uint16(n))
	default:
		frame = binary.BigEndian.AppendUint64([]byte{finalText, masked | 127}, uint64(n))
	}
	return append(append(frame, 0, 0, 0, 0), payload...)
}
