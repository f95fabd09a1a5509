// Package runner takes a validated command to the core node that owns it, and turns the response into a reply. Sockets
// and the HTTP API share it: each implements [Transport], which is how a [Run] reaches shards.
//
// Package request builds a command's link messages. This package has the last stages of package pipeline, which decide
// what is sent when. Package lobby builds a join from the same steps.
//
//	run.go          the steps of a command: route, consult other shards, submit
//	moderation.go   the moderation hook, which runs before a message is submitted
//	files.go        verifying a message's files; sign.go signs URLs and join tokens
//	forward.go      copying the files of a forwarded message
//	reports.go      collecting what a report keeps
//	fanout.go       commands that address several rooms
//	search.go       a search, which merges the results of rooms; searchcursor.go has its cursor
package runner
