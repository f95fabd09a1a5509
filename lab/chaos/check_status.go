package chaos

import (
	"fmt"
	"io"
	"math"
	"time"

	"github.com/anishathalye/porcupine"
)

// porcupinePatience is how long one user's history may be searched.
var porcupinePatience = 20 * time.Second

// register is a status text: a read gives what was written last.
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
		case op.fresh:
			return "linearizable read " + op.value
		}
		return "read " + op.value
	},
}

// silence is how long before the end the last answer of each kind may have been.
const silence = 5 * time.Second

// answered: writes, reads and linearizable reads were answered to the end.
func (v *verdict) answered(ops []statusOp) {
	end, last := time.Duration(0), map[string]time.Duration{"write": 0, "read": 0, "linearizable read": 0}
	for _, op := range ops {
		what := "read"
		switch {
		case op.write:
			what = "write"
		case op.fresh:
			what = "linearizable read"
		}
		end = max(end, op.call)
		if !op.unknown {
			last[what] = max(last[what], op.back)
		}
	}
	for what, at := range last {
		if end-at > silence {
			v.fail("no %s was answered after %v", what, at)
		}
	}
}

// linearizable: each user's status is one register. stale is by how much a read that did not ask to be linearizable may be
// behind: the cluster reads from the memory of a shard's leader, which may not have noticed yet that it
// is cut off. A write without an answer may take effect at any later time, or never. show, if not nil, gets
// a picture of each bad history.
func linearizable(ops []statusOp, stale time.Duration, show func(user string, picture func(io.Writer) error)) verdict {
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
		o := porcupine.Operation{Input: op, Call: int64(op.call), Return: int64(op.back)}
		switch {
		case op.unknown && !read[op.user+" "+op.value]:
			continue // never seen: it changes nothing whether it happened
		case op.unknown:
			o.Return = math.MaxInt64
		case op.fresh:
			fresh++
		case !op.write:
			o.Call = max(0, o.Call-int64(stale))
		}
		users[op.user] = append(users[op.user], o)
	}
	v.answered(ops)
	v.Note = fmt.Sprintf("%d of them linearizable reads", fresh)
	undecided := 0
	for user, history := range users {
		result, info := porcupine.CheckOperationsVerbose(register, history, porcupinePatience)
		switch result {
		case porcupine.Illegal:
			if show != nil {
				show(user, func(w io.Writer) error { return porcupine.Visualize(register, info, w) })
			}
			v.fail("the status of %s is not linearizable (%d operations, default reads up to %v behind)", user, len(history), stale)
		case porcupine.Unknown:
			undecided++
		}
	}
	if undecided > 0 {
		v.Note += fmt.Sprintf("; %d of %d users undecided in %v each: too many concurrent operations", undecided, len(users), porcupinePatience)
		if undecided == len(users) {
			v.fail("no user's history could be decided in %v each", porcupinePatience)
		}
	}
	return v.done()
}
