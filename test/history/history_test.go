//go:build history

package history

import (
	"context"
	"flag"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"muster/test/testkit"
)

var (
	size        = flag.Int64("megabytes", 5000, "megabytes of message text to load")
	reclaimWait = flag.Duration("reclaim", 10*time.Minute, "time allowed for reclaiming the space of deleted rooms")

	locationOnly = flag.Bool("location", false, "only compare scheduled backups in a bucket with a backup to a file")
)

const (
	rooms       = 1000
	writers     = 32
	roomsAtOnce = 4
	readers     = 4

	maxIncrement = 0.1 // of the full backup's time and size
	maxDiskUse   = 1.3 // times the live data
)

// campaign is a cluster of three nodes and the record of what it has acknowledged.
type campaign struct {
	t       *testing.T
	cluster *testkit.Cluster
	nodes   []*testkit.Member
	client  *client
	ledger  *ledger
	began   time.Time
}

// backup is a backup file and what restoring it must produce.
type backup struct {
	file  string
	bytes int64
	took  time.Duration
	want  *ledger
}

// TestHistory runs the campaign. A missed ratio fails it but does not stop it.
func TestHistory(t *testing.T) {
	if *size < 30 {
		t.Fatal("load at least 30 megabytes, so that every room has messages")
	}
	c := startCampaign(t)
	c.load(*size * 1e6)
	if *locationOnly {
		source := backup{file: filepath.Join(t.TempDir(), "source.backup"), want: c.ledger}
		c.run("backup", source.file, "--api", c.nodes[0].API)
		c.nodes[0].Kill()
		c.useLocation(source)
		return
	}
	c.grow()
	replaced := c.replaceNode()

	full := c.backUp(replaced, "full")
	c.load(c.ledger.textBytes() / 100)
	increment := c.backUp(replaced, "incremental", "--incremental", full.file)
	c.expectBelow("incremental / full backup time", float64(increment.took)/float64(full.took), maxIncrement)
	c.expectBelow("incremental / full backup size", float64(increment.bytes)/float64(full.bytes), maxIncrement)
	c.report("verified both backups in %v", c.run("verify", full.file, increment.file))

	c.restore(full.want, full.file)
	restored := c.restore(increment.want, full.file, increment.file)
	c.must(os.Remove(increment.file))
	c.useLocation(full)

	c.endHalf(float64(restored.tables) / float64(increment.want.textBytes()))
}

// startCampaign starts the first node. Loading it alone and then adding the others takes a fraction of the CPU time of
// replicating every message.
func startCampaign(t *testing.T) *campaign {
	c := &campaign{
		t: t, cluster: testkit.NewCluster(t), client: &client{}, ledger: newLedger(rooms), began: time.Now(),
	}
	t.Cleanup(c.reportLogs)
	c.addNode("n1")
	c.cluster.Join = c.nodes[0].Gossip
	c.inParallel(rooms, func(ctx context.Context, i int) error {
		body := fmt.Sprintf(`{"room":%q,"members":["ann","bob"]}`, roomName(i))
		return c.client.call(ctx, http.MethodPost, "/v1/rooms", body, nil)
	})
	c.report("created %d rooms", rooms)
	return c
}

func (c *campaign) addNode(name string) {
	m := c.cluster.Add(name, "--data", c.t.TempDir())
	c.cluster.Start(m)
	m.WaitReady()
	c.nodes, c.client.apis = append(c.nodes, m), append(c.client.apis, m.API)
}

// grow adds two nodes and waits until they have copied the history.
func (c *campaign) grow() {
	begin := time.Now()
	c.addNode("n2")
	c.addNode("n3")
	c.awaitSafeToStop(c.nodes[0])
	c.report("grew to three nodes in %v; n2 uses %v", since(begin), measureDisk(c.t, c.nodes[1].Data()))
}

// reportLogs prints the end of each node's log if the campaign failed, without the requests that were retried.
func (c *campaign) reportLogs() {
	if !c.t.Failed() {
		return
	}
	for _, m := range c.nodes {
		lines := slices.DeleteFunc(slices.Clone(m.Lines()), func(line string) bool {
			return strings.Contains(line, " msg=api ")
		})
		for _, line := range lines[max(0, len(lines)-5):] {
			c.report("log of %s: %s", m.Name, line)
		}
	}
}

// load adds about so many bytes of text, spread evenly over the rooms. It fills a few rooms at a time, which needs less
// compaction than writing to all of them at once.
func (c *campaign) load(bytes int64) {
	begin, retries, messages := time.Now(), c.client.retries.Load(), int(bytes/messageBytes)
	c.inParallel(messages, func(ctx context.Context, i int) error {
		if i > 0 && i%(500_000_000/messageBytes) == 0 {
			c.report("loading: %s", megabytes(int64(i)*messageBytes))
		}
		return c.ledger.send(ctx, c.client, roomName(i*(rooms/roomsAtOnce)/messages*roomsAtOnce+i%roomsAtOnce))
	})
	c.report("loaded %s in %d messages in %v, with %d retries; n1 uses %v", megabytes(bytes), messages, since(begin),
		c.client.retries.Load()-retries, measureDisk(c.t, c.nodes[0].Data()))
}

