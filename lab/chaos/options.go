package chaos

import (
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// Options configures Run.
type Options struct {
	Scenarios []string      // empty means all that this machine supports
	Seed      uint64        // seeds the plan and the workload; 0 means random
	Length    time.Duration // how long each scenario injects faults; 0 means 2 min
	Jobs      int           // scenarios that run at once; 0 means 1
	Faults    int           // if not 0, end after this many faults instead of after Length
	Hold      time.Duration // how long each fault lasts; 0 lets the seed choose
	Cores     int           // core nodes; 1 without edge nodes means a single server
	Edges     int           // edge nodes
	Both      int           // nodes with both roles
	Sessions  int           // users who connect, leave and watch each other
	Watches   int           // users that each user watches
	Changes   int           // total status changes and disconnects per second
	Sends     int           // durable messages per second, including the probes
	Settle    time.Duration // time allowed for recovery after a fault; 0 means 45 s
	Loopback  bool          // no network namespaces, even as root
	JSON      bool          // write the report to Out as JSON instead of a table
	Report    string        // directory of the report, the servers' logs and audit files
	Server    string        // path of the muster binary that the servers run; "" means this one
	From      string        // path of the binary that the servers start with, until rolling upgrades them to Server
	Serve     []string      // extra flags for every server
	Proxy     string        // path of the nginx.conf, haproxy.cfg or Caddyfile that clients connect through
	Clients   string        // in a drill, the command that runs the users' clients; "" means the Go SDK
	Victim    string        // in a drill, the node that fails; "" lets the seed choose
	Slack     time.Duration // added to the time limits for service and for the operator
	Out       io.Writer     // results
	Progress  io.Writer     // progress and notes
	Terminal  bool          // Progress is a terminal
}

// Scenario is a named set of faults, with the workload that they need.
type Scenario struct {
	Name, Help string
	faults     []fault // injected one at a time, in an order chosen by the seed
	grow       bool    // start with one core node, and add the others under load
	formation  bool    // form a new cluster for each fault, without a workload
	rooms      int     // number of persistent rooms; 0 means defaultRooms
	push       bool    // enable and check push notifications
	lobbies    bool    // run and check lobbies, matchmaking and games with turns
	bots       bool    // run and check the bot workload
	botThreads bool    // with bots: all questions are in the threads of one room
	flood      bool    // run clients that overload the cluster
	drill      bool    // inject one fault, and judge it as users and operators do
	retries    bool    // every write must succeed when it is retried
	alone      bool    // it keeps the processors busy, so no other scenario runs beside it

	holds map[fault]time.Duration // fixed durations for some faults, instead of random ones
}

// Scenarios lists all scenarios, in the order in which they are documented and run.
var Scenarios = []Scenario{
	{Name: "kill-core", Help: "kill one core node with SIGKILL", faults: []fault{killCore}},
	{Name: "kill-majority", Help: "kill a majority of the core nodes at once", faults: []fault{killMajority}},
	{Name: "kill-all", Help: "kill all core nodes at once", faults: []fault{killAll}},
	{Name: "kill-edge", Help: "kill an edge node, so that its clients reconnect to another", faults: []fault{killEdge}},
	{Name: "pause", Help: "freeze a core or edge node with SIGSTOP for 1 to 30 s",
		faults: []fault{pauseCore, pauseEdge}},
	{Name: "partition", Help: "isolate a core node, or a minority together with an edge node",
		faults: []fault{partition}},
	{Name: "partition-one-way", Help: "drop a core node's traffic in one direction", faults: []fault{oneWay}},
	{Name: "partition-bridge", Help: "split the cluster into two halves that are connected only by one core node",
		faults: []fault{bridge}},
	{Name: "partition-gossip", Help: "block gossip traffic, but not Raft", faults: []fault{gossipOnly}},
	{Name: "partition-raft", Help: "block Raft traffic, but not gossip", faults: []fault{raftOnly}},
	{Name: "slow", Help: "add delay and packet loss to one server's network, or limit its bandwidth",
		faults: []fault{slowLine, thinLine}},
	{Name: "rolling", Help: "restart all nodes one at a time with SIGTERM", faults: []fault{rolling}},
	{Name: "wipe", Help: "erase a core node's disk and rejoin it under the same name", faults: []fault{wipe}},
	{Name: "replace", Help: "erase every core node's disk in turn, waiting only for /readyz or safe-to-stop",
		faults: []fault{replaceDisks}, retries: true},
	{Name: "disk-full", Help: "fill a core node's disk, up to its reserve or completely",
		faults: []fault{diskLow, diskFull}},
	{Name: "slow-disks", Help: "make each disk sync take 0.4 s, on one or all core nodes",
		faults: []fault{slowDisks, slowDisk}},
	{Name: "announcement", Help: "send a 4 KB message to 70,000 users at once",
		faults: []fault{announcement}, alone: true},
	{Name: "overload", Help: "offer several times as many messages as the cluster can store",
		faults: []fault{overload}, flood: true, alone: true},
	{Name: "overload-kill", Help: "kill a core node during such an overload",
		faults: []fault{overloadKill}, flood: true, alone: true},
	{Name: "starve", Help: "let all servers run only in short bursts, while a core and an edge node restart",
		faults: []fault{starvedCPU}},
	{Name: "double-start", Help: "start a second process on the same data directory", faults: []fault{doubleStart}},
	{Name: "unread-log", Help: "stop reading a server's log output, or close the pipe",
		faults: []fault{logUnread, logClosed}},
	{Name: "clock", Help: "set one server's clock wrong by days, for 2 to 20 s", faults: []fault{wrongClock}},
	{Name: "strangers", Help: "exhaust a server's file descriptors with idle connections", faults: []fault{crowded}},
	{Name: "older-disk", Help: "start a core node from an outdated disk while others are down",
		faults: []fault{olderDisk}},
	{Name: "cloned-disk", Help: "start a second process on a copy of a core node's disk", faults: []fault{clonedDisk}},
	{Name: "growth", Help: "grow from one core node to --cores, then drain, re-add and kill nodes",
		faults: []fault{drainCore, killCore}, grow: true},
	{Name: "birth", Help: "form a new cluster while one server is late, killed or isolated",
		faults: []fault{lateStart, killStarting, cutStarting}, formation: true},
	{Name: "talk", Help: "kill, freeze and isolate nodes while 1,000 users chat in 200 rooms",
		faults: []fault{killCore, killEdge, pauseCore, pauseEdge, partition}, rooms: 200, push: true, alone: true},
	{Name: "lobby", Help: "kill, freeze, isolate and restart nodes and skew clocks under lobbies and games with turns",
		lobbies: true, alone: true, holds: map[fault]time.Duration{partition: time.Minute}, faults: []fault{
			killCore, killEdge, pauseCore, pauseEdge, partition, rolling, drainCore, blackout, skewedClock,
		}},
	{Name: "bots", Help: "kill and freeze workers and nodes while a bot is asked 1,000 questions",
		bots: true, alone: true, holds: map[fault]time.Duration{pauseCore: 8 * time.Second, pauseEdge: 8 * time.Second},
		faults: []fault{killWorker, killWorker, pauseWorker, pauseWorker, killCore, killEdge, pauseCore, pauseEdge}},
	{Name: "bot-threads", Help: "kill workers while 20 users ask a bot, and stop it, in 10 threads of one room",
		bots: true, botThreads: true, faults: []fault{killWorker, killWorker, killWorker, pauseWorker, killCore}},
	drillScenario("power-loss", powerLoss, "cut one machine's power, so that no socket is closed"),
	drillScenario("crash", crash, "kill one node with SIGKILL"),
	drillScenario("freeze", freeze, "freeze one node with SIGSTOP"),
	drillScenario("split", split, "separate all nodes from each other for 45 s"),
	drillScenario("lost-peers", lostPeers, "separate one node from its peers, but not from its clients"),
	drillScenario("cut-link", cutLink, "cut the link between two nodes"),
	drillScenario("flapping", flapping, "drop one node's network for 3 s in every 10"),
	drillScenario("throttled-cpu", throttledCPU, "let one node run for only 25 ms in every 500"),
	drillScenario("stuttering-disk", stutteringDisk, "make every third sync of one disk take 1.5 s"),
	drillScenario("hung-disk", hungDisk, "block every sync of one disk"),
	drillScenario("port-client", clientPort, "block one node's client port"),
	drillScenario("port-api", apiPort, "block one node's API port"),
	drillScenario("port-gossip", gossipPort, "block one node's gossip port"),
	drillScenario("port-actor", actorPort, "block one node's actor port"),
	drillScenario("port-raft", raftPort, "block one node's Raft port"),
	drillScenario("delay", delayedNode, "add 150 ms to one node's round trips, at 500 messages a second"),
	drillScenario("reload", reloads, "cut one machine's power; its users reload their pages and sign out"),
	drillScenario("failovers", failovers, "kill three nodes, one after another, in 77 s"),
	drillScenario("zone-loss", zoneLoss, "cut the power of one zone in three"),
	drillScenario("two-machines", twoMachines, "cut the power of two core nodes in a cluster with five copies"),
	drillScenario("rebalance", nodeReturn, "kill one node, and wait until it has its share of the clients again"),
	drillScenario("proxy-away", proxyAway, "kill the proxy, and start it again after 4 s"),
	drillScenario("proxy-freeze", proxyFreeze, "freeze one of two proxies"),
	drillScenario("calm", noFault, "inject no fault"),
	{Name: "random", Help: "inject a random sequence of these faults"},
}

func drillScenario(name string, f fault, help string) Scenario {
	return Scenario{Name: name, Help: "drill: " + help, faults: []fault{f}, drill: true}
}

// everyFault lists each fault that can be injected into a running cluster. It omits the announcement and
// overloads, which are loads that would delay the other faults, and the faults of workers and drills.
func everyFault() (list []fault) {
	for _, s := range Scenarios {
		for _, f := range s.faults {
			if !s.formation && !s.flood && !s.bots && !s.drill && f != announcement && !slices.Contains(list, f) {
				list = append(list, f)
			}
		}
	}
	return list
}

// Names returns the names of all scenarios.
func Names() []string {
	names := make([]string, len(Scenarios))
	for i, s := range Scenarios {
		names[i] = s.Name
	}
	return names
}

// selectedScenarios returns the scenarios that o names, or else all of them.
func (o Options) selectedScenarios() []Scenario {
	return slices.DeleteFunc(slices.Clone(Scenarios), func(s Scenario) bool {
		return len(o.Scenarios) > 0 && !slices.Contains(o.Scenarios, s.Name)
	})
}

const (
	defaultLength = 2 * time.Minute
	defaultSettle = 45 * time.Second
	maxNodes      = 60 // each node needs its own subnet
)

// Check fills in defaults and validates o. Its errors are usage errors.
func (o *Options) Check() error {
	for _, name := range o.Scenarios {
		if !slices.Contains(Names(), name) {
			return fmt.Errorf("unknown scenario %q; use one of %s", name, strings.Join(Names(), ", "))
		}
	}
	if o.Server != "" {
		if _, err := exec.LookPath(o.Server); err != nil {
			return fmt.Errorf("--server: %w", err)
		}
	}
	if o.From != "" {
		if _, err := exec.LookPath(o.From); err != nil {
			return fmt.Errorf("--from: %w", err)
		}
	}
	if o.Length == 0 {
		o.Length = defaultLength
	}
	if o.Jobs == 0 {
		o.Jobs = 1
	}
	if o.Settle == 0 {
		o.Settle = defaultSettle
	}
	switch n := o.Cores + o.Edges + o.Both; {
	case o.Cores < 0 || o.Edges < 0 || o.Both < 0 || o.Cores+o.Both < 1:
		return fmt.Errorf("--cores, --edges, --both: there must be a core node, and no negative count")
	case n > maxNodes:
		return fmt.Errorf("--cores, --edges, --both: %d nodes requested, at most %d are supported", n, maxNodes)
	case n > 1 && o.Edges+o.Both == 0:
		return fmt.Errorf("--edges, --both: clients need an edge node to connect to")
	case o.Sessions < 2 || o.Sessions > 5000:
		return fmt.Errorf("--sessions is %d, but must be between 2 and 5000", o.Sessions)
	case o.Sends < 1 || o.Sends > 10000:
		return fmt.Errorf("--sends is %d, but must be between 1 and 10000", o.Sends)
	case o.Watches < 1 || o.Watches > 1000:
		return fmt.Errorf("--watches is %d, but must be between 1 and 1000", o.Watches)
	case o.Changes < 1 || o.Changes > 10000:
		return fmt.Errorf("--changes is %d, but must be between 1 and 10000", o.Changes)
	case o.Faults < 0 || o.Hold < 0 || o.Jobs < 0:
		return fmt.Errorf("--faults, --hold and --jobs must not be negative")
	case o.Length < time.Second:
		return fmt.Errorf("--minutes must amount to at least one second")
	}
	return o.checkDeployment()
}

// checkDeployment validates the options for proxies and drills.
func (o *Options) checkDeployment() error {
	top := newTopology(*o)
	names := top.where(func(nodeSpec) bool { return true })
	_, knownProxy := proxyPrograms[filepath.Base(o.Proxy)]
	o.Clients = strings.TrimSpace(o.Clients)
	switch {
	case o.Proxy != "" && !knownProxy:
		return fmt.Errorf("--proxy must be a file named nginx.conf, haproxy.cfg or Caddyfile")
	case o.Proxy != "" && len(top.frontends()) > len(shippedUpstreams):
		return fmt.Errorf("--proxy supports at most %d nodes that accept clients", len(shippedUpstreams))
	case o.Clients != "" && o.Proxy == "":
		return fmt.Errorf("--clients requires --proxy")
	case o.Victim != "" && !slices.Contains(names, o.Victim):
		return fmt.Errorf("--victim must be one of %s", strings.Join(names, ", "))
	case o.Slack < 0:
		return fmt.Errorf("--slack must not be negative")
	}
	return nil
}
