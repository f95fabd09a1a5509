package node_test

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"muster/actors/link"
	"muster/edge/auth"
	"muster/edge/pusher"
	"muster/node"
)

const pusherScripts = "testdata/pusher"

// nodeJS is a program that has Pusher's packages, and a few minutes.
func nodeJS(t *testing.T, args ...string) *exec.Cmd {
	if _, err := os.Stat(pusherScripts + "/node_modules"); err != nil {
		t.Fatalf("run `npm ci` in node/%s, as `make test-more` does: %v", pusherScripts, err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
	t.Cleanup(cancel)
	run := exec.CommandContext(ctx, "node", args...)
	run.Dir = pusherScripts
	return run
}

func portOf(n *node.Node) int { return n.Addr().(*net.TCPAddr).Port }

// runScript runs one of testdata/pusher against the nodes that begin starts. See app.js there.
func runScript(t *testing.T, script string, begin func(node.Config) node.Cluster) {
	run, errors := nodeJS(t, script), new(bytes.Buffer)
	run.Stderr = errors
	to, from := json.NewEncoder(must(run.StdinPipe())), bufio.NewScanner(must(run.StdoutPipe()))
	must(0, run.Start())
	if from.Scan() {
		cfg := pusherConfig()
		cfg.PusherWebhook, cfg.PusherWebhookEvents = from.Text(), pusher.WebhookEvents
		cfg.GraceSilence, cfg.GraceGone = 2*time.Minute, 2*time.Minute // no grace ends, however busy the machine is
		nodes := begin(cfg)
		defer nodes.Stop()
		var ports []int
		for _, n := range nodes {
			ports = append(ports, portOf(n))
		}
		to.Encode(map[string]any{
			"key": cfg.PusherKey, "secret": cfg.PusherSecret, "ports": ports, "channels": channelOfEachShard(),
		})
		for from.Scan() {
			if from.Text() == "kill" {
				nodes[0].Kill()
				to.Encode("killed")
			}
		}
	}
	if err := run.Wait(); err != nil {
		t.Errorf("%s: %v\n%s", script, err, errors)
	}
}

func channelOfEachShard() (names [link.Shards]string) {
	for i, left := 0, len(names); left > 0; i++ {
		name := fmt.Sprint("presence-", i)
		if at := &names[link.ShardOf(auth.DefaultApp, link.KindRoom, link.ChannelRoom(name))]; *at == "" {
			*at, left = name, left-1
		}
	}
	return names
}

//muster:needs the npm packages in testdata/pusher
func TestPusherPackages(t *testing.T) {
	t.Parallel()
	runScript(t, "features.js", func(cfg node.Config) node.Cluster { return node.Cluster{start(t, cfg)} })
}

//muster:needs the npm packages in testdata/pusher
//muster:race release runs a whole cluster in one process
func TestPusherPackagesOutliveACore(t *testing.T) {
	t.Parallel() // it waits
	runScript(t, "failover.js", func(cfg node.Config) node.Cluster {
		return must(node.StartCluster(t.Context(), 3, cfg))
	})
}

// The examples of docs/reference/pusher.md: the first triggers what each of the others prints.
//
//muster:needs the npm packages in testdata/pusher
func TestPusherGuide(t *testing.T) {
	t.Parallel()
	n := start(t, node.Config{Dev: true, Pusher: true})
	text := strings.ReplaceAll(string(must(os.ReadFile("../docs/reference/pusher.md"))), "8000", fmt.Sprint(portOf(n)))
	examples := regexp.MustCompile("(?s)\n```js\n(.*?)\n```").FindAllStringSubmatch(text, -1)
	if len(examples) != 3 {
		t.Fatalf("%d examples, want 3", len(examples))
	}
	var printed []*bufio.Scanner
	for _, example := range examples[1:] {
		run := nodeJS(t, "--input-type=module", "-e", example[1])
		run.Stderr = t.Output()
		printed = append(printed, bufio.NewScanner(must(run.StdoutPipe())))
		must(0, run.Start())
		defer run.Wait()
		defer run.Process.Kill()
	}
	dev := pusherApp{t, n, "dev", "dev"}
	dev.until("/channels/news", "info=subscription_count", `{"occupied":true,"subscription_count":2}`)
	if out, err := nodeJS(t, "--input-type=module", "-e", examples[0][1]).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for i, lines := range printed {
		if lines.Scan(); lines.Text() != "It works" {
			t.Errorf("example %d prints %q", i+2, lines.Text())
		}
	}
}
