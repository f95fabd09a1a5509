package testkit

import (
	"bufio"
	"io"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
)

// Process is a running program whose standard output and standard error are collected line by line.
type Process struct {
	Cmd     *exec.Cmd
	Timeout time.Duration // for WaitLine and Wait

	t       testing.TB
	mu      sync.Mutex
	lines   []string
	newLine chan struct{}
	done    chan struct{} // closed after the process has exited and all its output is in lines
}

// Start starts muster with the given arguments.
func Start(t testing.TB, args ...string) *Process {
	t.Helper()
	return StartCommand(t, exec.Command(Binary(t), args...))
}

// StartCommand starts any program.
func StartCommand(t testing.TB, cmd *exec.Cmd) *Process {
	t.Helper()
	p := &Process{Cmd: cmd, Timeout: Timeout, t: t, newLine: make(chan struct{}, 1), done: make(chan struct{})}
	output, w := io.Pipe()
	cmd.Stdout, cmd.Stderr = w, w
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	go func() {
		_ = cmd.Wait() // Wait reads the exit code from cmd.ProcessState
		w.Close()
	}()
	go p.collect(output)
	t.Cleanup(p.Kill)
	return p
}

func (p *Process) collect(output io.Reader) {
	defer close(p.done)
	for r := bufio.NewReader(output); ; {
		line, err := r.ReadString('\n')
		if line != "" {
			p.mu.Lock()
			p.lines = append(p.lines, strings.TrimRight(line, "\r\n"))
			p.mu.Unlock()
			notify(p.newLine)
		}
		if err != nil {
			return
		}
	}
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
	for field := range strings.FieldsSeq(p.WaitLine("ready listen=")) {
		switch name, value, _ := strings.Cut(field, "="); name {
		case "listen":
			clients = value
		case "api":
			api = value
		}
	}
	return clients, api
}

// Lines returns the output so far.
func (p *Process) Lines() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clip(p.lines)
}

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
	deadline := time.After(p.Timeout)
	for exited := false; ; {
		for _, line := range p.Lines() {
			if strings.Contains(line, text) {
				return line
			}
		}
		if exited {
			p.t.Fatalf("the process exited without printing %q:\n%s", text, p.Output())
		}
		select {
		case <-p.newLine:
		case <-p.done:
			exited = true // its last lines have not been searched yet
		case <-deadline:
			p.t.Fatalf("no line with %q within %v:\n%s", text, p.Timeout, p.Output())
		}
	}
}

// Signal sends a signal to the process.
func (p *Process) Signal(sig syscall.Signal) {
	p.t.Helper()
	if err := p.Cmd.Process.Signal(sig); err != nil {
		p.t.Fatal(err)
	}
}

// Kill sends SIGKILL, unless the process has already exited, and waits for it to exit.
func (p *Process) Kill() {
	_ = p.Cmd.Process.Kill()
	<-p.done
}

// Wait waits for the process to exit and returns its exit code.
func (p *Process) Wait() int {
	p.t.Helper()
	return p.WaitWithin(p.Timeout)
}

// WaitWithin is Wait with an explicit timeout.
func (p *Process) WaitWithin(timeout time.Duration) int {
	p.t.Helper()
	select {
	case <-p.done:
	case <-time.After(timeout):
		p.t.Fatalf("the process is still running after %v:\n%s", timeout, p.Output())
	}
	return p.Cmd.ProcessState.ExitCode()
}
