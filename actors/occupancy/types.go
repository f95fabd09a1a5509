package occupancy

import (
	"time"

	"muster/actors/core"
)

// Config bounds a room. The zero value of a field means its default.
type Config struct {
	Occupants int // visible occupants; default 200
	Places    int // sessions, occupying or subscribed; default 4,000
	Info      int // bytes of an occupant's info; default 1,024

	Grows bool // beyond Occupants and Places it changes its mode, and refuses nobody
	Names int  // visible occupants up to which the mode is Merged; default 5,000
	Page  int  // occupants in a page, and in a merged change; default 500

	Counts  bool // who is Present
	Channel bool // it is one of Pusher's protocol: see channel.go

	Coalesce time.Duration // least time between two changes; default 100 ms

	// Grace after a lost conn, by cause: Gone 5 s; Silence and NodeLost 15 s; Drain 60 s.
	// Causes that are not listed here end a place at once.
	GraceGone, GraceSilence, GraceDrain time.Duration
}

func (c Config) withDefaults() Config {
	set(&c.Occupants, 200)
	set(&c.Places, 4000)
	set(&c.Info, 1024)
	set(&c.Names, 5000)
	set(&c.Page, 500)
	set(&c.Coalesce, 100*time.Millisecond)
	set(&c.GraceGone, 5*time.Second)
	set(&c.GraceSilence, 15*time.Second)
	set(&c.GraceDrain, 60*time.Second)
	return c
}

func set[T int | time.Duration](v *T, def T) {
	if *v == 0 {
		*v = def
	}
}

// Input is what may happen to a room.
type Input interface{ input() }

// Enter takes a place, or changes what the session's place is. The newest attempt of
// a session wins, equal ones by arrival.
type Enter struct {
	User, Session string
	Conn          core.Conn
	Attempt       uint64
	Occupy        bool
	Subscribe     bool
	Info          string     // the user shows the newest of its places that have one
	InfoAt        int64      // Unix ms, as Reply said, of a place that the room had before it moved; 0: now
	EnteredAt     int64      // likewise, of the user
	State         core.State // the public state of the user …
	Version       core.Version
	Hidden        bool
	Sight         uint64
}

// Leave ends a place, at once or after its grace. It is ignored unless
// Conn is the place's present one; or, without the ID of a Conn, if it is a goodbye of a
// session that has lost the conn by which it entered.
type Leave struct {
	User, Session string
	Conn          core.Conn
	Attempt       uint64
	Cause         core.Cause
	Grace         *time.Duration // of the session; nil: as of any with this cause
}

// List asks who is here, by user: all, or beyond the mode Full a page.
type List struct {
	After string
	Limit int // 0: as many as a page may have
}

// Update tells the public state of an occupant. Older versions are ignored.
type Update struct {
	User    string
	State   core.State
	Version core.Version
	Hidden  bool
	Sight   uint64
}

// Typing goes from an occupant to the subscribers.
type Typing struct {
	User string
	Conn core.Conn
	Kind string
	Stop bool
}

// Announce is the complete set of the places that an edge holds in this room. A live
// place of that edge which is not in it has lost its conn. The edge is answered with
// everything there is to know.
type Announce struct {
	Edge   core.Edge
	Places []Enter
}

// EdgeLost says that an edge process is gone.
type EdgeLost struct{ Edge core.Edge }

// ExtendGrace lengthens every running grace to Until (storm guard).
type ExtendGrace struct{ Until time.Time }

// Handover is an occupant's place in grace that the room had on another node, which gave the shard away in good order.
// What is known here already counts more.
type Handover struct {
	Enter  Enter       // as an edge would announce it
	Reason core.Reason // why it leaves when its grace is over
	Until  time.Time   // when its grace is over
}

// Evict ends all places by which a user occupies, at once. Their edges are not told.
type Evict struct{ User string }

// Settled ends settling: every edge has announced.
type Settled struct{}

// Tick ends the graces that are over; nothing else does.
type Tick struct{}

func (Enter) input()       {}
func (Leave) input()       {}
func (List) input()        {}
func (Update) input()      {}
func (Typing) input()      {}
func (Announce) input()    {}
func (EdgeLost) input()    {}
func (ExtendGrace) input() {}
func (Handover) input()    {}
func (Evict) input()       {}
func (Settled) input()     {}
func (Tick) input()        {}

// Occupant is what a room shows of a user.
type Occupant struct {
	User      string
	State     core.State
	Version   core.Version // of State
	Info      string
	EnteredAt int64       // Unix ms
	Reason    core.Reason // when it left
	Sight     uint64      // not 0: not all see the user alike, and some may see another state since it was another number
	Same      bool        // of an update: nothing but Sight has changed
}

// Code says how a command ended.
type Code uint8

const (
	OK Code = iota
	BadRequest
	Limit // a bound was reached; the message names it
)

// Reply answers Enter, Leave and List.
type Reply struct {
	Code      Code
	Message   string
	Version   uint64
	Mode      Mode
	Occupants []Occupant // by user; after Enter as in a Change with All; not after Leave
	More      bool       // after List: there is another page
	Count     int
	Partial   bool  // not all who are here may be known yet; a change with All follows
	InfoAt    int64 // after Enter: since when the place says its info, Unix ms
	EnteredAt int64 // likewise, since when the user occupies
}

// Change is what happened since the last one, each list by user.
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

// Send is one message for each edge in To, which are in order. One of Change and
// Typing is set.
type Send struct {
	To     []core.Edge
	Change *Change
	Typing *Typing
}

// Output is what the caller must do after a step: the sends, then the reply.
type Output struct {
	Sends   []Send
	Stirred bool // Present may say something else
	Reply   *Reply
}
