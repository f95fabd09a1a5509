package presence

import "muster/clients/wire"

// Command is what a client, or the application for it, asks in the words of the protocol. Edges have checked it, and
// pass it on as it is. Answered by Reply.Wire.
type Command struct {
	Session string // empty: the HTTP API
	Conn    Conn
	Wire    *wire.Command
}

func (Command) userInput() {}

// commands has a line for each command that comes so.
var commands = []command{}

type command func(u *User, now int64, in *Command, out *Output) (is bool)

// answer is a command with its rule, which is given what the client said.
func answer[M any](of func(*wire.Command) *M, rule func(*User, int64, *M, *Output) Reply) command {
	return func(u *User, now int64, in *Command, out *Output) bool {
		m := of(in.Wire)
		if m != nil {
			out.Reply = rule(u, now, m, out)
		}
		return m != nil
	}
}

func (u *User) command(now int64, in *Command, out *Output) Reply {
	own := *out // what a function value is given lives on the heap, which the output of all other steps must not
	for _, answers := range commands {
		if answers(u, now, in, &own) {
			*out = own
			return out.Reply
		}
	}
	return bad("unknown command")
}

// keep stores a record that a rule has made, and takes it over as a restart does.
func (u *User) keep(r Record, out *Output) {
	out.Records = append(out.Records, r)
	r.restore(u)
}

// hold is the restore of a record that the user has as it is. See holds.
func (u *User) hold(r Record) {
	m := u.needOptional()
	m.kept = Fold(m.kept, r)
}

// holds is the record of the same row as none, or none.
func holds[R Record](u *User, none R) R {
	if to := none.Row(); u.optional != nil {
		for _, r := range u.optional.kept {
			if replaces(none, &to, r.Row()) {
				return r.(R)
			}
		}
	}
	return none
}
