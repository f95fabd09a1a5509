// Package admission decides when an edge node starts the work that clients ask for. Each hub has one [Gate], and
// nothing else on the edge node delays or rejects work because of load.
//
//   - A command starts at once. In overload, it is rejected if it has waited too long for the hub. Users who have sent
//     little may wait longer, so the gate rejects the commands of heavy users first.
//   - A connect costs far more than it takes to start one, and rejecting it wastes a handshake. It waits until fewer
//     than a fixed number are in progress, and is rejected if that takes too long.
//   - Large work alternates with pauses, in which other users are served.
//
// Work is measured in estimated microseconds; see link.WorkPerCommand.
//
// Reading order:
//
//	gate.go        the gate, and commands
//	connects.go    connects
//	large.go       large commands, and requests in several parts
package admission
