package clusterdemo

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"

	"muster/internal/platform"
)

// state is what the demo has done to a node's process. Whether the node responds is its health.
type state string

const (
	running  state = "running"
	frozen   state = "frozen"
	silenced state = "silenced" // it has lost power: its process is stopped to keep the sockets open, and never resumes
	stopping state = "stopping" // it starts again when it has exited
	down     state = "down"
)

// An action is a button, and a command of a script. It applies only in some states.
type action struct {
	name string
	from []state
	do   func(*process) error // called with process.mu held
}

var actions = []action{
	{"kill", []state{running, frozen, silenced, stopping}, (*process).kill},
	{"silence", []state{running}, func(p *process) error { return p.signal(freezeSignal, silenced) }},
	{"freeze", []state{running}, func(p *process) error { return p.signal(freezeSignal, frozen) }},
	{"thaw", []state{frozen}, func(p *process) error { return p.signal(thawSignal, running) }},
	{"restart", []state{running, frozen, silenced, down}, (*process).restart},
}

var errWrongState = errors.New("the action does not apply")

func findAction(name string) (action, bool) {
	for _, a := range actions {
		if a.name == name {
			return a, true
		}
	}
	return action{}, false
}

// checkSupported returns an error if the action needs a signal that the operating system lacks.
func (a action) checkSupported() error {
	if platform.Windows && a.name != "kill" && a.name != "restart" {
		return fmt.Errorf("%w on Windows; use kill or restart", errWrongState)
	}
	return nil
}

// port identifies one of a node's ports behind the balancer.
type port int

const (
	clientPort port = iota
	apiPort
	ports // their number
)

// process is one node, across restarts.
type process struct {
	name      string
	addresses [ports]string
	apiKey    string
	args      []string
	logFile   string
	janitor   *janitor
	events    *eventLog

	mu     sync.Mutex
	state  state
	child  *os.Process   // the latest process
	exited chan struct{} // closed when child has exited
	closed bool          // the demo is ending, so nothing may start
}

// musterCommand returns a command that runs this binary, without the user's settings or the terminal's signals.
func musterCommand(args ...string) (*exec.Cmd, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	cmd := exec.Command(program, args...)
	cmd.Env = slices.DeleteFunc(os.Environ(), func(kv string) bool { return strings.HasPrefix(kv, "MUSTER_") })
	cmd.SysProcAttr = ownProcessGroup()
	return cmd, nil
}

// start starts the node for the first time.
func (p *process) start() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.spawn()
}

// apply performs an action and logs it as an event.
func (p *process) apply(a action) error {
	if err := a.checkSupported(); err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed || !slices.Contains(a.from, p.state) {
		return fmt.Errorf("%w, because %s is %s", errWrongState, p.name, p.state)
	}
	if err := a.do(p); err != nil {
		return err
	}
	p.events.add(event{Node: p.name, What: a.name})
	return nil
}

func (p *process) spawn() error {
	cmd, err := musterCommand(p.args...)
	if err != nil {
		return err
	}
	log, err := os.OpenFile(p.logFile, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	defer log.Close()
	cmd.Stderr = log
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("cannot start node %s: %w", p.name, err)
	}
	p.janitor.adopt(cmd.Process.Pid)
	exited := make(chan struct{})
	p.state, p.child, p.exited = running, cmd.Process, exited
	go func() {
		_ = cmd.Wait() // cmd.ProcessState has the result
		p.janitor.release(cmd.Process.Pid)
		close(exited) // before the lock, which kill holds while it waits
		p.handleExit(cmd)
	}()
	return nil
}

// handleExit completes a restart, or logs an exit that no action has caused.
func (p *process) handleExit(cmd *exec.Cmd) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.child != cmd.Process || p.state == down {
		return
	}
	restart, detail := p.state == stopping, cmd.ProcessState.String()
	p.state = down
	if restart {
		err := p.spawn()
		if err == nil {
			return
		}
		detail = err.Error()
	} else if cmd.ProcessState.ExitCode() > 0 {
		detail = p.lastLogLine()
	}
	p.events.add(event{Node: p.name, What: "exit", Detail: detail})
}

func (p *process) signal(sig os.Signal, next state) error {
	if err := p.child.Signal(sig); err != nil {
		return err
	}
	p.state = next
	return nil
}

func (p *process) kill() error {
	if p.state != down {
		_ = p.child.Kill() // fails only if it has already exited
		<-p.exited
		p.state = down
	}
	return nil
}

// restart lets a running node hand over its shards and clients first. Any other node cannot, so it is killed.
func (p *process) restart() error {
	if p.state == running && !platform.Windows {
		return p.signal(stopSignal, stopping)
	}
	_ = p.kill()
	return p.spawn()
}

// close kills the node for good.
func (p *process) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.closed = true
	_ = p.kill()
}

// status returns the node's state, and its process ID unless it is down.
func (p *process) status() (s state, pid int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.state != down {
		pid = p.child.Pid
	}
	return p.state, pid
}

func (p *process) lastLogLine() string {
	log, _ := os.ReadFile(p.logFile) // without a log there is nothing to add to the error
	text := strings.TrimSpace(string(log))
	return strings.TrimPrefix(text[strings.LastIndexByte(text, '\n')+1:], "muster: ")
}
