// Package chaos breaks a cluster of real server processes on purpose, and judges what its
// clients saw meanwhile.
//
// A campaign starts `muster serve` processes (this binary), each in a network namespace of its own behind a
// router when it runs as root, else on loopback ports; runs a workload through the Go client
// and the HTTP API; injects faults by a plan that its seed decides; heals; and
// hands what was recorded to checkers. They are pure functions over a history: what was
// sent, acknowledged and delivered, what the servers wrote to their audit files, what
// watchers saw against what the campaign itself knows about its sockets. Each of them
// has tests that show it red on a bad history, and each is red on a history in which there
// was nothing to see.
//
// To read it:
//
//	run.go, options.go, campaign.go                     a call, its scenarios, and one of them from start to end
//	plan.go, inject.go                                  which faults come when; each of them done and healed
//	network.go, topology.go, process.go, slow.go        namespaces, ports, servers, bad lines
//	birth.go, announce.go, absent.go, copies.go         births, many messages, who stays away, copied disks
//	disks.go, strangers.go, unread.go                   slow disks, silent connections, a log that nobody reads
//	overload.go, flood.go                               an overload, and the clients that cause it
//	replace.go, failures.go                             all disks replaced in turn; servers that crash or do not start
//	load.go, people.go, rooms.go, outbox.go, status.go  what uses the cluster
//	talk.go, push.go                                    people in rooms that last; those who are sent pushes
//	lobby.go, player.go, tickets.go                     lobbies, those who play in them, and matchmaking
//	writers.go, balancer.go, observe.go                 the process that sends; clients' way in; bare sockets
//	history.go, judgement.go                            what is recorded, and handed to the files check_*
//	promise.go, exact.go, waits.go, measure.go          times, and what servers use
//	report.go, page.go                                  what is written in the end
//
// Times in a history are durations since the campaign's start, on the clock of this
// process. The plan is replayable by its seed; the interleaving of processes is not.
package chaos