// replaceNode erases a node's disk under writes, and waits until it is safe to stop another node.
func (c *campaign) replaceNode() *testkit.Member {
	replaced, other := c.nodes[2], c.nodes[0]
	c.awaitSafeToStop(replaced)
	writing, stop := context.WithCancel(c.t.Context())
	defer stop()
	var writes errgroup.Group
	var took []time.Duration
	writes.Go(func() error {
		for tick := time.Tick(20 * time.Millisecond); writing.Err() == nil; <-tick {
			begin := time.Now()
			if err := c.ledger.send(c.t.Context(), c.client, roomName(len(took)%rooms)); err != nil {
				return err
			}
			took = append(took, since(begin))
		}
		return nil
	})

	begin := time.Now()
	replaced.Kill()
	c.must(os.RemoveAll(replaced.Data()))
	c.cluster.Start(replaced)
	c.awaitSafeToStop(other)
	replaced.WaitReady()
	stop()
	c.must(writes.Wait())
	slices.Sort(took)
	c.report("replaced %s in %v; it uses %v", replaced.Name, since(begin), measureDisk(c.t, replaced.Data()))
	c.report("all %d writes during the replacement succeeded: p50 %v, p99 %v, max %v",
		len(took), took[len(took)/2], took[len(took)*99/100], took[len(took)-1])
	return replaced
}

func (c *campaign) awaitSafeToStop(m *testkit.Member) {
	c.run("safe-to-stop", m.Name, "--wait", "30m", "--api", c.nodes[0].API)
}

// backUp takes a backup from one node. That node reads its own replicas, so restoring the backup checks them too.
func (c *campaign) backUp(from *testkit.Member, kind string, flags ...string) backup {
	c.awaitSafeToStop(c.nodes[0]) // the other two have caught up
	b := backup{file: filepath.Join(from.Dir, kind+".backup"), want: c.ledger.clone()}
	b.took = c.run(append([]string{"backup", b.file, "--api", from.API}, flags...)...)
	info, err := os.Stat(b.file)
	c.must(err)
	b.bytes = info.Size()
	c.report("%s backup: %s in %v, of %s of text", kind, megabytes(b.bytes), b.took, megabytes(b.want.textBytes()))
	return b
}

// restore restores backups, compares the result with want and deletes it. It returns the restored directory's size.
func (c *campaign) restore(want *ledger, files ...string) diskUse {
	dir := filepath.Join(c.t.TempDir(), "restored")
	took := c.run(slices.Concat([]string{"restore"}, files, []string{"--data", dir})...)
	use := measureDisk(c.t, dir)
	c.report("restored %d backup files in %v to %v", len(files), took, use)
	server, _, api := testkit.Serve(c.t, "--data", dir, "--log-level", "warn")
	c.compare(want, &client{apis: []string{api}})
	server.Kill()
	c.must(os.RemoveAll(dir))
	return use
}

// endHalf deletes every second room and waits for the nodes to shrink. compression is the size of the tables that hold
// one byte of text in a freshly restored store. Comparing with uncompressed text would pass without any reclaiming.
func (c *campaign) endHalf(compression float64) {
	before, begin := measureDisk(c.t, c.nodes[0].Data()), time.Now()
	c.inParallel(rooms/2, func(ctx context.Context, i int) error {
		return c.client.call(ctx, http.MethodDelete, "/v1/rooms/"+roomName(2*i), "", nil)
	})
	for i := range rooms / 2 {
		delete(c.ledger.rooms, roomName(2*i))
	}
	live := compression * float64(c.ledger.textBytes())
	c.report("deleted %d rooms in %v; %s of text is left, which is %s when stored; n1 used %v",
		rooms/2, since(begin), megabytes(c.ledger.textBytes()), megabytes(int64(live)), before)

	uses := make([]diskUse, len(c.nodes))
	var ratio float64
	for tick := time.Tick(time.Second); ; <-tick {
		ratio = 0
		for i, m := range c.nodes {
			uses[i] = measureDisk(c.t, m.Data())
			ratio = max(ratio, float64(uses[i].counted())/live)
		}
		if ratio < maxDiskUse || time.Since(begin) > *reclaimWait {
			break
		}
	}
	for i, m := range c.nodes {
		c.report("%v after the first deletion, %s uses %v", since(begin), m.Name, uses[i])
	}
	c.expectBelow("largest node's disk use / live data", ratio, maxDiskUse)
	c.compare(c.ledger, c.client)
}

func (c *campaign) compare(want *ledger, with *client) {
	begin := time.Now()
	if err := want.compare(c.t.Context(), with); err != nil {
		c.t.Errorf("the history differs from what was acknowledged: %v", err)
		return
	}
	c.report("all %d rooms have exactly the acknowledged history (%s, read in %v)",
		len(want.rooms), megabytes(want.textBytes()), since(begin))
}

func (c *campaign) expectBelow(what string, ratio, limit float64) {
	result := "ok"
	if ratio >= limit {
		result = "MISSED"
		c.t.Fail()
	}
	c.report("%s: %s = %.3f, limit %g", result, what, ratio, limit)
}

// inParallel calls f with 0 to n-1 from several goroutines, and stops the campaign at the first error.
func (c *campaign) inParallel(n int, f func(ctx context.Context, i int) error) {
	c.t.Helper()
	group, ctx := errgroup.WithContext(c.t.Context())
	group.SetLimit(writers)
	for i := 0; i < n && ctx.Err() == nil; i++ {
		group.Go(func() error { return f(ctx, i) })
	}
	c.must(group.Wait())
}

// run runs a muster command that must succeed, and returns how long it took.
func (c *campaign) run(args ...string) time.Duration {
	c.t.Helper()
	begin := time.Now()
	if out, err := testkit.Run(c.t, args...); err != nil {
		c.t.Fatalf("muster %s: %v\n%s", args[0], err, out)
	}
	return since(begin)
}

func (c *campaign) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c *campaign) report(format string, args ...any) {
	fmt.Fprintf(c.t.Output(), "%5.0f s  %s\n", time.Since(c.began).Seconds(), fmt.Sprintf(format, args...))
}

func since(begin time.Time) time.Duration { return time.Since(begin).Round(time.Millisecond) }
