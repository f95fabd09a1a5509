package cluster

import (
	"bytes"
	"fmt"
	"reflect"
	"testing"

	"muster/persistence"
)

func TestCompressedCommands(t *testing.T) {
	c := command{term: 3, at: 1_800_000_000_000, seq: 7}
	for i := range 20 {
		key := fmt.Appendf(nil, "an application/pushes/user-%d/team:general", i)
		c.ops = append(c.ops, persistence.Op{Key: key, Value: []byte("the same preview for everybody")})
	}
	plain := c.encode()
	compressed := compressCommand(plain)
	if len(compressed)*3 > len(plain) {
		t.Errorf("%d bytes take %d when compressed, want under a third", len(plain), len(compressed))
	}
	if got, err := decodeCommand(compressed); err != nil || !reflect.DeepEqual(got, c) {
		t.Errorf("decoded %+v, %v", got, err)
	}
	for n := range len(compressed) {
		if _, err := decodeCommand(compressed[:n]); err == nil {
			t.Errorf("the first %d bytes were accepted", n)
		}
	}
}

func TestRepetitiveCommandKeepsItsSize(t *testing.T) {
	c := command{ops: []persistence.Op{{Key: []byte("k"), Value: bytes.Repeat([]byte("x"), 64<<10)}}}
	if plain := c.encode(); !bytes.Equal(compressCommand(plain), plain) {
		t.Error("it was compressed, so raft's limits would not bound its rows")
	}
}
