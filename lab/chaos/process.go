//go:build linux

package chaos

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"muster/lab/launch"
)

// node is one server of the campaign, across restarts of its process.
type node struct {
	nodeSpec
	program string // path of the binary; "" means this one
	args    []string
	crashed func(Failure) // called when the process exits unexpectedly
	logFile string

	mu       sync.Mutex
	process  *launch.Process // the most recent one; nil before the first start
	logHeld  *sync.Mutex     // while it is locked, the output of process is not read
	mayExit  bool            // the current fault allows the process to exit
	stopping bool            // the campaign is stopping the process
	clusters []string        // cluster IDs that the node has reported

	reportedPID int // see recordStuckStarts
}

// command returns a command that runs program in the network namespace ns. Empty strings mean this process's binary
// and namespace. Start it with Detach, so that only the campaign gets Ctrl-C.
func command(program, ns string, args ...string) *exec.Cmd {
	cmd := launch.Command(program, args...)
	if ns != "" && cmd.Err == nil {
		cmd = launch.Command("ip", append([]string{"netns", "exec", ns}, cmd.Args...)...)
	}
	cmd.Env = append(cmd.Env, "NO_PROXY=*") // all peers are on this machine
	return cmd
}

// start starts the server without waiting until it is ready.
func (n *node) start() error {
	if err := os.MkdirAll(filepath.Dir(n.logFile), 0o755); err != nil {
		return err
	}
	log, err := os.OpenFile(n.logFile, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	held := &sync.Mutex{}
	n.mu.Lock() // keeps the callbacks waiting until n.process is set
	defer n.mu.Unlock()
	process, err := launch.Start(command(n.program, n.ns, n.args...), launch.Options{
		Detach:    true,
		KeepLines: keptLines,
		OnLine: func(line string) bool {
			held.Lock()
			defer held.Unlock()
			return n.copyLine(log, line)
		},
		OnExit: func(p *launch.Process) { n.recordExit(log, p) },
	})
	if err != nil {
		log.Close()
		return fmt.Errorf("start %s: %w", n.name, err)
	}
	n.process = process
	n.logHeld = held
	n.stopping = false
	return nil
}

var clusterIDPattern = regexp.MustCompile(`"data directory open".* cluster=([0-9A-Za-z-]+)`)

// requestLine identifies the log lines about API requests, which are too many to keep.
const requestLine = " level=INFO msg=api "

// copyLine writes a line of output to the log, and reports whether it was worth keeping.
func (n *node) copyLine(log io.Writer, line string) bool {
	if strings.Contains(line, requestLine) {
		return false
	}
	fmt.Fprintln(log, line)
	if m := clusterIDPattern.FindStringSubmatch(line); m != nil {
		n.recordClusterID(m[1])
	}
	return true
}

// recordExit ends the log, and reports the exit if it was unexpected.
func (n *node) recordExit(log io.WriteCloser, p *launch.Process) {
	fmt.Fprintf(log, "--- %v: the process exited: %v\n", time.Now().Format(time.RFC3339Nano), p.Cmd.ProcessState)
	log.Close()
	n.mu.Lock()
	expected := n.stopping || n.mayExit
	n.mu.Unlock()
	if !expected {
		n.crashed(n.failure(p.Cmd.ProcessState))
	}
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

// latest returns the node's most recent process, or nil before its first start.
func (n *node) latest() *launch.Process {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.process
}

// running reports whether the node's process is running.
func (n *node) running() bool {
	p := n.latest()
	return p != nil && p.Running()
}

func (n *node) pid() int {
	if p := n.latest(); p != nil {
		return p.PID()
	}
	return 0
}

// awaitReady waits until the current process logs that it is ready.
func (n *node) awaitReady(ctx context.Context) error {
	p := n.latest()
	if p == nil {
		return fmt.Errorf("%s has not been started", n.name)
	}
	switch _, _, err := p.WaitReady(ctx); {
	case errors.Is(err, launch.ErrExited):
		return fmt.Errorf("%s exited: %s", n.name, n.failure(nil).lastLine())
	case err != nil:
		return fmt.Errorf("%s is not ready: %w: %s", n.name, err, n.failure(nil).lastLine())
	}
	return nil
}

func (n *node) signal(sig syscall.Signal) {
	if p := n.latest(); p != nil {
		_ = p.Signal(sig) // fails only if it has exited
	}
}

// beginStop returns the running process, whose exit then does not count as a crash. It returns nil if there is none.
func (n *node) beginStop() *launch.Process {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.process == nil || !n.process.Running() {
		return nil
	}
	n.stopping = true
	return n.process
}

// kill sends SIGKILL and waits for the process to exit.
func (n *node) kill() {
	if p := n.beginStop(); p != nil {
		p.Kill()
	}
}

// stop sends SIGTERM and waits for the process to exit. It kills the process after limit.
func (n *node) stop(limit time.Duration) error {
	p := n.beginStop()
	if p == nil {
		return nil
	}
	n.signal(syscall.SIGTERM)
	if !p.WaitOrKill(limit) {
		return fmt.Errorf("%s did not stop in %v after SIGTERM", n.name, limit)
	}
	if code := p.Cmd.ProcessState.ExitCode(); code != 0 {
		return fmt.Errorf("%s exited with code %d after SIGTERM", n.name, code)
	}
	return nil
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
	second, err := launch.Start(command(n.program, n.ns, append(args, more...)...), launch.Options{Detach: true})
	if err != nil {
		return err
	}
	cancelKill := context.AfterFunc(ctx, second.Kill)
	err = second.Wait()
	output := strings.Join(second.Lines(), "\n")
	if killed := !cancelKill(); killed {
		return fmt.Errorf("a second process of %s was not rejected: %s", n.name, output)
	}
	if err == nil || !strings.Contains(output, why) {
		return fmt.Errorf("a second process of %s exited with %v: %s", n.name, err, output)
	}
	return nil
}
