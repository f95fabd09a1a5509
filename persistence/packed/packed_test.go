package packed

import (
	"encoding/binary"
	"math"
	"testing"
)

// A value is read as it was written; one that is cut anywhere, or longer, is not.
func TestReader(t *testing.T) {
	for _, n := range []int64{0, 1, -1, 300, math.MinInt64, math.MaxInt64} {
		b := append(binary.BigEndian.AppendUint64(binary.AppendVarint([]byte{7}, n), 9), 2, 'a', 'b', 3, 0)
		for size := range len(b) + 1 {
			r := Reader{Rest: b[:size]}
			same := r.Byte() == 7 && r.Varint() == n && r.Uint64() == 9 && string(r.Bytes()) == "ab" && r.Count(3) == 3
			if whole := size == len(b)-1; r.Done() != whole || whole && !same {
				t.Errorf("%x: done %v, the same %v", b[:size], r.Done(), same)
			}
		}
	}
	if r := (Reader{Rest: []byte{4, 1}}); r.Count(3) != 0 || r.Byte() != 0 || r.Done() {
		t.Error("a count above its limit is taken")
	}
}
