package presence

import "time"

// Input is a message to a User. User.apply lists all types.
type Input interface{ userInput() }

// Attach binds a connection to a device's session, to start, resume or take over the session. It can be rejected with
// BadRequest, Busy, DeviceLimit, RevokedToken or StaleAttempt.
type Attach struct {
	Conn    Conn
	Session string // the session to resume, or the ID for a new one
	Resume  bool   // the client asked to resume Session
	Device  string
	Class   Class
	// Attempt orders the connections of a session: the highest wins, and ties go to the later arrival. If it is a time
	// in Unix ms, it also orders the sessions of a device.
	Attempt  uint64
	Away     bool
	Inactive bool          // the app is in the background
	ActiveAt time.Time     // the last user input; zero keeps the known time, as a reconnect is not input
	Idle     time.Duration // if ActiveAt is zero, the device is away this long after its last input
	Grace    time.Duration // the grace period that the client requests; negative for the default
	Guest    time.Duration // from the token: erase the user after this long without a session; 0 for never
	IssuedAt int64         // the token's iat in Unix seconds, or 0 if unknown
	JTI      string        // the token's ID
	Client   string        // free text for Explain
	Claims   []Claim       // the session's claims, if an edge node announces the session
	NoRoom   bool          // the store accepts no writes, so an unregistered device cannot read the outbox
	Outbox   *Position     // the device reads the outbox after this position; nil if it does not read it
	Ended    *Ending       // how the server has ended Session earlier, if the client must learn of that
}

// Detach reports that a connection has ended. It is ignored with NotAttached unless Conn is the session's current
// connection.
type Detach struct {
	Conn     Conn
	Session  string
	Attempt  uint64
	Cause    Cause
	Inactive bool
	Away     bool
	ActiveAt time.Time // zero keeps the known time
	SignOut  *SignOut  // set if the user has signed out; it applies even if the rest is ignored
}

// Active reports a session's flags and last user input. It is ignored unless Conn is the session's current connection.
type Active struct {
	Conn     Conn
	Session  string
	Away     bool
	ActiveAt time.Time
	Inactive *bool // nil keeps the known value
}

// Claim is a status from one source, such as a calendar or a call. See SetClaim.
type Claim struct {
	ID     string // at most 64 bytes; Manual for the status that the user set
	Source string // manual, call, calendar, game or api; determines the default priority
	State  State  // Offline if the claim does not set a state
	Details
	Priority int           // 0–100; negative for the source's default
	TTL      time.Duration // 10 s–30 d; 0 for no expiry
	Durable  bool          // belongs to the user, not to a session
	Session  string        // in Self.Claims: the owning session, or empty if the claim is durable
}

// SetClaim sets or replaces a claim. The claim with the highest priority is shown, and ties go to the newest. When it
// ends, the next one is shown.
//
// A claim belongs to the session that set it, unless it is durable, its TTL exceeds Config.DurableTTL, or Session is
// empty. Setting the manual claim to Online clears its state, and ends the claim if it has no details. SetClaim can be
// rejected with BadRequest, Limit or NotAttached.
type SetClaim struct {
	Session string // empty for the HTTP API
	Conn    Conn
	Claim   Claim
}

// EndClaim ends the claim with the given ID. It is rejected with NotFound if there is none.
type EndClaim struct {
	Session string
	Conn    Conn
	ID      string
}

// SetInvisible makes the user appear offline to everyone else, or visible again.
type SetInvisible struct {
	Session string
	Conn    Conn
	On      bool
}

// FieldRule defines who may see a field. Users lists the exceptions for ContactsExcept, or the allowed users for Only.
type FieldRule struct {
	Field Mask // exactly one bit
	Rule  Rule
	Users []string
}

// Grant temporarily lets one user see fields, regardless of the rules. A TTL of 0 ends the grant.
type Grant struct {
	To     string
	Fields Mask
	TTL    time.Duration // at most Config.MaxGrantTTL
}

// SetAudience replaces the rules of the given fields and adds grants. If it is rejected with BadRequest or Limit,
// nothing changes.
type SetAudience struct {
	Rules  []FieldRule
	Grants []Grant
}

// SetRelations blocks and unblocks users. If the blocks exceed the limit, the whole input is rejected with Limit. With
// Each, the blocks that fit are applied instead, and Reply.Refused lists the others.
type SetRelations struct {
	Block, Unblock []string
	Each           bool
}

// Kick immediately ends one session, the sessions of one device, or all sessions. It is rejected with NotFound if no
// session matches.
type Kick struct {
	Device  string
	Session string
	Reason  string // sent to the client; the default is "kicked"
	Close   uint32 // the close code; the default is CloseRevoked
}

// Leeway is the clock skew allowed when a token is checked. A token stays valid for this long after its exp.
const Leeway = 60 * time.Second

// Revoke rejects tokens from now on and ends their sessions and push tokens. A token without iat counts as issued
// before every cutoff.
type Revoke struct {
	Before int64  // revokes tokens issued before this Unix second, or all so far if it is in the future; 0 for none
	JTI    string // revokes one token
	Until  int64  // that token's exp, in Unix seconds
}

// EdgeLost reports that an edge process has died. All of its sessions are detached.
type EdgeLost struct{ Edge Edge }

// Storm reports that many connections have broken at once. Sessions in an ordinary grace period get the failure grace
// instead, counted from the loss of their connection.
type Storm struct{}

// AwaitClients extends to Until the grace periods of the sessions that Muster itself has interrupted, whose clients
// have no node to return to. A Shard passes it on to its users.
type AwaitClients struct {
	Until time.Time
	All   bool // extends the other grace periods too
}

// Presume reports that the user was online before this activation, and that no edge node has announced them yet. The
// user gets a presumed session that keeps them online until the given time, or goes offline now if that time has
// passed. Presume is ignored if the user has a live session.
type Presume struct{ Until time.Time }

// EdgeSessions lists all of the user's sessions on one edge node. It replaces the sessions known for that node.
type EdgeSessions struct {
	Edge     Edge
	Sessions []Attach
}

// Tick processes the deadlines that have passed. Other inputs do not, so an input that arrives after a deadline but
// before its Tick still sees the old state.
type Tick struct{}

func (Attach) userInput()       {}
func (Detach) userInput()       {}
func (Active) userInput()       {}
func (SetClaim) userInput()     {}
func (EndClaim) userInput()     {}
func (SetInvisible) userInput() {}
func (SetAudience) userInput()  {}
func (SetRelations) userInput() {}
func (Kick) userInput()         {}
func (Revoke) userInput()       {}
func (EdgeLost) userInput()     {}
func (Storm) userInput()        {}
func (AwaitClients) userInput() {}
func (Presume) userInput()      {}
func (EdgeSessions) userInput() {}
func (Tick) userInput()         {}
