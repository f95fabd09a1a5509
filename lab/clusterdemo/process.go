package clusterdemo

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"

	"muster/internal/platform"
	"muster/lab/balancer"
	"muster/lab/launch"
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

// process is one node, across restarts.
type process struct {
	name      string
	addresses balancer.Addresses
	apiKey    string
	args      []string
	logFile   string
	janitor   *janitor
	events    *eventLog

	mu     sync.Mutex
	state  state
	child  *launch.Process // the latest process
	closed bool            // the demo is ending, so nothing may start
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
	log, err := os.OpenFile(p.logFile, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	defer log.Close()
	cmd := launch.Command("", p.args...)
	cmd.Stderr = log
	child, err := launch.Start(cmd, launch.Options{Detach: true})
	if err != nil {
		return fmt.Errorf("cannot start node %s: %w", p.name, err)
	}
	p.janitor.adopt(child.PID())
	p.state = running
	p.child = child
	go p.awaitExit(child)
	return nil
}

// awaitExit completes a restart, or logs an exit that no action has caused.
func (p *process) awaitExit(child *launch.Process) {
	<-child.Done()
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.child != child || p.state == down {
		return // kill has handled it
	}
	p.janitor.release(child.PID())
	restart := p.state == stopping
	detail := child.Cmd.ProcessState.String()
	p.state = down
	if restart {
		err := p.spawn()
		if err == nil {
			return
		}
		detail = err.Error()
	} else if child.Cmd.ProcessState.ExitCode() > 0 {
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
		p.child.Kill()
		p.janitor.release(p.child.PID())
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
		pid = p.child.PID()
	}
	return p.state, pid
}

func (p *process) lastLogLine() string {
	log, _ := os.ReadFile(p.logFile) // without a log there is nothing to add to the error
	text := strings.TrimSpace(string(log))
	return strings.TrimPrefix(text[strings.LastIndexByte(text, '\n')+1:], "muster: ")
}
