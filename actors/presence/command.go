package presence

import "muster/clients/wire"

// Command is a protocol command from a client, or from the backend on a user's behalf. The edge node has validated it
// and forwards it unchanged. The response is in Reply.Wire.
type Command struct {
	Session string // empty for the HTTP API
	Conn    Conn
	Wire    *wire.Command
}

func (Command) userInput() {}

// commands has a handler for each protocol command that arrives as a Command.
var commands = []command{}

type command func(u *User, now int64, in *Command, out *Output) (is bool)

// answer returns a command that calls rule with the message that of extracts, if that message is set.
func answer[M any](of func(*wire.Command) *M, rule func(*User, int64, *M, *Output) Reply) command {
	return func(u *User, now int64, in *Command, out *Output) bool {
		m := of(in.Wire)
		if m != nil {
			out.Reply = rule(u, now, m, out)
		}
		return m != nil
	}
}

func (u *User) applyCommand(now int64, in *Command, out *Output) Reply {
	own := *out // a copy, so that out does not escape to the heap in every other kind of step
	for _, answers := range commands {
		if answers(u, now, in, &own) {
			*out = own
			return out.Reply
		}
	}
	return badRequest("unknown command")
}

// storeRecord adds a record to the output, and applies it to the user as Restore would.
func (u *User) storeRecord(r Record, out *Output) {
	out.Records = append(out.Records, r)
	r.restore(u)
}

// loadRecord implements restore for records that the user keeps in memory unchanged. findRecord reads them.
func (u *User) loadRecord(r Record) {
	m := u.ensureOptional()
	m.records = Fold(m.records, r)
}

// findRecord returns the loaded record for the same row as none. If there is no such record, it returns none.
func findRecord[R Record](u *User, none R) R {
	if to := none.Row(); u.optional != nil {
		for _, r := range u.optional.records {
			if replaces(none, &to, r.Row()) {
				return r.(R)
			}
		}
	}
	return none
}
