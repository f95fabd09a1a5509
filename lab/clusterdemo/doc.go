// Package clusterdemo is `muster demo-cluster`: three nodes in child processes, and a page that lets a visitor break
// them while sample users chat. With an [App] and a [Script], people test their own app in the same way.
//
// The parent process is not a node. It serves the page and its buttons, so they work whichever nodes are down, and
// passes all other requests to the nodes as a load balancer would.
//
//	options.go              what the command passes in
//	run.go                  starting and stopping everything
//	process.go              one node's process, and the actions that break it
//	script.go, play.go      parsing scripts and schedules, and running them
//	events.go               the log of what has happened
//	janitor.go              a process that cleans up, even after the parent was killed
//	proxy.go                passing requests to the nodes, with package balancer
//	proxyfault.go           killing and restarting that proxy
//	actors.go               the sample users and rooms, and which node hosts them
//	routes.go               the page and its routes
//	signals_*.go            what depends on the operating system
//	assets/main.js          polling the state, and the buttons
//	assets/users.js         the clients of the visitor and the sample users
//	assets/tally.js         the measurements
//	assets/view.js          rendering
//
// Nothing that the page reports follows from a button. The balancer learns of a failure from its health checks, the
// placement comes from GET /v1/cluster, and the counts and pauses are what the page's clients observe.
//
// The browser runs the modules in assets without a build step; npm test in clients/js type-checks and lints them.
package clusterdemo
