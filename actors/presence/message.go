package presence

import "time"

// ShardInput is a message to a Shard. Shard.Step lists all types.
type ShardInput interface{ shardInput() }

// Deliver routes an input to a user's activation. Every input except Tick takes this path, so that the Shard can count
// the inputs and track which edge nodes may hold the user's sessions.
type Deliver struct {
	Key  Key
	Edge Edge // the sender; zero for the HTTP API
	In   Input
}

// StepReport reports that a user's activation has handled inputs. The host must send one after each input that the
// Shard routed, and after each Tick that published a change.
type StepReport struct {
	Key     Key
	Seen    uint32 // User.Seen after the step
	Publish *Shown // nil if nothing changed
}

// ActivationLost reports that an activation has stopped unexpectedly, as after a panic. The Shard asks the edge nodes
// to announce the user again. Until they do, a user who was online is presumed to be online.
type ActivationLost struct{ Key Key }

// StoredUser supplies the stored presence of a user without an activation, for the request that follows it. See
// Shard.Known.
type StoredUser struct {
	Key     Key
	Publish *Shown // the result of NewUser, Restore and a first Tick; nil if nothing is stored
}

// Passivate asks whether an idle activation that has handled Seen inputs may stop. The Shard lists it in Effects.Stop,
// unless more inputs are in flight to it.
type Passivate struct {
	Key  Key
	Seen uint32
}

// Interest adds and removes one watcher's watches on one edge node. The Shard replies with the Views of the added
// users.
type Interest struct {
	Call    uint64
	Edge    Edge
	App     string
	Watcher Watcher
	Add     []string
	Remove  []string
}

// Query reads presence once, without adding a watch. The Shard replies with Views. An empty watcher, as the HTTP API
// uses, gets unfiltered views.
type Query struct {
	Call    uint64
	Edge    Edge
	App     string
	Watcher Watcher
	Users   []string
}

// Typing is a typing indicator for one watcher. It is dropped unless the watcher has a watch with FieldTyping and the
// sender does not appear offline.
type Typing struct {
	App  string
	User string // the user who is typing
	To   string // the watcher
	Kind string
	Stop bool
}

// Announce is one chunk of an announcement, in which an edge node lists all of its sessions and then all of its watches
// for this shard. The chunks of an announcement share an ID. SessionsDone removes the node's sessions that were not
// listed, and Done removes its unlisted watches. A chunk is ignored if Term is not the shard's term.
type Announce struct {
	Edge         Edge
	ID           uint64
	Term         uint64
	Sessions     []UserAttach
	SessionsDone bool
	Watched      []Watched
	Seen         []Key // watched users whom the edge node last saw in a state other than offline
	Done         bool
	Only         Key // if set, this single message announces only that user
}

// Watched lists the watchers of one user on an edge node, and the mask that the node has for each of them.
type Watched struct {
	Key      Key
	Watchers []Watcher
	Masks    []Mask // 0 if the edge node has no mask yet
}

// UserAttach is an announced session.
type UserAttach struct {
	Key    Key
	Attach Attach
}

// EdgeUp reports that the link to an edge node is up. A newer incarnation implies that the previous one is dead. An
// older incarnation is ignored.
type EdgeUp struct{ Edge Edge }

// EdgeDown reports that the link to an edge node is lost. The Shard sends nothing to the node, but keeps its sessions
// and watches for Config.Unreachable.
type EdgeDown struct{ Edge Edge }

// EdgeDead reports that an edge process and all of its older incarnations are known to be gone.
type EdgeDead struct{ Edge Edge }

func (Deliver) shardInput()        {}
func (StepReport) shardInput()     {}
func (ActivationLost) shardInput() {}
func (Passivate) shardInput()      {}
func (StoredUser) shardInput()     {}
func (Interest) shardInput()       {}
func (Query) shardInput()          {}
func (Typing) shardInput()         {}
func (Announce) shardInput()       {}
func (EdgeUp) shardInput()         {}
func (EdgeDown) shardInput()       {}
func (EdgeDead) shardInput()       {}
func (AwaitClients) shardInput()   {}
func (Tick) shardInput()           {}

// Effects is the result of Shard.Step. The caller must process each list in order.
type Effects struct {
	Edges []ToEdge
	Users []ToUser
	Stop  []Key // activations that may stop now
}

// ToEdge is a message for an edge node. It must not be modified after Step has returned it, because it may share views
// with other messages.
type ToEdge struct {
	Edge    Edge
	Message Message
}

// ToUser is an input for a user's activation. If there is no activation, the host creates one with the current value of
// Shard.LastSeen.
type ToUser struct {
	Key Key
	In  Input
}

// Message is a message for an edge node: *Views, *Change, *Remask, *SelfView, *VisibilityChanged, *TypingOut or *AnnounceAgain.
type Message interface{ toEdge() }

// Views answers Interest and Query.
type Views struct {
	Call    uint64
	App     string
	Watcher string
	Rows    []UserView // in the order of the request
}

// UserView is what a watcher sees of one user.
type UserView struct {
	User    string
	Mask    Mask
	Version uint64
	Pending bool  // the presence is not known yet; a Change will follow
	View    *View // nil if the user is offline with nothing to show
}

// MaskedView is the view for watchers with the given mask. View is never nil.
type MaskedView struct {
	Mask Mask
	View *View
}

// Change reports a visible change of one user. It has one view for each distinct mask among the edge node's watches,
// except for masks whose view is unchanged.
type Change struct {
	App     string
	User    string
	Version uint64
	Views   []MaskedView // sorted by mask
	Again   bool         // a response to an announcement: it covers all masks, and Version may not be new
}

// Remask carries the new masks of some watches, and the views for those masks.
type Remask struct {
	App      string
	User     string
	Version  uint64
	Watchers []string
	Masks    []Mask // parallel to Watchers
	Views    []MaskedView
}

// SelfView carries the user's own view to the edge nodes with the user's sessions. Version is that of the public view,
// so it does not always increase.
type SelfView struct {
	App     string
	User    string
	Version uint64
	Self    *Self
}

// VisibilityChanged notifies a user's edge nodes that the user's visibility in rooms has changed. It is not passed on to the
// user's devices, because that could reveal that someone has blocked them.
type VisibilityChanged struct {
	App      string
	User     string
	Sight    uint64
	Standing *Standing // nil if it is empty
}

// TypingOut is a typing indicator for those sessions of the watcher To that watch User.
type TypingOut struct {
	App  string
	User string
	To   string
	Kind string
	Stop bool
}

// AnnounceAgain asks an edge node to announce one user again.
type AnnounceAgain struct{ Key Key }

func (*Views) toEdge()             {}
func (*Change) toEdge()            {}
func (*Remask) toEdge()            {}
func (*SelfView) toEdge()          {}
func (*TypingOut) toEdge()         {}
func (*VisibilityChanged) toEdge() {}
func (*AnnounceAgain) toEdge()     {}

// Open holds the initial state of a Shard.
type Open struct {
	At                time.Time
	Term              uint64
	Barrier           []Edge // the edge nodes that must announce before the shard reports anyone as offline
	BarrierIncomplete bool   // Barrier may be incomplete, so the shard waits for all of Config.Settle
	Online            []Key  // the users whose stored Marker is online
	Version           uint64 // the last version assigned, if the shard reopens in the same term
}
