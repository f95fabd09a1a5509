package actors

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"muster/actors/core"
	"muster/actors/row"
)

// ownRows are the rows of an actor, as a core is shown them.
type ownRows struct {
	s  *shardActor
	of core.Actor
}

// Get implements core.Rows.
func (r ownRows) Get(at core.Row, into proto.Message) bool {
	v, ok, err := r.s.get(row.OwnKey(r.of, at))
	if err == nil && ok {
		err = row.DecodeOwn(v, into)
	}
	r.s.must(err)
	return ok
}

// Each implements core.Rows: it merges what is committed with what is under way.
func (r ownRows) Each(from, to core.Row, visit func(core.Row, func(proto.Message)) bool) {
	span := row.OwnRange(r.of, from, to)
	coming, more := r.uncommitted(span), true
	var value []byte
	read := func(into proto.Message) { r.s.must(row.DecodeOwn(value, into)) }
	show := func(key, v []byte) {
		if value = v; more && v != nil {
			more = visit(row.ParseOwn(r.of, key), read)
		}
	}
	showThrough := func(key []byte) (replaced bool) {
		for ; len(coming) > 0 && coming[0] <= string(key); coming = coming[1:] {
			show([]byte(coming[0]), r.s.uncommittedRows[coming[0]].value)
			replaced = coming[0] == string(key)
		}
		return replaced
	}
	r.s.must(r.s.node.store.Scan(r.s.shard, span.From, span.To, func(key, v []byte) bool {
		if !showThrough(key) {
			show(key, v)
		}
		return more
	}))
	showThrough(span.To)
}

// uncommitted are the keys in a range whose change is under way, in order.
func (r ownRows) uncommitted(span row.Range) (keys []string) {
	if r.s.commitQueues[r.of] == nil {
		return nil
	}
	for key := range r.s.uncommittedRows {
		if string(span.From) <= key && key < string(span.To) {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return keys
}
