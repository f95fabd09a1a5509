// Package occupancy is the state machine that tracks who is in a room now and decides what subscribers receive. It uses
// no I/O, clock, goroutine, lock, logging or randomness.
//
// A session enters a room to occupy it (others see the user), to subscribe (it sees others), or both. A user is an
// occupant while one of their sessions occupies, and shows the newest info of those sessions. A lost connection starts
// a grace period that depends on the cause. If the session enters again within it, nobody notices. An explicit leave
// takes effect immediately. A device's new session ends the grace period of its earlier one.
//
// The caller stores the occupying places. A new leader restores them in the failure grace, so an occupant stays even if
// one machine held both their socket and the room. The announcements of the surviving edge nodes then confirm or end
// their places. The others store their deadline, which holds under every later leader. When the shard moves in an
// orderly way, a handover adds how much of each grace period is left.
//
// A hidden occupant, such as an invisible user, is neither counted nor listed and does not change the version. Hiding
// looks like an explicit leave.
//
// The room does not know who may see whom. For a user with restricted visibility it publishes a number, Sight, that
// changes whenever some watcher's view may have changed. Edge nodes then ask the user's shard.
//
// Subscribers receive the difference between the last published state and the current one. The first change is sent
// immediately, and changes within the next 100 ms are merged, or within 40 ms after SetInfo. Each edge node with
// subscribers gets one message.
//
// With Config.Grows, a room changes its Mode instead of rejecting occupants. Beyond Full, lists are pages of the state
// at the last tick. Pages and changes therefore fit together in any order, and only a tick costs more than one page.
//
// Config.Channel is for clients that cannot resume. A user's new place ends their places in grace, an edge node
// receives the full list with its first subscriber, and the reply to Enter lists nobody.
//
// Read types.go and room.go first, then grace.go (lost connections), stored.go (failover), publish.go (changes) and
// mode.go (large rooms).
package occupancy
