package link

import "github.com/cespare/xxhash/v2"

// Shards is the number of shards in a cluster. It cannot change once the cluster exists.
const Shards = 64

// Kinds of actors that a shard holds.
const (
	KindUser = "user"
	KindRoom = "room"
)

// ShardOf returns the shard of an actor. It hashes app, kind and ID with a length prefix each, so that no two
// identities have the same encoding.
func ShardOf(app, kind, id string) uint32 {
	var buf [3 + 3*128]byte
	b := buf[:0]
	for _, s := range [...]string{app, kind, id} {
		b = append(b, byte(len(s)))
		b = append(b, s...)
	}
	return uint32(xxhash.Sum64(b) % Shards)
}

// MaxBotAskers is the number of a bot's waiting askers that an edge node knows of in each shard.
const MaxBotAskers = 8
