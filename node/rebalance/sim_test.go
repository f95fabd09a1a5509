package rebalance

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"muster/test/testkit/simtest"
)

// A balancer picks the node for a client that leaves the node from.
type balancer func(c *cluster, from int) int

func leastConnections(c *cluster, _ int) int {
	return slices.MinFunc(c.accepting(), func(a, b int) int { return c.loads[a].Clients - c.loads[b].Clients })
}

func roundRobin(c *cluster, _ int) int {
	c.turn++
	nodes := c.accepting()
	return nodes[c.turn%len(nodes)]
}

func random(c *cluster, _ int) int {
	nodes := c.accepting()
	return nodes[c.rand.IntN(len(nodes))]
}

func sticky(_ *cluster, from int) int { return from }

// ignoresLastNode is a proxy whose configuration lacks a node.
func ignoresLastNode(c *cluster, _ int) int { return c.rand.IntN(len(c.loads) - 1) }

// cluster simulates nodes behind a balancer. Each node runs its round at its own moment, and sees the loads of then.
type cluster struct {
	rand     *rand.Rand
	balance  balancer
	loads    []Load
	planners []Planner
	turn     int
	silent   bool // a node does not respond
}

func newCluster(seed uint64, b balancer, clients ...int) *cluster {
	c := &cluster{rand: rand.New(rand.NewPCG(seed, 0)), balance: b}
	for i, n := range clients {
		c.loads = append(c.loads, Load{Process: fmt.Sprint(i), Clients: n, Accepting: true})
		c.planners = append(c.planners, Planner{Self: fmt.Sprint(i)})
	}
	return c
}

// afterRestart returns the clients of a cluster whose last node has just returned.
func afterRestart(nodes, users int) []int {
	return append(slices.Repeat([]int{users / (nodes - 1)}, nodes-1), 0)
}

func (c *cluster) accepting() (nodes []int) {
	for i, l := range c.loads {
		if l.Accepting {
			nodes = append(nodes, i)
		}
	}
	return nodes
}

// run returns the number of moves. They are still under way while other nodes plan, in half of the cases.
func (c *cluster) run(d time.Duration) (total int) {
	for range d / Round {
		var late []int
		for _, i := range c.rand.Perm(len(c.loads)) {
			seen := c.loads
			if c.silent {
				seen = nil
			}
			moves := c.planners[i].Step(seen)
			if moves > c.loads[i].Clients/20+1 {
				simtest.Fail("node %d moves %d of %d clients at once", i, moves, c.loads[i].Clients)
			}
			total += moves
			late = append(late, slices.Repeat([]int{i}, moves)...)
			if c.rand.IntN(2) == 0 {
				c.move(late)
				late = nil
			}
		}
		c.move(late)
	}
	return total
}

func (c *cluster) move(from []int) {
	for _, i := range from {
		c.loads[c.balance(c, i)].Clients++ // the old socket is still open
		c.loads[i].Clients--
	}
}

func (c *cluster) requireEven() {
	mean := 0.0
	for _, i := range c.accepting() {
		mean += float64(c.loads[i].Clients) / float64(len(c.accepting()))
	}
	for _, i := range c.accepting() {
		if math.Abs(float64(c.loads[i].Clients)-mean) > 0.2*mean {
			simtest.Fail("not within 20%% of even: %v", c.loads)
		}
	}
}

func (c *cluster) requireNoMoves(d time.Duration, when string) {
	if moves := c.run(d); moves > 0 {
		simtest.Fail("%d moves %s: %v", moves, when, c.loads)
	}
}

func simulate(t *testing.T, name string, seeds uint64, scenario func(seed uint64)) {
	t.Run(name, func(t *testing.T) {
		simtest.Run(t, simtest.Options{Seeds: seeds}, func(_ *testing.T, seed uint64) (_, failure string) {
			defer simtest.Recover(&failure)
			scenario(seed)
			return "", ""
		})
	})
}

func TestSimLoadBecomesEvenAndStaysSo(t *testing.T) {
	balancers := map[string]balancer{"least": leastConnections, "robin": roundRobin, "random": random}
	for name, b := range balancers {
		for _, clients := range [][]int{
			afterRestart(3, 60), afterRestart(2, 60), {60, 0, 0}, afterRestart(3, 18_000), {18_000, 0, 0},
			afterRestart(10, 3_000),
		} {
			seeds := uint64(100)
			if clients[0] > 100 {
				seeds = 4
			}
			simulate(t, fmt.Sprint(name, "-", len(clients), "-", clients[0]), seeds, func(seed uint64) {
				c := newCluster(seed, b, clients...)
				c.run(5 * time.Minute)
				c.requireEven()
				c.run(time.Minute)
				c.requireNoMoves(10*time.Minute, "after the load became even")
			})
		}
	}
}

func TestSimGivesUpIfMovesDoNotHelp(t *testing.T) {
	for name, b := range map[string]balancer{"sticky": sticky, "incomplete": ignoresLastNode} {
		for users, most := range map[int]int{60: 60, 18_000: 4_600} {
			simulate(t, fmt.Sprint(name, "-", users), 10, func(seed uint64) {
				c := newCluster(seed, b, afterRestart(3, users)...)
				if moves := c.run(5 * time.Minute); moves > most || !c.planners[0].GaveUp() {
					simtest.Fail("%d moves; gave up: %v", moves, c.planners[0].GaveUp())
				}
				c.requireNoMoves(50*time.Minute, "after giving up")
				c.balance = roundRobin
				c.run(15 * time.Minute)
				c.requireEven()
			})
		}
	}
}

func TestSimTriesAgainWhenTheNodesChange(t *testing.T) {
	simulate(t, "restart", 10, func(seed uint64) {
		c := newCluster(seed, sticky, afterRestart(3, 600)...)
		c.run(5 * time.Minute)
		c.balance, c.loads[2].Process = roundRobin, "restarted"
		c.run(5 * time.Minute)
		c.requireEven()
	})
}

func TestSimWaitsForCalm(t *testing.T) {
	for name, disturb := range map[string]func(c *cluster, on bool){
		"drain":    func(c *cluster, on bool) { c.loads[1].Disturbed = on },
		"silence":  func(c *cluster, on bool) { c.silent = on },
		"flapping": func(c *cluster, on bool) { c.loads[1].Accepting = !on || !c.loads[1].Accepting },
		"surge":    func(c *cluster, _ bool) { c.loads[1].Clients ^= 1 << 10 },
	} {
		simulate(t, name, 4, func(seed uint64) {
			c := newCluster(seed, roundRobin, afterRestart(3, 3_000)...)
			if c.run(70*time.Second) == 0 {
				simtest.Fail("no moves before the disturbance")
			}
			for range 30 {
				disturb(c, true)
				c.requireNoMoves(Round, "during the disturbance")
			}
			disturb(c, false)
			c.requireNoMoves(50*time.Second, "right after the disturbance")
			c.run(5 * time.Minute)
			c.requireEven()
		})
	}
}

func TestSimLeavesAcceptableLoadsAlone(t *testing.T) {
	simulate(t, "all", 1, func(seed uint64) {
		newCluster(seed, random, 1_140, 1_000, 860).requireNoMoves(time.Hour, "within 15%")
		newCluster(seed, random, 3, 0, 0).requireNoMoves(time.Hour, "for three clients")
		for _, clients := range []int{0, 5_000} {
			c := newCluster(seed, random, 1_000, 1_000, clients)
			c.loads[2].Accepting = false
			c.requireNoMoves(time.Hour, "for a node that accepts no clients")
		}
	})
}
