package launch

import (
	"cmp"
	"io"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"
)

// Command returns a command that runs a program without the user's MUSTER_ settings. The program "" is this binary.
func Command(program string, args ...string) *exec.Cmd {
	var err error
	if program == "" {
		program, err = os.Executable()
	}
	cmd := exec.Command(program, args...)
	cmd.Err = cmp.Or(err, cmd.Err)
	cmd.Env = slices.DeleteFunc(os.Environ(), func(kv string) bool { return strings.HasPrefix(kv, "MUSTER_") })
	return cmd
}

// Options configure Start. All of them are optional.
type Options struct {
	Detach    bool // keeps the terminal's Ctrl-C and hangup from reaching the child
	Outlive   bool // lets the child keep running after this process has ended
	Piped     bool // connects the child's standard input and output to Process.In and Process.Out
	KeepLines int  // how many of the last lines of output are kept; 0 keeps all

	// OnLine receives each line of output, and returns whether to keep it. No output is read while it runs.
	OnLine func(line string) (keep bool)
	// OnExit runs after the last line and the exit, and before Done is closed.
	OnExit func(*Process)
	// OnThread must call start. It runs on the thread that creates the child, whose CPU affinity the child inherits.
	OnThread func(start func() error) error
}

// Process is a child process. Its methods are safe for concurrent use.
type Process struct {
	Cmd *exec.Cmd
	In  io.WriteCloser // set with Options.Piped
	Out io.ReadCloser  // set with Options.Piped; stays open after the exit, until the caller closes it

	options Options
	output  *os.File      // the read end of the collected output
	done    chan struct{} // see Done
	err     error         // the result of Cmd.Wait

	mu        sync.Mutex
	lines     []string
	readyLine string
	changed   chan struct{} // closed and replaced after each kept line
}

// Start starts a command. It collects standard output and standard error, unless the command has its own writer for
// them.
func Start(cmd *exec.Cmd, o Options) (*Process, error) {
	p := &Process{Cmd: cmd, options: o, done: make(chan struct{}), changed: make(chan struct{})}
	if cmd.SysProcAttr == nil {
		cmd.SysProcAttr = &syscall.SysProcAttr{}
	}
	if o.Detach {
		detach(cmd.SysProcAttr)
	}
	if !o.Outlive {
		dieWithParent(cmd.SysProcAttr)
	}
	childEnds, err := p.openPipes()
	if err == nil {
		started := make(chan error)
		go p.run(started)
		err = <-started
	}
	for _, end := range childEnds {
		end.Close()
	}
	if err != nil {
		p.CloseOutput()
		if p.Out != nil {
			p.Out.Close()
		}
		return nil, err
	}
	return p, nil
}

// openPipes connects the command's streams, and returns the ends that only the child needs. It avoids Cmd.StdoutPipe,
// which discards unread output when the child exits.
func (p *Process) openPipes() (childEnds []*os.File, err error) {
	var output *os.File
	if p.output, output, err = os.Pipe(); err != nil {
		return nil, err
	}
	if p.Cmd.Stderr == nil {
		p.Cmd.Stderr = output
	}
	if !p.options.Piped {
		if p.Cmd.Stdout == nil {
			p.Cmd.Stdout = output
		}
		return []*os.File{output}, nil
	}
	out, stdout, err := os.Pipe()
	if err != nil {
		return []*os.File{output}, err
	}
	p.Out = out
	p.Cmd.Stdout = stdout
	p.In, err = p.Cmd.StdinPipe()
	return []*os.File{output, stdout}, err
}

// run starts the child and waits for it. It holds its thread for all that time, because Linux kills the child when the
// thread that created it ends.
func (p *Process) run(started chan<- error) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	var err error
	if p.options.OnThread != nil {
		err = p.options.OnThread(p.Cmd.Start)
	} else {
		err = p.Cmd.Start()
	}
	started <- err
	if err != nil {
		return
	}
	var collecting sync.WaitGroup
	collecting.Go(p.collect)
	p.err = p.Cmd.Wait()
	collecting.Wait()
	if p.options.OnExit != nil {
		p.options.OnExit(p)
	}
	close(p.done)
}

// PID returns the process ID.
func (p *Process) PID() int { return p.Cmd.Process.Pid }

// Done returns a channel that is closed when the process has exited and all of its output has been collected.
func (p *Process) Done() <-chan struct{} { return p.done }

// Running reports whether Done is still open.
func (p *Process) Running() bool {
	select {
	case <-p.done:
		return false
	default:
		return true
	}
}

// Wait waits for Done, and returns the result of Cmd.Wait.
func (p *Process) Wait() error {
	<-p.done
	return p.err
}

// WaitOrKill waits for Done, and kills the process after a time limit. It reports whether the process exited in time.
func (p *Process) WaitOrKill(limit time.Duration) bool {
	select {
	case <-p.done:
		return true
	case <-time.After(limit):
		p.Kill()
		return false
	}
}

// Signal sends a signal to the process.
func (p *Process) Signal(sig os.Signal) error { return p.Cmd.Process.Signal(sig) }

// Kill kills the process, and waits for Done.
func (p *Process) Kill() {
	_ = p.Cmd.Process.Kill() // fails only if it has already exited
	<-p.done
}
