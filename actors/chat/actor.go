package chat

import (
	"fmt"
	"slices"
	"time"

	"muster/actors/core"
	"muster/actors/lobby"
	"muster/clients/wire"
)

// Actor is the core of an actor that is shown its rows: a room that lasts, or a list of conversations. It is not safe
// for concurrent use.
type Actor interface {
	// Step does what is asked at time now. It never blocks, and equal inputs give equal outputs.
	Step(now time.Time, in *Input, rows core.Rows) Output
	// Deadline is when the actor may go, or else wants Input.Due.
	Deadline() (time.Time, bool)
	// Idle reports that nothing would be lost with it.
	Idle(now time.Time) bool
}

// Input is a command, which edges have checked, or what another actor tells.
type Input struct {
	User    string // who asks; "": the application
	Backend bool   // the application asks, for a user or for itself: it may do everything
	Wire    *wire.Command
	ID      ID     // its client_id, if it has one
	Digest  uint64 // and what must not differ under it

	Unwilling []string           // whom the command must not make members, as their shards have said
	Friends   []string           // who has approved User as a contact
	Viewers   *Viewers           // of User's receipts; nil: not known
	Pages     int                // of several rooms, which share the bytes of one
	Defaults  *wire.RoomSettings // of the room's kind
	Waited    bool               // it is given again: see Output.Wait
	Push      bool               // is switched on
	World     lobby.World        // of a room that is a lobby, or becomes one
	Reach     *Reach             // of a pusher's user
	Random    uint64             // nobody can guess it

	Party      []Companion // of the party that the command names
	Attributes string      // of User, as its token says them

	From    string // who tells
	Told    *Told
	Refused *Tell // what another actor has not taken
	Due     bool  // the time that an earlier output has named has come
	Blocks  bool  // with Told.Other: the list's user has blocked that one
}

// Personal is for the sessions of some members.
type Personal struct {
	Users []string
	Push  *wire.Push
}

// Tell is for an actor of another shard. It is kept until that has taken it, once.
type Tell struct {
	To   core.Actor
	What *Told
}

// Output is what the caller must do: make Puts durable, all or none, with Tells, then tell those who are there of Said,
// and the user alone of Alone and Joined, then answer. Puts are to be encoded before the next step.
// Replies and pushes are sent by pointer, so they must not share anything that a later step modifies. For the same
// reason a step must not modify Input.Wire.
type Output struct {
	Puts    []core.Put
	Tells   []Tell
	Said    []*wire.RoomMessage
	Alone   *wire.Push        // for the sessions of Input.User, or of the list's
	After   []Personal        // follows Said
	Cast    *wire.Push        // for those who are there, if they keep up
	Joined  string            // a room that the list's user belongs to now
	Pushes  []*wire.PushEvent // are made durable with Puts
	Listing *Listing          // is made durable with Puts, and then announced
	Reply   Reply
	Due     int64 // Unix ms: give the actor Input.Due then; 0: it needs none, or has one
	NotDue  int64 // an earlier Due that does not count any more

	Unfinished bool // a trim or an erasure has more to remove: repeat the input as soon as there is time

	Letters []Letter     // are made durable with Puts
	Index   []Naming     // so is this
	Events  []LobbyEvent // so are these, if the application wants those of the room
	Counts  []Count
	Tickets []*wire.Ticket // that have changed, for events and counters

	Awake  *bool           // a lobby has to be in memory from now on, on whichever node, or no longer
	Launch *wire.RoomState // a lobby asks for a game server

	Withheld bool     // not all may see Said: they have to read the log instead
	Narrowed bool     // anybody who is there may not be admitted any more, …
	Lowered  []string // … or just these

	Wait  bool // nothing more was done: give the input again when the actor has been told something
	Again bool // of what was told a part is done: it has to be told again
}

// Tell adds one for an actor of the same application.
func (o *Output) Tell(kind, id string, what *Told) {
	o.Tells = append(o.Tells, Tell{core.Actor{Kind: kind, Key: core.Key{User: id}}, what})
}

// Awaits reports that the answer waits until other actors have taken what they are told. Pushers have no say in it.
func (o *Output) Awaits() bool {
	return slices.ContainsFunc(o.Tells, func(t Tell) bool { return t.To.Kind != PusherKind })
}

// Reply answers a command.
type Reply struct {
	Code    core.Code
	Message string
	WaitMs  int64  // with a refusal: the same may succeed then
	Data    string // with a refusal: JSON for the client
	ToAll   bool   // with Full: whoever asks the same gets the same, but for Room.Inside
	Wire    *wire.Reply
	Refused []string // users who have met the limit that Message names; for all others it is done
}

func refuse(code core.Code, format string, args ...any) Reply {
	return Reply{Code: code, Message: fmt.Sprintf(format, args...)}
}

// idle says when an actor may go: reading it back is a few rows.
type idle struct{ last time.Time }

const stay = 10 * time.Second

// use notes an input. The actor's own timers do not keep it.
func (i *idle) use(now time.Time, in *Input) {
	if !in.Due || i.last.IsZero() {
		i.last = now
	}
}

// Deadline implements Actor.
func (i *idle) Deadline() (time.Time, bool) { return i.last.Add(stay), true }

// Idle implements Actor.
func (i *idle) Idle(now time.Time) bool { return now.Sub(i.last) >= stay }

// Stay is idle for the actors of other packages.
type Stay struct{ idle }

// Use notes an input.
func (s *Stay) Use(now time.Time, in *Input) { s.use(now, in) }
