package notify

import (
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/core"
	"muster/actors/kernel"
)

// TokenKind is the name of Tokens.
const TokenKind = "token"

// Tokens is the kind of the actor that knows who owns a push token. Its ID is a hash of the token, so all registrations
// of one token are serialized there.
var Tokens = &kernel.Kind{
	Name: TokenKind, Messages: []proto.Message{&Message{}},
	Restore: func(string, core.Rows, uint64) kernel.Actor { return &token{} },
}

type token struct{ kernel.IdleTimer }

// Step implements kernel.Actor. A new registration is acknowledged only after the previous owner has released the
// token, not as soon as they have been asked to.
func (t *token) Step(now time.Time, in *kernel.Input, rows core.Rows) (out kernel.Output) {
	t.Touch(now, in)
	m, _ := in.Message.(*Message)
	holder, since := core.Read[Holder](rows, kernel.HeadRow()), m.GetHolds()
	revoke := func(user string, since int64) {
		out.Writes = []core.Put{{Row: kernel.HeadRow(), Value: holder}} // messages are stored only with a write
		out.Send("", user, &Message{What: &Message_Holds{Holds: since}})
	}
	switch {
	case m == nil:
	case since == 0:
		if holder.User == in.From {
			out.Writes = []core.Put{{Row: kernel.HeadRow()}}
		}
	case holder.User == "" || holder.User == in.From:
		out.Writes = []core.Put{{Row: kernel.HeadRow(), Value: &Holder{User: in.From, Since: since}}}
	// A delayed registration loses to a newer one, unless the newer one has a time in the future, which must be wrong.
	case since < holder.Since && holder.Since <= now.UnixMilli():
		revoke(in.From, since)
	default:
		revoke(holder.User, holder.Since)
		out.Wait, out.Redeliver = true, true
	}
	return out
}
