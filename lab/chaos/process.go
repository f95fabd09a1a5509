//go:build linux

package chaos

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"
)

// starter starts processes from one OS thread that lives as long as the campaign, because the kernel kills them when
// that thread ends.
type starter struct{ work chan func() }

func newStarter() *starter {
	s := &starter{work: make(chan func())}
	go func() {
		runtime.LockOSThread()
		for f := range s.work {
			f()
		}
	}()
	return s
}

func (s *starter) start(cmd *exec.Cmd) error {
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL, Setpgid: true} // only the campaign gets ^C
	done := make(chan error)
	s.work <- func() { done <- cmd.Start() }
	return <-done
}

func (s *starter) close() { close(s.work) }

// node is one server of the campaign, across restarts of its process.
type node struct {
	nodeSpec
	program  string // path of the binary; "" means this one
	args     []string
	starter  *starter
	crashed  func(Failure) // called when the process exits unexpectedly
	logFile  string
	mayExit  bool // the current fault allows the process to exit
	mu       sync.Mutex
	cmd      *exec.Cmd
	log      *logPipe
	ended    chan struct{}
	ready    chan struct{} // closed when the process logs "ready"
	stopping bool          // the campaign is stopping the process
	clusters []string      // cluster IDs that the node has reported
	tail     []string      // the last lines of its log

	reportedPID int // see recordStuckStarts
}

// musterCommand returns a command that runs program in the network namespace ns. Empty strings mean this process's
// binary and namespace.
func musterCommand(program, ns string, args ...string) (*exec.Cmd, error) {
	exe, err := os.Executable()
	if err != nil {
		return nil, err
	}
	line := append([]string{cmp.Or(program, exe)}, args...)
	if ns != "" {
		line = append([]string{"ip", "netns", "exec", ns}, line...)
	}
	cmd := exec.Command(line[0], line[1:]...)
	cmd.Env = slices.DeleteFunc(os.Environ(), func(kv string) bool { return strings.HasPrefix(kv, "MUSTER_") })
	cmd.Env = append(cmd.Env, "NO_PROXY=*") // all peers are on this machine
	return cmd, nil
}

// start starts the server without waiting until it is ready.
func (n *node) start() error {
	cmd, err := musterCommand(n.program, n.ns, n.args...)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(n.logFile), 0o755); err != nil {
		return err
	}
	log, err := os.OpenFile(n.logFile, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	stderr, err := cmd.StderrPipe()
	if err == nil {
		err = n.starter.start(cmd)
	}
	if err != nil {
		log.Close()
		return fmt.Errorf("start %s: %w", n.name, err)
	}
	ended, ready, unread := make(chan struct{}), make(chan struct{}), &logPipe{ReadCloser: stderr}
	n.mu.Lock()
	n.log = unread
	n.cmd, n.ended, n.ready, n.stopping, n.tail = cmd, ended, ready, false, nil
	n.mu.Unlock()
	go func() {
		n.copyLog(unread, log, ready)
		err := cmd.Wait()
		fmt.Fprintf(log, "--- %v: the process exited: %v\n", time.Now().Format(time.RFC3339Nano), err)
		log.Close()
		n.mu.Lock()
		surprise := !n.stopping && !n.mayExit
		n.mu.Unlock()
		if surprise {
			n.crashed(n.failure(cmd.ProcessState))
		}
		close(ended) // last, so that whoever waits for the exit finds it recorded
	}()
	return nil
}

var clusterIDPattern = regexp.MustCompile(`"data directory open".* cluster=([0-9A-Za-z-]+)`)

// requestLine identifies the log lines about API requests, which are too many to keep.
const requestLine = " level=INFO msg=api "

func (n *node) copyLog(r io.Reader, log io.Writer, ready chan struct{}) {
	lines := bufio.NewScanner(r)
	lines.Buffer(nil, 1<<20)
	for isReady := false; lines.Scan(); {
		line := lines.Text()
		if strings.Contains(line, requestLine) {
			continue
		}
		fmt.Fprintln(log, line)
		if m := clusterIDPattern.FindStringSubmatch(line); m != nil {
			n.recordClusterID(m[1])
		}
		n.mu.Lock()
		if n.tail = append(n.tail, line); len(n.tail) > keptLines {
			n.tail = n.tail[1:]
		}
		n.mu.Unlock()
		if !isReady && strings.HasPrefix(line, "ready ") {
			isReady = true
			close(ready)
		}
	}
	_, _ = io.Copy(log, r)
}

