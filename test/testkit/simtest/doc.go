// Package simtest runs seeded simulators, and shows with injected bugs that their checkers can fail. It imports nothing
// of Muster, so that the tests of any package can use it.
//
//	run.go, seeds.go  the seed loop, replays, digests and the determinism check; which seeds run
//	violation.go      ending a run at its first failure
//	bugs.go, table.go finding injected bugs; their table in each package's testdata
package simtest
