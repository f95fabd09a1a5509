// Package testkit runs Muster for system tests: as processes, as clusters of processes, inside the test process, and
// in front of a real browser. The tests that use it are in test/e2e.
//
// Everything that a function starts is stopped when the test ends, and every wait has a deadline. Tests may run in
// parallel, also in different test binaries: ports and directories are never shared.
//
//	binary.go, process.go      the muster binary; running it and other programs
//	node.go, cluster.go        a node in the test process; a cluster of processes
//	device.go, api.go          a client that records its frames; HTTP API requests
//	browser.go, tab.go         Chromium and its tabs
//	conditions.go, push.go     JavaScript conditions on a page; Web Push in a tab
//	blocks.go, releases.go     the code blocks of a documentation page; the public names of earlier releases
//	s3.go                      SeaweedFS as an S3 server
//	ports.go, wait.go, data.go free ports; timeouts; data directories and certificates
//
// Its subpackages do not import the server, so unit tests use them too: wait polls a condition, rawsocket is a
// WebSocket client, and simtest runs seeded simulators.
package testkit
