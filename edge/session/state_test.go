package session

import (
	"testing"
	"unsafe"
)

// The allocator's next size class would cost every socket another 64 bytes.
func TestSocketSize(t *testing.T) {
	if n := unsafe.Sizeof(state{}); n > 512 {
		t.Errorf("a socket and its state take %d bytes, want at most 512", n)
	}
}
