// Package bench measures a Muster server from the outside, over the wire protocol.
//
// The generator is one goroutine over one epoll set: raw non-blocking sockets, a
// hand-made WebSocket client, frames built before the clock starts. It has to be much
// cheaper than the server, or the figures would be its own; every run reports how busy
// it was.
//
// Unless a running server is named, the server is a child process of the same binary,
// pinned to the first core; the generator is pinned to the last.
// Cost is the child's CPU clock, kernel time included, and its resident set.
// Where a figure has a floor, a child that does the same
// writes and nothing else runs in the same call, alternating A/B/B/A.
//
// Every run counts what was sent and what arrived, compares the last view of every
// watcher with the truth, and fails if they differ.
//
// The scenarios latency and overload are open loops: they keep a fixed schedule whatever
// the server does, count latency from the scheduled time, and report how late the
// generator itself was.
//
// To read it:
//
//	run.go, options.go, report.go                       a call, its scenarios, its results
//	other.go                                            what stands in for Run on other systems than Linux
//	engine.go, frame.go                                 the sockets of the generator
//	fleet.go, ring.go, board.go                         sessions, who watches whom, what each saw last
//	server.go, proc.go, processes.go                    what is measured: one server, or many
//	childrun.go, counts.go, compact.go                  running this binary as a child; who is online; disk use
//	payload.go                                          the messages that scenarios send
//	calls.go, callmeter.go, calls/                      every command and route, on a small and a large data set
//	connect.go, watch.go, churn.go, soak.go             scenarios: what clients cost; a long run
//	visitors.go                                         the cost of filling an ephemeral room
//	online.go                                           online lists, beside Centrifugo's join and leave events
//	floor.go, floorserver.go                            what the machine charges for the least
//	peer.go, room.go, centrifugo.go, sidebyside.go      beside Centrifugo
//	conversations.go, pages.go                          rooms that last: a connect with many, pages of a long one
//	lobby.go, hall.go                                   lobbies: the runs, players on the Go client
//	lobbymodel.go, lobbyacts.go                         a game's load, and what its players do
//	lobbyrush.go, lobbystorm.go, leftovers.go           many come, go or are slow; storms; what is left in the end
//	lobbybrowse.go                                      lobby browsers, filtered lists and quick joins
//	launchday*.go                                       matchmaking while the fleet runs short and a node loses power
//	lobbyversus.go, colyseus.go, colyseus.mjs           lobbies beside Colyseus
//	pair.go, lossless.go, lobbyspeed.go                 two servers in turns; presence and lobbies at full speed
//	match.go                                            matchmaking, simulated by package matchsim
//	turns.go                                            games with turns: moves, and games that wait
//	push.go, pushprovider.go                            push notifications through a slow provider
//	bots.go                                             the time until a bot's worker has a question; its idle cost
//	abuse.go, abuse/                                    one hostile account beside ordinary users
//	search.go, corpus/                                  message search; the generated messages
//	search_latency.go                                   the latency of each class of searches
//	rounds.go, release.go, reconnect.go, posters.go     comparisons in rounds; those with an earlier release
//	population.go, watchers.go                          users who watch each other, in generator processes
//	presence.go, size.go, sustained.go                  10,000 and 200,000 of them; half an hour of messages
//	schedule.go, journal.go, messengers.go              open loop: fixed rates, what became of each operation, senders
//	latency.go, plot.go, tls.go                         latency against load; its plot; the generator's TLS
//	replicated.go, jetstream.go, natsclient.go          three nodes beside NATS JetStream or an earlier release
//	overload.go, reconnectstorm.go                      three times the capacity, in messages or in reconnects
//	app.go, costs.go, scale.go, appsoak.go              a chat app: users held, fixed workloads, more nodes, failures
//	changes.go                                          edits and reactions in rooms of 1,000
//	upgrade.go                                          that app during a rolling upgrade
//	deployment.go, builds.go, app/                      their servers and sockets; two builds in turns; their users
//	reading.go                                          what their servers have used
package bench
