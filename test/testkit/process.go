package testkit

import (
	"context"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"muster/lab/launch"
)

// Process is a running program whose standard output and standard error are collected line by line.
type Process struct {
	Cmd     *exec.Cmd
	Timeout time.Duration // for WaitLine and Wait

	t     testing.TB
	child *launch.Process
}

// Start starts muster with the given arguments.
func Start(t testing.TB, args ...string) *Process {
	t.Helper()
	cmd := exec.Command(Binary(t), args...)
	// A killed server leaves its temporary data behind. Other commands need the shared TMPDIR for their lock files.
	if len(args) > 0 && args[0] == "serve" {
		cmd.Env = append(cmd.Environ(), "TMPDIR="+t.TempDir())
	}
	return StartCommand(t, cmd)
}

// StartCommand starts any program. It is killed when the test ends or, on Linux, when the test binary dies.
func StartCommand(t testing.TB, cmd *exec.Cmd) *Process {
	t.Helper()
	child, err := launch.Start(cmd, launch.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(child.Kill)
	return &Process{Cmd: cmd, Timeout: Timeout, t: t, child: child}
}

// Serve starts `muster serve --dev` on free ports, waits until it is ready, and returns its WebSocket URL and the base
// URL of its HTTP API.
func Serve(t testing.TB, args ...string) (p *Process, url, api string) {
	t.Helper()
	p = Start(t, slices.Concat(
		[]string{"serve", "--dev", "--listen", "127.0.0.1:0", "--api-listen", "127.0.0.1:0", "--node-name", "n1"},
		args)...)
	clients, apiAddress := p.WaitReady()
	return p, "ws://" + clients + "/v1/ws", "http://" + apiAddress
}

// WaitReady waits until a server is ready and returns the addresses of its client listener and its HTTP API.
func (p *Process) WaitReady() (clients, api string) {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), p.Timeout)
	defer cancel()
	clients, api, err := p.child.WaitReady(ctx)
	if err != nil {
		p.t.Fatalf("no ready line within %v: %v:\n%s", p.Timeout, err, p.Output())
	}
	return clients, api
}

// Lines returns the output so far.
func (p *Process) Lines() []string { return p.child.Lines() }

// Output returns the output so far as one string.
func (p *Process) Output() string { return strings.Join(p.Lines(), "\n") }

// LastLine returns the most recent line of output, or "" if there is none.
func (p *Process) LastLine() string {
	if lines := p.Lines(); len(lines) > 0 {
		return lines[len(lines)-1]
	}
	return ""
}

// WaitLine returns the first line of output that contains text, waiting for it if necessary.
func (p *Process) WaitLine(text string) string {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), p.Timeout)
	defer cancel()
	line, err := p.child.WaitLine(ctx, text)
	if err != nil {
		p.t.Fatalf("no line with %q within %v: %v:\n%s", text, p.Timeout, err, p.Output())
	}
	return line
}

// Signal sends a signal to the process.
func (p *Process) Signal(sig syscall.Signal) {
	p.t.Helper()
	if err := p.child.Signal(sig); err != nil {
		p.t.Fatal(err)
	}
}

// Kill sends SIGKILL, unless the process has already exited, and waits for it to exit.
func (p *Process) Kill() { p.child.Kill() }

// Wait waits for the process to exit and returns its exit code.
func (p *Process) Wait() int {
	p.t.Helper()
	return p.WaitWithin(p.Timeout)
}

// WaitWithin is Wait with an explicit timeout.
func (p *Process) WaitWithin(timeout time.Duration) int {
	p.t.Helper()
	select {
	case <-p.child.Done():
	case <-time.After(timeout):
		p.t.Fatalf("the process is still running after %v:\n%s", timeout, p.Output())
	}
	return p.Cmd.ProcessState.ExitCode()
}
