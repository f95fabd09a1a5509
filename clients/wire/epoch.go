package wire

import (
	"encoding/binary"
	"encoding/hex"
	"strconv"
)

// EpochWord is the epoch of an outbox or a log as clients are told it: 16 hexadecimal digits; empty for 0, which is
// none.
func EpochWord(e uint64) string {
	if e == 0 {
		return ""
	}
	var number [8]byte
	var digits [16]byte
	binary.BigEndian.PutUint64(number[:], e)
	hex.Encode(digits[:], number[:])
	return string(digits[:])
}

// ParseEpoch reads an epoch as EpochWord writes it.
func ParseEpoch(s string) (uint64, bool) {
	if s == "" {
		return 0, true
	}
	e, err := strconv.ParseUint(s, 16, 64)
	return e, err == nil && len(s) == 16
}
