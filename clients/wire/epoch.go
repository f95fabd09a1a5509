package wire

import (
	"encoding/binary"
	"encoding/hex"
	"strconv"
)

// EpochWord formats the epoch of an outbox or a log for clients, as 16 hexadecimal digits. It returns "" for 0, which
// means no epoch.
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

// ParseEpoch parses the result of EpochWord.
func ParseEpoch(s string) (uint64, bool) {
	if s == "" {
		return 0, true
	}
	e, err := strconv.ParseUint(s, 16, 64)
	return e, err == nil && len(s) == 16
}
