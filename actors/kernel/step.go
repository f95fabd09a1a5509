package kernel

import (
	"fmt"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/domain"
	"muster/clients/wire"
)

// Step is an actor while it handles one input. It must not be copied after Begin.
type Step struct {
	Now  int64 // Unix ms
	In   *Input
	Rows *Tx
	Out  Output
	tx   Tx // what Rows points to
}

// Begin starts a step whose Rows write to its Out, and returns s.
func (s *Step) Begin(now time.Time, in *Input, rows domain.Rows) *Step {
	s.Now, s.In, s.Rows = now.UnixMilli(), in, s.tx.Begin(rows, &s.Out)
	return s
}

// Caller identifies the sender of a command.
type Caller struct {
	User    string // empty if the backend acts for itself
	Backend bool   // the backend sent the command, for itself or for User, so every permission is granted
	Staff   Staff  // what User may do in a room without being a member
}

// Staff is a level of access to a room that a user's roles grant. Each includes those before it.
type Staff uint8

// The values are those of link.Staff.
const (
	NoStaff Staff = iota
	StaffLists
	StaffReads
	StaffWrites
	StaffModerates
)

// Input is the cause of one step. Exactly one of Command, Message, Rejected and Timer is set.
type Input struct {
	Caller
	Command  *wire.Command // already validated by an edge node
	ClientID ClientID      // the command's client_id; zero if it has none
	Digest   uint64        // a hash of the parts of the command that a retry must not change
	Veto     Reply         // unless it is OK: the answer to the command, except if ClientID was already applied

	IdempotentID ClientID // the client_id of a command that is not deduplicated; its ClientID is zero

	From    string        // the ID of the actor that sent Message
	Message proto.Message // of a type in Kind.Messages

	Rejected *Message // an earlier message of this actor, which its recipient rejected
	Timer    bool     // the time in Output.Timer or Actor.Deadline has come

	Migration any // with Timer: a Migration.Convert, which the actor calls instead of doing what is due

	Resumed   bool // the input is repeated after Output.Wait
	Postponed bool // set by the actor: the command waits before any of it has been applied
	Created   bool // set by the actor: the command has created the seat or ticket that it waits for
	Env       any  // what the shard knows that only this kind of actor needs; see EnvOf
}

// EnvOf returns Input.Env as a *T, or a zero T if the input has none.
func EnvOf[T any](in *Input) *T { return pointerTo[T](in.Env) }

// EffectsOf returns Output.Effects as a *T, or a zero T if the output has none.
func EffectsOf[T any](out *Output) *T { return pointerTo[T](out.Effects) }

func pointerTo[T any](v any) *T {
	if v == nil {
		return new(T)
	}
	return v.(*T)
}

// Output is the result of one step. The shard commits Writes, Messages, Events and Timer atomically, then sends
// Publishes, then sends Reply. It stores Messages and Events only together with a write. The values in Writes may alias
// the actor's state, so the shard must encode them before the next step.
//
// Reply and Publishes are sent by pointer, so they must not share anything that a later step modifies. For the same
// reason, a step must not modify Input.Command.
type Output struct {
	Writes    []domain.Put
	Messages  []Message
	Events    []Event
	Timer     Timer
	Publishes []Publish // in order
	Reply     Reply

	Urgency Urgency // how long the commit may wait for other writes

	Wait       bool // do not reply yet: repeat the input after the actor's next message or timer
	Redeliver  bool // Input.Message is only partly handled: do not acknowledge it
	Unfinished bool // a deletion in batches has more to do: repeat the input as soon as the shard has capacity

	LaterMessages int // how many messages later steps will send because of this one; they are charged to its caller
	Work          int // microseconds of work beyond reading rows, now or later, that are charged to its caller

	Effects any // what the shard must do for only this kind of actor; see EffectsOf
}

// Urgency is how soon a step must be committed. Steps that can wait share a proposal and a sync with other work, and
// are just as durable: their output still waits for the commit.
type Urgency uint8

const (
	// Immediate is for everything that a user is waiting to see, such as a message, a move or a status.
	Immediate Urgency = iota
	// Soon allows a delay until the next multiple of SoonEvery.
	Soon
	// Lazy allows a delay until the shard's next flush. It counts as Soon if the step has a reply, a push, or an
	// event that is not lazy.
	Lazy
)

