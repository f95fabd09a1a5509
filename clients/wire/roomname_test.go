package wire

import (
	"crypto/sha256"
	"encoding/base32"
	"fmt"
	"strings"
	"testing"
)

// Names are stored, so they must stay what earlier releases computed.
func TestRoomNameIsStable(t *testing.T) {
	for _, of := range [][]string{nil, {""}, {"ann", "bob"}, {"a\" \"b", "é\n👍\xff"}, {strings.Repeat("x", 300)}} {
		sum := sha256.Sum256(fmt.Appendf(nil, "%q", of))
		want := "dm:" + strings.ToLower(base32.StdEncoding.EncodeToString(sum[:15]))
		if got := RoomName("dm", of...); got != want {
			t.Errorf("RoomName(%q) = %s, want %s", of, got, want)
		}
	}
}
