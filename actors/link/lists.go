package link

// ListShard returns the shard whose directory lists the lobbies of a kind.
func ListShard(app, kind string) uint32 { return ShardOf(app, KindRoom, kind) }