// SoonEvery is the interval of the times at which steps of urgency Soon are committed, in ms. These times are the same
// in all shards, so that the steps share a sync and the packets between nodes.
const SoonEvery = 100

// AlignSoon rounds a time in Unix ms up to a multiple of SoonEvery. A timer whose step would wait for that anyway can
// fire then, together with others, instead of waking the node by itself.
func AlignSoon(at int64) int64 { return (at + SoonEvery - 1) / SoonEvery * SoonEvery }

// Message goes to another actor of the same application, usually in another shard. It is delivered exactly once, and
// in order with other messages between the same two actors.
type Message struct {
	To         domain.Actor // without the application, which the shard adds
	Body       proto.Message
	Background bool // the reply does not wait for its delivery
	Unhurried  bool // the recipient's Output.Urgency applies, unless a reply or a later message waits for this one
}

// Send adds a message for the actor of a kind with an ID. An empty kind addresses a user.
func (o *Output) Send(kind, id string, body proto.Message) {
	o.Messages = append(o.Messages, Message{To: domain.Actor{Kind: kind, Key: domain.Key{ID: id}}, Body: body})
}

// Awaits reports whether the reply must wait until other actors have accepted their messages.
func (o *Output) Awaits() bool {
	return slices.ContainsFunc(o.Messages, func(m Message) bool { return !m.Background })
}

// Event is an event for the backend.
type Event struct {
	Type, User string
	Data       any  // encoded with encoding/json
	Essential  bool // it is stored whenever the node records events, even if the actor's other events are not
	Lazy       bool // it can wait for the shard's next flush
}

// Timer changes the actor's stored timer. Times are in Unix ms.
//
// The timer fires on whichever node leads the shard, whether or not the actor is in memory, and normally within two
// seconds of its time. Use Actor.Deadline as well for work that must be punctual. Input.Timer can also arrive early or
// twice, so the actor must find out from its rows what is due.
type Timer struct {
	At     int64 // when to send Input.Timer; 0 sets no new timer
	Cancel int64 // an earlier At that no longer applies; 0 cancels none
}

// SetTimer moves the stored timer to a time, or cancels it if at is 0. A time that has passed means as soon as
// possible. stored is the field in which the actor keeps the timer's time. SetTimer updates it, and reports whether the
// actor must write its row. Call it at most once in a step, and in every step that handles Input.Timer.
func (o *Output) SetTimer(now int64, stored *int64, at int64) (changed bool) {
	if at != 0 {
		at = max(at, now+1)
	}
	if at == *stored {
		return false
	}
	o.Timer, *stored = Timer{At: at, Cancel: *stored}, at
	return true
}

// Publish is a push to connected clients. It is not stored.
type Publish struct {
	Users         []string // the recipients; nil for all subscribers of the actor
	Push          *wire.Push
	FetchRequired bool // instead of Push: not all subscribers may see the change, so each must fetch it
}

// Reply answers a command or a message. The zero value is a success without a body.
type Reply struct {
	Code    domain.Code
	Message string
	Reason  string // with a rejection: as in wire.Error
	Until   uint64 // likewise
	WaitMs  int64  // with a rejection: how long to wait before a retry can succeed
	Data    string // with a rejection: JSON for the client
	Body    *wire.Reply
	Refused []string // users for whom the command hit the limit in Message; it succeeded for all others
	Banned  []string // users whom the command has skipped because of their ban; it succeeded for all others
	Recurs  bool     // with a rejection: every copy of the command would be rejected too, so it need not be recorded
}

// Reject returns a reply with an error code and a formatted message.
func Reject(code domain.Code, format string, args ...any) Reply {
	return Reply{Code: code, Message: fmt.Sprintf(format, args...)}
}

// Deny returns a reply with the code Denied, one of wire.Reasons and a formatted message.
func Deny(reason, format string, args ...any) Reply {
	return Reject(domain.Denied, format, args...).Because(reason)
}

// Because returns the rejection with one of wire.Reasons.
func (r Reply) Because(reason string) Reply {
	r.Reason = reason
	return r
}

// EndingAt returns the rejection with the end of the caller's own mute or ban, in Unix ms or wire.NoEnd.
func (r Reply) EndingAt(end int64) Reply {
	r.Until = wire.Until(end)
	return r
}

// OK reports whether the reply is a success.
func (r Reply) OK() bool { return r.Code == domain.OK }
