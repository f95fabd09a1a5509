// Package bots leases a room's unanswered messages to the workers of its bots. It extends a persistent room through
// chat.Bots, and does no I/O.
//
// A message that wakes a bot is a question. The step that stores it also stores a Question row. A claim moves the
// oldest questions into a task, and gives the task a lease with a new term. A task keeps its questions and its key
// until it is completed, stopped or given up, and later questions wait for that. The streamed message that a worker
// opens under its lease is the answer.
//
// A claim with per_question makes a task of one question instead. Such tasks run side by side, each in a lane: an entry
// of Bots.List. A bot's first entry also has its queue.
//
// After every step:
//
//   - A bot has one task for the room, or at most one for each line (see lineOf).
//   - A lane has a lease only for its task. Only the room's clock decides when a lease expires.
//   - An answer is open only while its lease lasts.
//   - A task whose answer is done never gets another answer or another lease.
//   - A bot that cannot send to the room has no task and no questions.
//   - Bot.ReadyAt is set exactly if a claim would succeed, and Bots.DueAt is when time alone next changes something.
//
// Terms start from the current time, so neither a restore nor a new room with the same ID repeats one.
//
//	roster.go     which users are bots
//	step.go       the hooks, and what the shard must do after a step
//	questions.go  which messages wake a bot; the queue of questions
//	claim.go      forming a task and leasing it
//	lanes.go      which question is next; whether a claim would succeed
//	context.go    the conversation that comes with a lease
//	lease.go      checking a term; renewing and ending a lease
//	stop.go       room.stop, and the other causes that drop work
package bots
