// Package launch starts the child processes of the benchmarks, the chaos tests, the cluster demo and the system tests.
//
// [Command] builds a command, and [Start] runs it as a [Process], which collects the output and notices the exit.
// [ReservePort] finds a port for a server that cannot choose its own.
//
// On Linux, the kernel kills a child when its parent ends, even by kill -9. Other systems have no such mechanism, so
// the cluster demo also runs a janitor process.
package launch
