// Package hub connects an edge node's sockets to the shards on core nodes. It provides turns, calls, batched output and
// re-announcement to features, and knows none of them. A feature attaches itself with a [Feature].
//
// A [Hub] is an actor that owns every shard whose number equals its index modulo the number of hubs. Everything that
// the edge node holds for a shard belongs to that hub, so the shard is announced from one place and no other message
// can overtake the announcement. A socket's home hub is the one that owns its user's shard.
//
// There is one link to each core node. A shard's leader is the core node whose beats name it with the highest term, and
// messages of any other term are dropped. When the leader changes, the hub announces the shard to the new one. Calls in
// flight are sent again if that is safe, and fail otherwise. If no beat names a shard, it is reported as silent after
// 5 s, the edge node stops being ready after 8 s, and the shard's clients are sent to another edge node after 10 s.
//
// Output needs no tick. The hub marks the sockets that have something pending and sends itself a flush message, so
// whatever is ahead of that message in the mailbox goes out in the same writes. Each hub has a gate of package
// admission, which decides when the work of clients starts.
//
// Reading order:
//
//	feature.go                 the hooks through which features attach
//	group.go, hub.go           the hubs of a process; one hub's mailbox and timer
//	calls.go, gather.go        requests to shards; waiting for several of them
//	waiting.go                 requests that wait for a shard to open
//	links.go, announce.go      who leads each shard; what a new leader is told
//	departures.go              repeating why sockets have ended
//	output.go, ring.go         batched and delayed writes to sockets
//	broadcast.go, yield_*.go   writing broadcasts in slices
//	trace.go                   the spans of writes
package hub
