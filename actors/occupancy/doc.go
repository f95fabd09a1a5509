// Package occupancy is the pure core of a room: who is in it, what the others are
// told, and when. It has no I/O, clock, goroutine, lock, log or randomness.
//
// A session enters to occupy (it is seen), to subscribe (it sees), or both. A user
// occupies while one of its sessions does, and shows the newest info of those that do. A lost conn starts a grace that depends
// on the cause; an enter of the same session within it keeps the place and nobody
// learns of it. Leaving on purpose takes effect at once. When the room moves to another node in good order, the places
// in grace go with it (Leaving, Handover); the others are announced there by their edges.
//
// A hidden (invisible) occupant is counted and listed nowhere, does not move the
// version, and going hidden looks like leaving on purpose.
//
// The room does not know who may see whom. Of a user whom not all see alike it keeps a number (Sight) that changes when some may see it
// differently, and tells that; the edges ask the user's shard who sees what.
//
// What subscribers are told is the difference between what they were last told and
// what is: per user the latest wins. The first change goes at once, what follows
// within 100 ms is joined. Each edge with subscribers gets one message.
//
// A room that grows refuses nobody for its size, and changes its Mode instead. Beyond Full it is to everybody what it
// was at its last tick: lists are pages of the roll, so that pages and changes fit together in whatever order they are
// asked for, and no step costs more than a page but the tick.
//
// A Channel is a room for clients that cannot resume. A user's new place ends those that it has in grace; an edge is
// told everything with its first subscriber, and the answer to an enter lists nobody.
package occupancy
