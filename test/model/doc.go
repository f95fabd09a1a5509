// Package model tests that a few rules hold across all of Muster's features. It starts two server processes and uses
// only their public protocol, so it can test any release. See docs/internals/verification.md.
//
// A run has four users and a backend. Its seed chooses each step: a command of the schema, a delayed copy of an earlier
// command through the other node, an erasure, or the expiry of a room's history. After each step the run reads the room
// as the backend and as every user, reads all conversation lists, and checks the rules. All content is a unique marker
// with an audience, and every reply and push is searched for markers that its recipient may not see.
//
// The model is not a second server. It records messages, blocks and token rights, and takes members, roles and settings
// from the backend's view. It rarely predicts whether a command succeeds; it checks what must follow from the answer.
//
// # Adding a command
//
// Add an entry to the table in one of the commands files. The type command explains its two functions.
//
// # Writing a check
//
// A check must not depend on timing. Wait for an asynchronous effect with run.eventually. Check that something is
// absent only if it must never appear. Skip what a lobby's timers can change unless room.timersIdle.
//
// A seed fixes the steps, but not the server's timing, so a violation may not repeat. It fails the test all the same,
// unless its severity is liveness: an outage, or a timeout of run.awaitSetup.
//
// # Files
//
//	model_test.go, run_test.go         the tests and their report; one step
//	campaign_test.go                   the long run of `make model`
//	retry_test.go                      which violations allow another attempt
//	bugs_test.go                       an injected bug for each rule
//	pipeline*                          every command through every transport, under a mute, ban or revocation
//	random_test.go                     choosing steps, and helpers for generators and openings
//	commands_users_test.go, commands_rooms_test.go, commands_messages_test.go, commands_lobbies_test.go,
//	commands_moderation_test.go, commands_files_test.go, commands_profiles_test.go, commands_threads_test.go,
//	commands_turns_test.go, commands_bots_test.go
//	                                   a generator and an effect for each command
//	rule*                              one file for each rule, with its checks and its openings
//	markers_test.go                    markers and their audiences
//	users_test.go, rooms_test.go       the state of the model
//	cluster_test.go, transport_test.go the servers; sockets and HTTP
//	schema_test.go, json_test.go       what the schema declares about a command; JSON values
package model
