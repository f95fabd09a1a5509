package gossip

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/hashicorp/memberlist"
)

var errPlain = errors.New("gossip: cannot enable encryption on a node that started without keys")

// SetKeys replaces the keys, which have 16, 24 or 32 bytes each. The first encrypts, and all decrypt. If SetKeys fails,
// it changes nothing. To rotate a key, complete each of three steps on all nodes before the next: add the new key, move
// it to the front, and remove the old one.
func (g *Gossip) SetKeys(keys [][]byte) error {
	if g.ring == nil {
		return errPlain
	}
	if len(keys) == 0 {
		return errors.New("gossip: no keys")
	}
	for _, k := range keys {
		if err := memberlist.ValidateKey(k); err != nil {
			return fmt.Errorf("gossip: %w", err)
		}
	}
	g.update.Lock()
	defer g.update.Unlock()
	for _, k := range keys {
		_ = g.ring.AddKey(slices.Clone(k)) // validated above
	}
	_ = g.ring.UseKey(keys[0])
	for _, old := range slices.Clone(g.ring.GetKeys()) {
		if !slices.ContainsFunc(keys, func(k []byte) bool { return bytes.Equal(k, old) }) {
			g.removeKey(old)
		}
	}
	return nil
}

// removeKey removes a key other than the primary. memberlist removes keys in place, which races with decryption unless
// the key is last in the ring, so removeKey first moves it there.
func (g *Gossip) removeKey(key []byte) {
	keys := slices.Clone(g.ring.GetKeys())
	at := slices.IndexFunc(keys, func(k []byte) bool { return bytes.Equal(k, key) })
	for _, k := range slices.Backward(append(keys[at+1:], keys[0])) {
		_ = g.ring.UseKey(k)
	}
	_ = g.ring.UseKey(keys[0])
	_ = g.ring.RemoveKey(key)
}
