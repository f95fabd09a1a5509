// Package chaos injects faults into a cluster of real server processes and checks what its clients observed, in the
// style of Jepsen.
//
// A campaign is one run of a scenario. It starts `muster serve` processes: as root, each in its own network namespace
// behind a router, and otherwise on loopback ports. A campaign has four parts:
//
//   - The workload uses the cluster through the Go client and the HTTP API. It connects to the frontends, which are the
//     nodes that accept clients. Its probes are small writes that measure when each shard is available.
//   - The nemesis injects one fault at a time and heals it, following a plan that depends only on the seed.
//   - The history records what was sent, acknowledged and delivered, who was connected, and what watchers saw.
//   - The checkers examine the history and the servers' audit files, and each returns a verdict. The chat and lobby
//     checkers also examine events as they arrive. Every checker has tests in which it rejects a bad history.
//
// A checker fails if it had nothing to examine, unless it needs a fault that did not occur. It counts each case
// that it exempts from its rule, and the report prints the counts.
//
// Times in a history are durations since the campaign's start, on the clock of this process. An operation lasts from
// call to ret. The seed reproduces the plan, but not the interleaving of the processes.
//
// Workload functions often take two contexts. When work ends, they start no new operations. When ctx ends, they close
// their clients.
//
// # Drills
//
// A drill is a campaign with one lasting fault, default settings and a workload of its own. Its users, the residents,
// stay for the whole drill and are mostly idle, so any report that one has left is wrong, unless the drill made them
// leave. Some only listen to a speaker. Visitors keep arriving, and compare a fresh snapshot of a room with its
// residents. The checkers of stored data are the same as in other campaigns, and so are the workloads of persistent
// rooms and statuses.
//
// # Files
//
// Setup:
//
//	run.go, options.go, campaign.go       Run, the scenarios, and one campaign from start to end
//	settle.go, jobs.go                    waiting for the final state; running several scenarios at once
//	unsupported.go                        what stands in for Run on other systems than Linux
//	topology.go, process.go, failures.go  nodes, their processes, and unexpected exits
//	network.go, slow_network.go           namespaces, partitions, tmpfs disks and degraded links
//
// Nemesis:
//
//	plan.go, nemesis.go                         choosing faults; injecting and healing them
//	fault_phase.go, growth.go                   running the plan; adding and removing core nodes
//	formation.go, kill_edge.go                  faults during cluster formation; killed edge nodes
//	copied_disks.go, slow_disks.go, replace.go  outdated, cloned, slow and replaced disks
//	announce.go, overload.go, flood.go          large announcements; overloads and their clients
//	starve.go                                   handovers between servers that get too little CPU time
//	idle_conns.go, unread_log.go                exhausted file descriptors; blocked log output
//
// Workload:
//
//	workload.go, wait.go                              shared state, HTTP calls and the load balancer; waiting
//	presence.go, rooms.go, observe.go                 presence users, their rooms, and raw-socket observers
//	outbox.go, status.go, writers.go                  durable messages; statuses and probes; the writer process
//	chat.go, push.go                                  persistent rooms; push notifications
//	bots.go, botthreads.go, botworker.go              questions to a bot; its worker processes
//	lobby.go, lobby_faults.go, player.go, tickets.go  lobbies, players and matchmaking
//	turns.go                                          games with turns
//
// Drills:
//
//	drill.go, drill_plan.go, drill_faults.go  one drill from start to end; choosing its fault; injecting it
//	drill_users.go, drill_backend.go          residents and visitors; what the backend and the operator see
//	drill_speaker.go, drill_listeners.go      status updates, and how long the listeners wait for them
//	drill_history.go                          what they all have seen
//	drill_messages.go                         recording their messages, and reading them back after the repair
//	app.go, app_process.go                    a user's client on the Go SDK, or in another process
//	proxy.go, proxy_config.go                 nginx, HAProxy and Caddy, which other scenarios can use too
//	floating_address.go                       one address for two proxies
//
// Results:
//
//	history.go, check.go, check_*.go              the history's types; running the checkers; the checkers
//	balance.go, replicas.go, sample.go            shard balance, replica hashes and resource usage
//	targets.go, status_delay.go, write_pauses.go  measurements and their design targets
//	report.go, page.go                            the report as JSON, text and HTML
package chaos
