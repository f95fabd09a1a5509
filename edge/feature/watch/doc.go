// Package watch delivers presence to the sockets that watch it. Fan-out happens here, on the edge node: a shard sends
// each change once, with one view per mask, and this package encodes each view once for all sockets with that mask.
//
// A change is never queued as bytes. The hub's output holds a reference to the watched user, so the latest view wins.
// Changes go out at once, except as Service.dueAt describes. A new leader sends every view again under versions of its
// own, so the package keeps a checksum of what it last sent for each user and mask, and skips views that show the same.
//
// Reading order:
//
//	service.go, index.go     one hub's share of the feature; who watches whom
//	idtable.go               finding a watched user by ID
//	commands.go, edit.go     the commands watch and query; changing a watch list
//	snapshot.go              the presences in a reply, collected from all hubs
//	views.go, fanout.go      what shards report; when and how it is written to sockets
//	contacts.go              sessions that watch their user's contacts
//	announce.go              what a new leader is told, and what clients are told while there is none
//	convert.go               views in the form of the client protocol
package watch
