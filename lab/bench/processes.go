//go:build linux

package bench

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"muster/lab/launch"
)

// processes is a cluster of children on loopback, with the ports, the secret and the mTLS of one across machines. Each
// has a data directory of its own, which goes with it.
type processes struct {
	r     *runner
	join  string // gossip addresses of the founders
	cores []*target
	edges []*target
}

const benchSecret = "a secret for the benchmark alone"

// startProcesses founds a cluster and waits until its cores lead the shards evenly. Without edge nodes, the cores
// have both roles.
func (r *runner) startProcesses(cores, edges int) (*processes, error) {
	p := &processes{r: r}
	ports := make([]int, cores)
	var join []string
	for i := range ports {
		var err error
		if ports[i], err = launch.ReservePortWithoutFile(); err != nil {
			return nil, err
		}
		join = append(join, fmt.Sprintf("127.0.0.1:%d", ports[i]))
	}
	p.join = strings.Join(join, ",")
	err := p.found(ports, edges)
	if err == nil {
		err = p.balanced(time.Minute)
	}
	if err != nil {
		p.stop()
		return nil, err
	}
	return p, nil
}

// found starts the first cores together, then the edges.
func (p *processes) found(ports []int, edges int) error {
	for _, port := range ports {
		flags := []string{"--join", p.join, "--expect", fmt.Sprint(len(ports))}
		if len(ports) == 1 {
			flags = nil // it is born alone
		}
		if edges == 0 {
			flags = append(flags, "--role", "both")
		}
		if err := p.startNode("core", port, flags...); err != nil {
			return err
		}
	}
	for range edges {
		port, err := launch.ReservePortWithoutFile()
		if err != nil {
			return err
		}
		if err := p.startNode("edge", port, "--join", p.join); err != nil {
			return err
		}
	}
	for _, t := range p.all() {
		if err := t.await(time.Minute); err != nil {
			return err
		}
	}
	return nil
}

// startNode starts one more process of a role.
func (p *processes) startNode(role string, gossip int, more ...string) error {
	list := &p.cores
	if role == "edge" {
		list = &p.edges
	}
	flags := append([]string{"--role", role, "--cluster-secret", benchSecret, "--gossip-port", fmt.Sprint(gossip)}, more...)
	for _, name := range []string{"--actor-port", "--raft-port"} {
		port, err := launch.ReservePortWithoutFile()
		if err != nil {
			return err
		}
		flags = append(flags, name, fmt.Sprint(port))
	}
	name := fmt.Sprintf("%s%d", role, len(*list)+1)
	if role == "core" && p.r.data != "" {
		flags = append(flags, "--data", filepath.Join(p.r.data, name))
	}
	t, err := startProgram(p.r.place, p.r.place.program, p.r.serveArgs(name, flags...)...)
	if err != nil {
		return err
	}
	if installed := p.r.installation; installed != nil {
		t.apiKey = installed.apiKey
		t.tls = installed.clientTLS
	}
	*list = append(*list, t)
	return nil
}

func (p *processes) all() []*target { return append(append([]*target{}, p.cores...), p.edges...) }

// target is the whole cluster as clients see it: through its edges, or through its cores if it has none.
func (p *processes) target() *target {
	all, entries := slices.Concat(p.edges, p.cores), p.edges
	if len(entries) == 0 {
		entries = p.cores
	}
	t := *all[0]
	t.more, t.edges = all[1:], nil
	for _, e := range entries {
		t.edges = append(t.edges, e.addr)
	}
	return &t
}

// cpu of some of the processes.
func cpuOf(list []*target) (sum time.Duration) {
	for _, t := range list {
		d, _ := cpuTime(t.pid)
		sum += d
	}
	return sum
}

func (p *processes) stop() {
	all := p.all()
	if len(all) == 0 {
		return
	}
	t := *all[0]
	t.more = all[1:]
	_ = t.stop()
}

// clusterDoc is what is read here of GET /v1/cluster.
type clusterDoc struct {
	Nodes []struct {
		Name, Role, State string
		Leads             int
	}
	Shards []struct {
		Shard  int
		Leader string
		Term   int64
		Voters []string
		Moving bool
	}
}

// doc is the cluster as its first core sees it.
func (p *processes) doc() (doc clusterDoc, err error) { return p.ask("/v1/cluster") }

// sumTerms grows by at least one with every change of a shard's leader.
func (doc clusterDoc) sumTerms() (sum int64) {
	for _, s := range doc.Shards {
		sum += s.Term
	}
	return sum
}

func (p *processes) ask(path string) (doc clusterDoc, err error) {
	body, err := p.cores[0].get(path)
	if err != nil {
		return doc, err
	}
	defer body.Close()
	return doc, json.NewDecoder(body).Decode(&doc)
}

// balanced waits until all cores are active, hold the shards three times where there are three cores, and lead them evenly.
func (p *processes) balanced(limit time.Duration) error {
	for deadline := time.Now().Add(limit); ; {
		doc, err := p.doc()
		if err == nil {
			err = doc.uneven(len(p.cores))
		}
		if err == nil || p.r.ctx.Err() != nil {
			return p.r.ctx.Err()
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("the cluster of %d cores is not balanced after %v: %w", len(p.cores), limit, err)
		}
		<-time.After(20 * time.Millisecond)
	}
}

// awaitEvenLeaders waits until no further shard will be handed over. Clients have to fetch the messages that they miss
// during a handover, which the generator does not do.
func (p *processes) awaitEvenLeaders(limit time.Duration) (clusterDoc, error) {
	for deadline := time.Now().Add(limit); ; <-time.After(20 * time.Millisecond) {
		doc, err := p.doc()
		if err != nil || p.r.ctx.Err() != nil {
			return doc, cmp.Or(err, p.r.ctx.Err())
		}
		least, most, all := len(doc.Shards), 0, 0
		for _, d := range doc.Nodes {
			if d.Role != "edge" {
				least, most, all = min(least, d.Leads), max(most, d.Leads), all+d.Leads
			}
		}
		if most-least <= 1 && all >= len(doc.Shards) {
			return doc, nil
		}
		if time.Now().After(deadline) {
			return doc, fmt.Errorf("after %v, nodes still lead between %d and %d shards", limit, least, most)
		}
	}
}

// uneven says what n cores lack.
func (doc clusterDoc) uneven(n int) error {
	active, fair := 0, len(doc.Shards)/n
	for _, d := range doc.Nodes {
		if d.Role == "edge" || d.State != "active" {
			continue
		}
		active++
		if d.Leads < fair*3/4 || d.Leads > fair*5/4+1 {
			return fmt.Errorf("%s leads %d of %d shards", d.Name, d.Leads, len(doc.Shards))
		}
	}
	if active != n || len(doc.Shards) == 0 {
		return fmt.Errorf("%d cores are active, %d shards known", active, len(doc.Shards))
	}
	voters := 1
	if n >= 3 {
		voters = 3
	}
	for _, s := range doc.Shards {
		if s.Leader == "" || s.Moving || len(s.Voters) != voters {
			return fmt.Errorf("shard %d: leader %q, %d voters, moving %v", s.Shard, s.Leader, len(s.Voters), s.Moving)
		}
	}
	return nil
}
