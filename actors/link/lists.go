package link

// ListShard is the shard whose directory has the list of the lobbies of a kind.
func ListShard(app, kind string) uint32 { return ShardOf(app, KindRoom, kind) }
