package occupancy

import (
	"cmp"
	"time"

	"muster/actors/domain"
)

// ListedOccupants is how many occupants a room lists in one message by default.
const ListedOccupants = 200

// Config holds a room's limits. The zero value of a field selects its default.
type Config struct {
	Occupants int // visible occupants; default 200
	Places    int // sessions, occupying or subscribed; default 4,000
	Info      int // bytes of an occupant's info; default 1,024

	Grows bool // beyond Occupants and Places, the room changes its mode instead of rejecting
	Most  int  // with Grows: the visible occupants beyond which it rejects after all; 0 for no limit
	Names int  // visible occupants up to which the mode is Merged; default 5,000
	Page  int  // occupants in a page, and in a merged change; default 500

	TracksConnected bool // enables IsConnected and InterruptedSince
	Stored          bool // its places are restored after a failover, so a reply can list them before it has settled
	ReportsMoves    bool // enables Output.Moves
	Channel         bool // a channel of the Pusher protocol; see channel.go

	Coalesce time.Duration // minimum time between two changes; default 100 ms

	// Grace periods after a lost connection, by cause: Gone 5 s; Silence 15 s; Drain and NodeLost 60 s.
	// Causes that are not listed here end a place at once.
	GraceGone, GraceSilence, GraceDrain, GraceNodeLost time.Duration
}

func (c Config) withDefaults() Config {
	c.Occupants = cmp.Or(c.Occupants, ListedOccupants)
	c.Places = cmp.Or(c.Places, 4000)
	c.Info = cmp.Or(c.Info, 1024)
	c.Names = cmp.Or(c.Names, 5000)
	c.Page = cmp.Or(c.Page, 500)
	c.Coalesce = cmp.Or(c.Coalesce, 100*time.Millisecond)
	c.GraceGone = cmp.Or(c.GraceGone, 5*time.Second)
	c.GraceSilence = cmp.Or(c.GraceSilence, 15*time.Second)
	c.GraceDrain = cmp.Or(c.GraceDrain, 60*time.Second)
	c.GraceNodeLost = cmp.Or(c.GraceNodeLost, domain.DefaultFailureGrace)
	return c
}

// Input is an input of Room.Step.
type Input interface{ input() }

// Enter creates or updates a session's place. The highest attempt of a session wins, and the later of equal ones.
type Enter struct {
	User, Session string
	Device        uint32 // identifies the session's device among the user's; 0 if it is unknown
	Conn          domain.Conn
	Attempt       uint64
	Occupy        bool
	Subscribe     bool
	Staff         bool         // the host admits the user without a membership; the room ignores it
	Info          string       // the user shows the newest of its places that have one
	InfoAt        int64        // Unix ms, from an earlier Reply if the room has moved since; 0 means now
	EnteredAt     int64        // likewise
	State         domain.State // the user's public state
	Version       domain.Version
	Hidden        bool
	Background    bool // see SetBackground
	Sight         uint64
}

// SetInfo replaces the info of an occupying place, if Conn is its connection. It is meant for frequent changes, so it
// has no reply, and a small room publishes it sooner than other changes.
type SetInfo struct {
	User, Session string
	Conn          domain.Conn
	Info          string
}

// Leave ends a place, immediately or after its grace period. Conn must be the place's current connection. The exception
// is a goodbye from a session that has already lost that connection, which has no connection ID. The leave of a newer
// attempt can extend the grace period of such a session.
type Leave struct {
	User, Session string
	Conn          domain.Conn
	Attempt       uint64
	Cause         domain.Cause
	Grace         *time.Duration // the session's own grace period; nil selects the default for Cause
}

// List requests the occupants, sorted by user. In the modes beyond Full it returns one page.
type List struct {
	After string
	Limit int // 0 selects the maximum
}

// Update sets the public state of an occupant. Older versions are ignored.
type Update struct {
	User    string
	State   domain.State
	Version domain.Version
	Hidden  bool
	Sight   uint64
}

// Typing is a typing indicator from an occupant for the subscribers.
type Typing struct {
	User string
	Conn domain.Conn
	Kind string
	Stop bool
}

// Announce lists all places that an edge node holds in this room. Any other live place of that edge node has lost its
// connection. The edge node receives the full list in return.
type Announce struct {
	Edge   domain.Edge
	Places []Enter
	// ExplainsLosses means that a Leave has preceded for each lost connection, so any other place has said goodbye.
	ExplainsLosses bool
}

