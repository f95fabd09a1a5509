// Package shard runs actors in shards, on protoactor-go. It provides activation, timers, durable writes, transfers
// between shards, failover and the event log. It knows no feature: each feature adds itself to every shard.
//
// A Node is the core end of the links to the edge nodes, and posts each message to its Shard. A shard is one actor with
// one goroutine. Its activations are child actors that run inside its turn.
//
// protoactor's packages remote and cluster are not used. With remote, a message of an unknown type ends the process, so
// any rolling upgrade might. It also has no back-pressure, and its lookup of an actor's node is not fenced. Here a
// message names its shard, and the shard's leader has the activation or creates it.
//
// # Adding a feature
//
//   - RegisterDurable adds a kind of package kernel. The shard does everything else for it. DurableSpec has optional
//     hooks for its admission, its inputs, its indexes and its output.
//   - Register adds a kind of actor that has its own way of stepping and storing; see Actor and Step.
//   - Shard.On adds callbacks for messages, queries and the shard's life cycle; see Hooks.
//
// # Reading order
//
//	hooks.go, kind.go, activation.go    the interface for features
//	shard.go, dispatch.go, query.go     a shard's turn, and how messages and queries reach a feature
//	command.go, durable.go              the path of a command through a durable actor
//	storage.go, proposal.go, commit.go  reads, proposals and commit queues
//	submit.go                           when proposals go to the store, and how they are combined
//	background.go                       proposals of a node's background tasks
//	admission.go                        which inputs are accepted in overload, and when the disk is low or behind
//	transfers.go, inbound.go, fanout.go exactly-once delivery to other shards
//	bulk.go                             those of an erasure, which reach thousands of rooms
//	taken.go                            recognizing new transfers without a read
//	paced.go                            fan-outs that nobody waits for, which yield to other work
//	lazytransfers.go, transfergroup.go  how those share proposals and rows
//	postponed.go                        transfers that arrive before they can be applied
//	ignored.go                          acknowledging transfers that change nothing, without a write
//	heldreply.go                        replies that wait for transfers
//	term.go, handover.go                opening, closing and moving a shard
//	supervisor.go                       panics and parking
//	timers.go, sweep.go, clock.go       deadlines in memory, housekeeping, idle shards and time
//	storedtimers.go                     timers that survive a failover
//	migrations.go                       converting the rows of older releases
//	level.go                            rejecting rows that some node cannot read yet
//	outcomes.go                         recorded rejections, which delayed copies of a request get too
//	closedapps.go                       what an erased app can no longer do
//	firstuse.go                         when each Idempotency-Key of the HTTP API was first used
//	settings.go                         which client IDs have hashed dedupe rows; the shard's secret
//	freshids.go                         recognizing new client IDs without a read
//	events.go, eventtail.go             the event log
//	parkedevents.go                     the webhook's events that wait behind its cursor
//	node.go, links.go, edges.go         the node, its links and leases, and announcements
//	grace.go                            when the failure grace starts, and when grace periods do not count
//	graceclock.go                       the clock of stored failure graces, which outlasts a leader
//	storm.go                            recognizing that many connections break at once
//	mailbox.go, inbox.go, outlet.go     the way in and the way out
//
// # Commit, then publish, then reply
//
// A step's writes become a proposal immediately. Its output waits in the actor's commit queue until the proposal is
// committed, and so does the output of the actor's later steps. Other actors are not held up. Deferred and lazy writes
// hold up nothing: they go with the next flush, every two seconds, or with an earlier proposal. A step that nobody is
// waiting for can have a kernel.Urgency that lets its proposal wait too, together with its output.
//
// Admission rejects commands before they change anything: as BUSY if they have waited too long in the mailbox or too
// much is in flight, and as UNAVAILABLE while the disk is full. A disk that is only low still takes writes that free
// space or remove access.
//
// Reads are answered from memory. A linearizable read first waits for Store.Confirm. If the shard closes or restarts
// meanwhile, it is answered MOVING.
//
// # Terms and edge nodes
//
// The store opens a shard on the node that leads it. Closing cuts its outlet in one step. Commands that were waiting
// are answered UNKNOWN_OUTCOME, and later ones MOVING. A shard opens from its rows, and edge nodes announce its soft
// state again. A leader that gives a shard away first hands over what they cannot announce, for the next term only.
// It still serves after that, so a handover can be out of date. Newer rows and announcements take precedence, and no
// handed-over grace period ends before the edge nodes have had time to announce.
//
// An edge process counts as dead if its connection was reset and the redial refused, or if its lease has expired and
// gossip considers it dead. An edge node whose lease has expired is unreachable, and counts as lost after
// Config.Unreachable. Either starts its clients' failure grace. If it sends a beat again, it is asked to announce.
//
// # Faults
//
// A panic of an activation discards only that activation, and the input that caused it is not repeated. The third panic
// in a minute parks the actor, whose commands are then answered BUSY. A panic of a shard restarts it in the same term,
// and what it has proposed stays proposed.
package shard
