package server

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/coder/websocket"

	"muster/clients/wire"
	"muster/test/testkit"
	"muster/test/testkit/rawsocket"
)

// maxUnread is how many bytes of its log the server buffers for a reader that has stalled.
const maxUnread = 4 << 20

// loud is a server whose log the test reads itself, or does not.
type loud struct {
	t   *testing.T
	cmd *exec.Cmd
	log *os.File
	r   *bufio.Reader
	ws  string
	api string
}

func startLoud(t *testing.T, more ...string) *loud {
	t.Helper()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	l := &loud{t: t, log: r, r: bufio.NewReader(r)}
	args := []string{"serve", "--dev", "--listen", "127.0.0.1:0", "--api-listen", "127.0.0.1:0"}
	l.cmd = exec.Command(testkit.Binary(t), append(args, more...)...)
	l.cmd.Stderr = w
	if err := l.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	w.Close()
	t.Cleanup(func() {
		_ = l.cmd.Process.Kill()
		_ = l.cmd.Wait()
		r.Close()
	})
	var ws, api string
	if _, err := fmt.Sscanf(l.until("ready listen="), "ready listen=%s api=%s", &ws, &api); err != nil {
		t.Fatal(err)
	}
	l.ws, l.api = "ws://"+ws+wire.Path, "http://"+api
	return l
}

// until reads the log as far as a line that contains a text.
func (l *loud) until(text string) string {
	l.t.Helper()
	if err := l.log.SetReadDeadline(time.Now().Add(testkit.Timeout)); err != nil {
		l.t.Fatal(err)
	}
	for {
		line, err := l.r.ReadString('\n')
		if strings.Contains(line, text) {
			return line
		}
		if err != nil {
			l.t.Fatalf("no line with %q: %v", text, err)
		}
	}
}

// refused sends requests with a wrong key; each is logged with its path of 8 KiB.
func (l *loud) refused(n int) {
	l.t.Helper()
	client := http.Client{Timeout: testkit.Timeout}
	defer client.CloseIdleConnections()
	for i := range n {
		resp, err := client.Get(l.api + "/v1/users/" + strings.Repeat("x", 8<<10))
		if err != nil {
			l.t.Fatalf("request %d: %.200v", i, err)
		}
		resp.Body.Close()
		if resp.StatusCode != http.StatusUnauthorized {
			l.t.Fatalf("status %d", resp.StatusCode)
		}
	}
}

func (l *loud) stop() {
	l.t.Helper()
	if err := l.cmd.Process.Signal(syscall.SIGTERM); err != nil {
		l.t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- l.cmd.Wait() }()
	select {
	case err := <-ended:
		if err != nil {
			l.t.Errorf("after SIGTERM: %v", err)
		}
	case <-time.After(testkit.Timeout):
		l.t.Error("still running after SIGTERM")
	}
}

// A reader that stands still does not stop the server. It is told later how much it has missed.
func TestNobodyReadsTheLog(t *testing.T) {
	t.Parallel()
	l := startLoud(t)
	l.refused(3 * maxUnread / (8 << 10))
	var missing int
	_, count, _ := strings.Cut(l.until("log lines were dropped here"), " lines=")
	if _, err := fmt.Sscan(count, &missing); err != nil || missing == 0 {
		t.Errorf("missing lines: %q, %v", count, err)
	}
	resp, err := http.Get(l.api + "/metrics")
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	want := fmt.Sprintf("\nmuster_log_dropped_total %d\n", missing)
	if err != nil || !strings.Contains(string(text), want) {
		t.Errorf("/metrics has no %q", want)
	}
	l.refused(20) // unread
	l.stop()
}

// Who tries keys and tokens is in the log, behind a proxy, too.
func TestWhoIsRefused(t *testing.T) {
	t.Parallel()
	l := startLoud(t, "--trusted-proxy", "127.0.0.1")
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, l.api+"/v1/users/a", nil)
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("X-Forwarded-For", "203.0.113.1, 203.0.113.9")
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	resp.Body.Close()
	if line := l.until("status=401"); !strings.Contains(line, "client=203.0.113.9:") {
		t.Error(line)
	}

	conn := rawsocket.OpenWith(t, l.ws, &websocket.DialOptions{
		HTTPHeader: http.Header{"X-Forwarded-For": {"203.0.113.10"}},
	})
	conn.Send(`{"id":1,"connect":{"token":"x"}}`)
	if line := l.until("token was rejected"); !strings.Contains(line, "client=203.0.113.10:") {
		t.Error(line)
	}
}

// A reader that ends takes nothing with it.
func TestReaderOfTheLogEnds(t *testing.T) {
	t.Parallel()
	l := startLoud(t)
	l.log.Close()
	l.refused(3)
	l.stop()
}

// Whoever reads gets everything, to the last line.
func TestTheLogIsWhole(t *testing.T) {
	t.Parallel()
	for range 20 {
		p := testkit.Start(t, "serve", "--dev", "--data", "/dev/null")
		p.WaitLine("muster: data directory /dev/null")
		if code := p.Wait(); code != 1 {
			t.Errorf("exit code %d", code)
		}
	}
}
