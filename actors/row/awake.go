package row

import "muster/actors/core"

// Awake enters a lobby in the index of those that have to be in memory, or takes it out.
func Awake(k core.Key, awake bool) Write {
	if !awake {
		return del(userKey(kindAwake, k))
	}
	return put(userKey(kindAwake, k), present())
}

// AllAwake is the range of that index.
func AllAwake() Range { return withPrefix([]byte{kindAwake}) }

// ParseAwake takes the key of one of its rows apart.
func ParseAwake(key []byte) (core.Key, error) {
	p := parser{rest: key}
	p.kind(kindAwake)
	k := p.key()
	return k, p.end("a lobby that is awake", key)
}
