package chaos

import (
	"fmt"
	"io"
	"math/bits"
	"time"

	"github.com/anishathalye/porcupine"
)

// playerSet is a set of a venue's players, with one bit per player.
type playerSet uint64

func (c playerSet) size() int { return bits.OnesCount64(uint64(c)) }

// lobbyValue is the part of a lobby that must be linearizable: its members, and a text in its document.
type lobbyValue struct {
	members playerSet
	text    string
}

type seatOpKind string

const (
	opJoin      seatOpKind = "join"
	opFull      seatOpKind = "full"
	opElsewhere seatOpKind = "elsewhere" // a join that was rejected because the player has a seat in another lobby
	opQuit      seatOpKind = "quit"
	opWrite     seatOpKind = "write"
	opRead      seatOpKind = "read"
	opSnapshot  seatOpKind = "snapshot" // the state in the reply to a change
)

// seatOp is one operation of a player on a lobby, with its result.
type seatOp struct {
	lobby      string
	kind       seatOpKind
	who        playerSet
	lobbyValue           // the value that was read, or the text that was written
	rivals     playerSet // players with concurrent joins, whose seats may have been pending
	call, ret  time.Duration
}

// lobbyModel is the sequential specification of a lobby with the given capacity.
func lobbyModel(capacity int) porcupine.Model {
	return porcupine.Model{
		Init: func() any { return lobbyValue{} },
		Step: func(state, input, _ any) (bool, any) {
			r, op := state.(lobbyValue), input.(seatOp)
			in := r.members&op.who != 0
			switch op.kind {
			case opJoin:
				return !in && r.members.size() < capacity, lobbyValue{r.members | op.who, r.text}
			case opFull:
				return (r.members | op.rivals).size() >= capacity, r
			case opQuit:
				return in, lobbyValue{r.members &^ op.who, r.text}
			case opWrite:
				return in, lobbyValue{r.members, op.text}
			case opElsewhere:
				return true, r
			}
			return r == op.lobbyValue, r
		},
		DescribeOperation: func(input, _ any) string {
			op := input.(seatOp)
			return fmt.Sprintf("%d: %s %b %s", bits.TrailingZeros64(uint64(op.who)), op.kind, op.members, op.text)
		},
	}
}

// checkLinearSeats requires that the members and document of each lobby are linearizable. Reads and FULL rejections may
// lag by stale; see checkLinearizable. If show is not nil, it receives a diagram of each illegal history.
func checkLinearSeats(
	ops []seatOp, capacity int, stale time.Duration, show func(string, func(io.Writer) error),
) verdict {
	v := verdict{Checker: "lobbies linearizable", Of: "operations", Examined: len(ops)}
	lobbies, kinds := map[string][]seatOp{}, map[seatOpKind]int{}
	for _, op := range ops {
		lobbies[op.lobby] = append(lobbies[op.lobby], op)
		kinds[op.kind]++
	}
	model := lobbyModel(capacity)
	for id, ops := range lobbies {
		operations := make([]porcupine.Operation, len(ops))
		for i, op := range ops {
			if op.kind == opRead || op.kind == opFull {
				v.exemptLag(stale)
				op.call = max(0, op.call-stale)
			}
			if op.kind == opFull {
				op.rivals = findRivals(op, ops)
			}
			operations[i] = porcupine.Operation{Input: op, Call: int64(op.call), Return: int64(op.ret)}
		}
		result, info := porcupine.CheckOperationsVerbose(model, operations, porcupineTimeout)
		if result == porcupine.Illegal && show != nil {
			show(id, func(w io.Writer) error { return porcupine.Visualize(model, info, w) })
		}
		if result != porcupine.Ok {
			v.fail("linearizability check of %s: %s (%d operations)", id, result, len(ops))
		}
	}
	v.Note = fmt.Sprintf("%d joins, %d rejected as FULL, %d writes", kinds[opJoin], kinds[opFull], kinds[opWrite])
	return v.finish()
}

// singleAttempt is the duration above which a join that returned FULL may have held a pending seat, lost it and been
// retried.
const singleAttempt = 200 * time.Millisecond

// findRivals returns the other players who may have had a pending seat during op.
func findRivals(op seatOp, all []seatOp) (others playerSet) {
	for _, o := range all {
		pending := o.kind == opJoin || o.kind == opElsewhere || o.kind == opFull && o.ret-o.call > singleAttempt
		if pending && o.call <= op.ret && op.call <= o.ret {
			others |= o.who
		}
	}
	return others &^ op.who
}
