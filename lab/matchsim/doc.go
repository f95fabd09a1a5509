// Package matchsim runs a simulated population of players through a matchmaking queue, in virtual time. It is the
// benchmark `muster bench match`.
//
// The queue is the real state machine of package match. The simulation stands in for the players' seats actors and for
// the lobbies, which answer at once, and it stores no rows. All results except CPU time depend only on the seed.
//
//	population.go  who queues, and for how long
//	driver.go      the queue and its surroundings
//	simulate.go    the runs and their results
package matchsim
