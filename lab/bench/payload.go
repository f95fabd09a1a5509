//go:build linux

package bench

import (
	"encoding/binary"
	"encoding/hex"
	"math/rand/v2"
	"time"
)

// sendBody is the size of a message, in bytes.
const sendBody = 100

// clientID is a UUIDv7 of now.
func clientID() string {
	var b [16]byte
	binary.BigEndian.PutUint64(b[:], uint64(time.Now().UnixMilli())<<16|0x7000|rand.Uint64()&0xFFF)
	binary.BigEndian.PutUint64(b[8:], 1<<63|rand.Uint64()>>2)
	var text [36]byte
	for i, part := range [][]byte{b[:4], b[4:6], b[6:8], b[8:10], b[10:]} {
		at := []int{0, 9, 14, 19, 24}[i]
		hex.Encode(text[at:], part)
		if at > 0 {
			text[at-1] = '-'
		}
	}
	return string(text[:])
}

// filler is the text of a message.
var filler = func() string {
	b := make([]byte, sendBody-2)
	for i := range b {
		b[i] = 'a' + byte(i%26)
	}
	return string(b)
}()
