package row

import (
	"muster/actors/core"
	"muster/actors/row/internal/codec"
)

// Awake enters a lobby in the index of those that have to be in memory, or takes it out.
func Awake(k core.Key, awake bool) Write {
	if !awake {
		return Delete(userKey(kindAwake, k))
	}
	return Put(userKey(kindAwake, k), codec.Empty())
}

// AllAwake is the range of that index.
func AllAwake() Range { return withPrefix([]byte{kindAwake}) }

// ParseAwake takes the key of one of its rows apart.
func ParseAwake(key []byte) (core.Key, error) {
	p := codec.Parser{Rest: key}
	p.Expect(kindAwake)
	k := p.Key()
	return k, p.End("a lobby that is awake", key)
}