// EdgeLost reports that an edge process is gone.
type EdgeLost struct{ Edge domain.Edge }

// EdgeLate reports since when an edge node has been silent. A zero time means that it no longer is.
type EdgeLate struct {
	Edge  domain.Edge
	Since time.Time
}

// AwaitClients extends the grace periods of the places whose connection Muster itself has interrupted to Until.
type AwaitClients struct {
	Until time.Time
	All   bool // extends the other grace periods too
}

// Storm gives the failure grace to the places in an ordinary grace period, counted from the loss of their connection.
type Storm struct{}

// Handover is a place in grace from the shard's previous leader. A place that the room already has takes precedence,
// unless it was only restored, and not from a newer attempt.
type Handover struct {
	Enter       Enter         // as an edge would announce it
	Reason      domain.Reason // why it leaves when its grace is over
	Until       time.Time     // when its grace is over
	Interrupted bool          // Muster itself has ended the connection
	Deadline    time.Time     // only in a row: the end of its failure grace, which a new leader does not start again
}

// Restore gives a new room the places that were stored for it, as Room.Place returned them.
type Restore struct{ Places []Handover }

// Evict immediately ends the occupying places of a user, without notifying their edge nodes.
type Evict struct {
	User     string
	OnlyLost bool // leave those that have a connection to their edge nodes
}

// Kick ends the places of sessions that the user's shard has ended; see link.OccupantChange.
type Kick struct {
	User     string
	Sessions map[string]uint64
}

// SignOut ends the places in grace of devices that have said goodbye. Devices holds the last attempt of each.
type SignOut struct {
	User    string
	Devices map[uint32]uint64
}

// ClearInfo removes a user's info until one of their sessions enters again.
type ClearInfo struct{ User string }

// Settled reports that the shard has stopped waiting for announcements.
type Settled struct {
	MissedEdge bool // an edge node is late, and may hold the new connection of a place that was handed over in grace
}

// Tick ends the grace periods that are over. No other input does.
type Tick struct{}

func (Enter) input()        {}
func (SetInfo) input()      {}
func (Leave) input()        {}
func (List) input()         {}
func (Update) input()       {}
func (Typing) input()       {}
func (Announce) input()     {}
func (EdgeLost) input()     {}
func (Storm) input()        {}
func (Handover) input()     {}
func (EdgeLate) input()     {}
func (AwaitClients) input() {}
func (Restore) input()      {}
func (Kick) input()         {}
func (SignOut) input()      {}
func (Evict) input()        {}
func (ClearInfo) input()    {}
func (Settled) input()      {}
func (Tick) input()         {}

// Occupant is what subscribers see of a user.
type Occupant struct {
	User      string
	State     domain.State
	Version   domain.Version // of State
	Info      string
	EnteredAt int64         // Unix ms
	Reason    domain.Reason // why the user left
	Sight     uint64        // nonzero if visibility is restricted; changes whenever some watcher's view may
	Same      bool          // in an update: only Sight has changed
}

// Reply answers Enter, Leave and List.
type Reply struct {
	Code      domain.Code
	Message   string
	Version   uint64
	Mode      Mode
	Occupants []Occupant // by user; after Enter as in a Change with All; not after Leave
	More      bool       // after List: there is another page
	Count     int
	Partial   bool  // the room is settling; a change with All follows
	InfoAt    int64 // after Enter: when the info was set, Unix ms
	EnteredAt int64 // after Enter: when the user entered, Unix ms
}

// Change describes what happened since the previous change. Each list is sorted by user.
type Change struct {
	Version uint64
	Enter   []Occupant
	Update  []Occupant
	Leave   []Occupant
	Count   int
	Mode    Mode
	// Enter lists every occupant and replaces what was known. Merged lists only those with a Sight, Counted nobody.
	All bool
}

// Send is one message for each edge node in To, which is sorted. Either Change or Typing is set.
type Send struct {
	To     []domain.Edge
	Change *Change
	Typing *Typing
}

// Move reports that a user has become, or has stopped being, a visible occupant.
type Move struct {
	Occupant
	Entered bool
	Count   int // the visible occupants afterwards
}

// Output is the result of a step. The caller delivers Sends, then Reply.
type Output struct {
	Sends            []Send
	ConnectedChanged bool // a result of IsConnected, InBackground or InterruptedSince may have changed
	Unsaved          []Unsaved
	Moves            []Move // in order
	Reply            *Reply
}
