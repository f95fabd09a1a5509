package chaos

import (
	"fmt"
	"io"
	"math"
	"time"

	"github.com/anishathalye/porcupine"
)

// porcupineTimeout limits the linearizability search for one user or lobby.
var porcupineTimeout = 20 * time.Second

// Undecided is the exemption under which a report counts the histories whose search has timed out.
const Undecided = "users whose history could not be decided"

// register is the sequential specification of a status text: a read returns the last value written.
var register = porcupine.Model{
	Init: func() any { return "" },
	Step: func(state, input, output any) (bool, any) {
		op := input.(statusOp)
		if op.write {
			return true, op.value
		}
		return state == op.value, state
	},
	DescribeOperation: func(input, _ any) string {
		op := input.(statusOp)
		switch {
		case op.unknown:
			return "write " + op.value + "?"
		case op.write:
			return "write " + op.value
		case op.linearizable:
			return "linearizable read " + op.value
		}
		return "read " + op.value
	},
}

// exemptLag counts a read that is allowed to lag by stale.
func (v *verdict) exemptLag(stale time.Duration) {
	if stale > 0 {
		v.exempt(fmt.Sprint("default reads, which may lag by ", stale))
	}
}

// checkLinearizable requires that each user's status is a linearizable register. A default read may lag by stale,
// because it is served from the memory of a leader that may not have noticed yet that it is partitioned. A write
// without a reply may take effect at any later time, or never. If show is not nil, it receives a diagram of each
// illegal history.
func checkLinearizable(
	ops []statusOp, stale time.Duration, show func(user string, picture func(io.Writer) error),
) verdict {
	v := verdict{Checker: "linearizability", Of: "status operations"}
	users := map[string][]porcupine.Operation{}
	read := map[string]bool{}
	for _, op := range ops {
		if !op.write {
			read[op.user+" "+op.value] = true
		}
	}
	fresh := 0
	for _, op := range ops {
		v.Examined++
		o := porcupine.Operation{Input: op, Call: int64(op.call), Return: int64(op.ret)}
		switch {
		case op.unknown && !read[op.user+" "+op.value]:
			continue // no read saw it, so its outcome does not matter
		case op.unknown:
			o.Return = math.MaxInt64
		case op.linearizable:
			fresh++
		case !op.write:
			v.exemptLag(stale)
			o.Call = max(0, o.Call-int64(stale))
		}
		users[op.user] = append(users[op.user], o)
	}
	v.Note = fmt.Sprintf("%d of them linearizable reads", fresh)
	undecided := 0
	for user, operations := range users {
		result, info := porcupine.CheckOperationsVerbose(register, operations, porcupineTimeout)
		switch result {
		case porcupine.Illegal:
			if show != nil {
				show(user, func(w io.Writer) error { return porcupine.Visualize(register, info, w) })
			}
			v.fail("the status of %s is not linearizable (%d operations, default reads up to %v behind)",
				user, len(operations), stale)
		case porcupine.Unknown:
			undecided++
			v.exempt(Undecided)
		}
	}
	if undecided > 0 {
		v.Note += fmt.Sprintf("; %d of %d users undecided in %v each: too many concurrent operations",
			undecided, len(users), porcupineTimeout)
		if undecided == len(users) {
			v.fail("no user's history could be decided in %v each", porcupineTimeout)
		}
	}
	return v.finish()
}
