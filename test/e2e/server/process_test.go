package server

import (
	"flag"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"muster/node"
	"muster/test/testkit"
)

// realTime runs the test of a silent client with the default times (46 s).
var realTime = flag.Bool("real-time", false, "run with the default ping and grace instead of short ones")

// A client that is stopped says nothing any more: offline within ping + pong + grace,
// and right again when it goes on.
func TestSilentClient(t *testing.T) {
	t.Parallel()
	cfg := node.Config{Dev: true, Ping: 2 * time.Second, Pong: 3 * time.Second, GraceSilence: time.Second}
	bound := 10 * time.Second // their sum, and time for a busy machine
	if *realTime {
		cfg, bound = node.Config{Dev: true}, 46*time.Second
	}
	s := testkit.StartNode(t, cfg)
	w := testkit.Connect(t, s.URL(), "walt", "w", "web", `"watch":["sid"]`)
	client := testkit.Start(t, "watch", "walt", "--as", "sid", "--url", s.URL())
	w.Expect(`sid online {"bot":"online"}`)
	client.WaitLine("walt online")

	client.Signal(syscall.SIGSTOP)
	stopped := time.Now()
	var v testkit.View
	w.AwaitWithin(bound, "offline of the silent client", func() bool {
		if len(w.Views) == 0 {
			return false
		}
		v, w.Views = w.Views[0], w.Views[1:]
		return true
	})
	if v.String() != "sid offline timeout" {
		t.Errorf("view %q", v)
	}
	t.Logf("offline %v after SIGSTOP", time.Since(stopped).Round(time.Millisecond))

	client.Signal(syscall.SIGCONT)
	w.AwaitWithin(25*time.Second, "return", func() bool { return len(w.Views) > 0 })
	w.Expect(`sid online {"bot":"online"}`)
}

func TestDrainSendsClientsAway(t *testing.T) {
	t.Parallel()
	p, url, _ := testkit.Serve(t, "--drain-window", "2s")
	d, _, err := testkit.Dial(t, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	d.Send(`{"id":1,"connect":{"token":"` + testkit.Token(t, "ann") + `","device_id":"d"}}`)
	d.Await("session", func() bool { return d.Session != "" })
	p.Signal(syscall.SIGTERM)
	d.Await("reconnect push", func() bool {
		for _, r := range d.Frames {
			if r.Push != nil && r.Push.Reconnect != nil && r.Push.Reconnect.Code == 4011 {
				return true
			}
		}
		return false
	})
	d.Drop()
	if code := p.Wait(); code != 0 {
		t.Errorf("exit code %d", code)
	}
}

func TestSecondSignalStopsAtOnce(t *testing.T) {
	t.Parallel()
	p, url, _ := testkit.Serve(t, "--drain-window", "5m")
	d, _, err := testkit.Dial(t, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	d.Send(`{"id":1,"connect":{"token":"` + testkit.Token(t, "ann") + `","device_id":"d"}}`)
	d.Await("session", func() bool { return d.Session != "" })
	p.Signal(syscall.SIGINT)
	p.WaitLine("draining")
	p.Signal(syscall.SIGINT)
	if code := p.Wait(); code != 0 {
		t.Errorf("exit code %d", code)
	}
}

func TestPortInUse(t *testing.T) {
	t.Parallel()
	s := testkit.StartNode(t, node.Config{Dev: true})
	for _, flag := range []string{"--listen", "--api-listen"} {
		args := []string{
			"serve",
			"--dev",
			"--listen",
			"127.0.0.1:0",
			"--api-listen",
			"127.0.0.1:0",
			flag,
			s.Addr().String(),
		}
		p := testkit.Start(t, args...)
		p.WaitLine("is in use by another program")
		if code := p.Wait(); code != 1 {
			t.Errorf("%s: exit code %d", flag, code)
		}
	}
}

func TestDevSaysWhatItMeans(t *testing.T) {
	t.Parallel()
	p, _, api := testkit.Serve(t)
	for _, want := range []string{
		"this machine only", "demo       http://127.0.0.1:", api + "/console/", "muster token alice",
		"well known", "everyone sees everything", "deleted on exit",
	} {
		p.WaitLine(want)
	}
	e := testkit.Start(t, "explain", "ann", "--api", api)
	e.WaitLine("ann")
	if code := e.Wait(); code != 0 {
		t.Errorf("explain: exit code %d", code)
	}
	_, dir, _ := strings.Cut(p.WaitLine("data       "), "data       ")
	dir, _, _ = strings.Cut(dir, ",")
	if _, err := os.Stat(dir); err != nil {
		t.Errorf("the temporary directory: %v", err)
	}
	p.Signal(syscall.SIGTERM)
	if code := p.Wait(); code != 0 {
		t.Errorf("exit code %d: %q", code, p.Lines())
	}
	if _, err := os.Stat(dir); err == nil {
		t.Errorf("%s is still there", dir)
	}
}

func TestWatchPrintsOneLinePerChange(t *testing.T) {
	t.Parallel()
	s := testkit.StartNode(t, node.Config{Dev: true})
	w := testkit.Start(t, "watch", "ann", "bob", "--url", s.URL())
	w.WaitLine("ann offline")
	w.WaitLine("bob offline")
	d := testkit.Connect(t, s.URL(), "ann", "d", "mobile")
	w.WaitLine("devices=mobile=online")
	d.Send(`{"id":2,"status":{"state":"busy","text":"in a call"}}`)
	w.WaitLine(`text="in a call"`)
	w.Signal(syscall.SIGINT)
	if code := w.Wait(); code != 0 {
		t.Errorf("exit code %d: %q", code, w.Lines())
	}
}
