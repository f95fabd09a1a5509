// Package hooks makes Muster's calls to the backend. Dispatcher delivers events to the webhook, and Audience fetches
// users' contacts. See docs/reference/webhooks.md.
//
// Each shard stores a log of its events and a delivery cursor. The shard's leader runs one worker, which reads the
// events after the cursor, sends a batch, waits for a 2xx response and advances the cursor. Events stay in order,
// because each shard has only one batch in flight. Each event is delivered at least once, even if a node crashes, and
// nothing is queued in memory.
//
// Batches are bounded by bytes, and shrink after a failure, so that a backlog drains whatever the receiver's limits. An
// event that is too large by itself becomes a dead letter at once (diagnose.go).
//
// A batch that fails for a day is stored as dead letters, in the write that advances the cursor. It therefore neither
// blocks later events forever nor gets lost.
//
// The first event after an idle period is sent immediately. Events that follow within 500 ms are batched.
//
// Each shard retries its own batch. A response that concerns the whole receiver, such as 410 or 429, pauses all shards
// of the node.
//
// Checker and Launcher send single requests, to moderate a message and to allocate a game server
// (docs/guides/game-servers.md).
//
// Package node/push/queue uses a Feed to learn of shards and events, and keeps its own cursors.
package hooks