// recordClusterID records a cluster ID that the node has reported.
func (n *node) recordClusterID(cluster string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if cluster != "" && !slices.Contains(n.clusters, cluster) {
		n.clusters = append(n.clusters, cluster)
	}
}

// clusterIDs returns all cluster IDs that the node has reported.
func (n *node) clusterIDs() []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Clone(n.clusters)
}

func (n *node) resetClusterIDs() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.clusters = nil
}

// running reports whether the node's process is running.
func (n *node) running() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.cmd == nil {
		return false
	}
	select {
	case <-n.ended:
		return false
	default:
		return true
	}
}

func (n *node) pid() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.cmd == nil {
		return 0
	}
	return n.cmd.Process.Pid
}

// awaitReady waits until the current process logs that it is ready.
func (n *node) awaitReady(ctx context.Context) error {
	n.mu.Lock()
	ready, ended := n.ready, n.ended
	n.mu.Unlock()
	select {
	case <-ready:
		return nil
	case <-ended:
		return fmt.Errorf("%s exited: %s", n.name, n.failure(nil).lastLine())
	case <-ctx.Done():
		return fmt.Errorf("%s is not ready: %w: %s", n.name, ctx.Err(), n.failure(nil).lastLine())
	}
}

func (n *node) signal(sig syscall.Signal) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.cmd != nil {
		_ = n.cmd.Process.Signal(sig)
	}
}

// kill sends SIGKILL and waits for the process to exit.
func (n *node) kill() {
	if !n.running() {
		return
	}
	n.mu.Lock()
	n.stopping = true
	ended := n.ended
	n.mu.Unlock()
	n.signal(syscall.SIGKILL)
	<-ended
}

// stop sends SIGTERM and waits for the process to exit. It kills the process after limit.
func (n *node) stop(limit time.Duration) error {
	if !n.running() {
		return nil
	}
	n.mu.Lock()
	n.stopping = true
	ended, cmd := n.ended, n.cmd
	n.mu.Unlock()
	n.signal(syscall.SIGTERM)
	select {
	case <-ended:
		if code := cmd.ProcessState.ExitCode(); code != 0 {
			return fmt.Errorf("%s exited with code %d after SIGTERM", n.name, code)
		}
		return nil
	case <-time.After(limit):
		n.kill()
		return fmt.Errorf("%s did not stop in %v after SIGTERM", n.name, limit)
	}
}

// allowExit sets whether the process may exit by itself without counting as a crash.
func (n *node) allowExit(allowed bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.mayExit = allowed
}

// startDuplicate starts a second process of the node, by default on the same data directory. It returns nil if that
// process fails with why in its output.
func (n *node) startDuplicate(ctx context.Context, why string, more ...string) error {
	ctx, cancel := context.WithTimeout(ctx, stopTimeout)
	defer cancel()
	p := n.nodeSpec
	args := append(slices.Clone(n.args), "--listen", p.addr(0), "--api-listen", p.addr(0))
	if p.role != single {
		args = append(args, "--gossip-port", fmt.Sprint(p.ports.gossip+100),
			"--actor-port", fmt.Sprint(p.ports.actor+100), "--raft-port", fmt.Sprint(p.ports.raft+100))
	}
	cmd, err := musterCommand(n.program, n.ns, append(args, more...)...)
	if err != nil {
		return err
	}
	var stderr strings.Builder
	cmd.Stderr = &stderr
	if err := n.starter.start(cmd); err != nil {
		return err
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	select {
	case err := <-ended:
		var exit *exec.ExitError
		if errors.As(err, &exit) && strings.Contains(stderr.String(), why) {
			return nil
		}
		return fmt.Errorf("a second process of %s exited with %v: %s", n.name, err, stderr.String())
	case <-ctx.Done():
		_ = cmd.Process.Kill()
		<-ended
		return fmt.Errorf("a second process of %s was not rejected: %s", n.name, stderr.String())
	}
}
