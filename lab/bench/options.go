package bench

import (
	"io"
	"time"
)

// Scenarios in the order in which they are documented.
var Scenarios = []string{
	"floor", "connect", "watch", "churn", "peer", "room", "online", "lobby", "match", "turns", "abuse", "search",
	"release", "size", "latency", "overload", "push", "bots", "app", "costs", "soak", "upgrade", "presence", "calls",
}

// Options of one call.
type Options struct {
	Scenario string
	JSON     bool   // one JSON line per run instead of a table
	URL      string // a running server (ws://host:port/v1/ws); "": a child
	API      string // its HTTP API (http://host:port), for /metrics
	Key      string // HS256 key of client tokens
	APIKey   string // bearer key of the API
	Audience string // aud and iss of the tokens, when the server wants them
	Issuer   string
	App      string        // the app (tenant) of the tokens; "": the default one
	Conns    int           // sessions; 0: the scenario's own number
	Duration time.Duration // of each measured run; 0: the scenario's own
	Rounds   int           // of a comparison; 0: 5, or 1 for app and costs
	Half     bool          // half of the load at which the server is full
	Part     string        // one run of a scenario that has several
	Command  string        // abuse: one command, or "each" for one run per command; "": all in one run
	Cores    int           // core nodes; 0: the scenario's own number
	Edges    int           // edge nodes, likewise
	Serve    []string      // more flags for the child
	Peer     string        // the program of Centrifugo 6; "": centrifugo beside this one
	NATS     string        // the program of NATS; "": nats-server beside this one
	Release  string        // the program of an earlier release; "": muster-release beside this one
	Plot     string        // latency: the SVG file to write
	Verbose  bool          // latency, overload: write a line of progress for each turn or second
	Out      io.Writer     // results
	Progress io.Writer     // progress and notes
	Terminal bool          // Progress is a terminal

	// For app, costs, soak and upgrade. With these, URL and API can be lists, separated by commas.
	Nodes      int    // 0: the scenario's own number
	Registered int    // users, of whom Conns are online; 0: five times as many
	Seed       uint64 // of the population and its actions
}
