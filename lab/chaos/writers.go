//go:build linux

package chaos

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"sync"
	"time"

	"muster/lab/launch"
)

// Durable sends and probes run in a separate writer process. When thousands of clients reconnect at once, the
// campaign's process is busy for seconds, and that delay must not count as a server's pause.

// writersSpec is the writer process's configuration, and the first line of its input.
type writersSpec struct {
	Start  time.Time // start of the campaign
	Seed   uint64
	Sends  int
	Fronts []frontendAddr
}

type frontendAddr struct {
	Name, IP    string
	Listen, API int
}

// writersOutput is one line of the writer process's output.
type writersOutput struct {
	Sends   []sentLine  `json:",omitempty"`
	Probes  []probeLine `json:",omitempty"`
	Wrong   []string    `json:",omitempty"`
	Resting bool        `json:",omitempty"` // sends have stopped; only probes continue
}

type sentLine struct {
	ID, User, Body string
	Call, Back     time.Duration
	Acked          bool
	Offset         uint64
}

type probeLine struct {
	Shard      uint32
	Call, Back time.Duration
	OK         bool
}

const (
	stopSendsCommand = "rest" // the input line that stops the sends
	flushInterval    = 50 * time.Millisecond
)

// Writers runs the writer process. It reads its configuration and commands from in until EOF, and writes its history to
// out.
func Writers(ctx context.Context, in io.Reader, out io.Writer) error {
	lines := bufio.NewScanner(in)
	lines.Buffer(nil, 1<<20)
	var spec writersSpec
	if !lines.Scan() {
		return errors.Join(errors.New("no line with the writers' configuration on standard input"), lines.Err())
	}
	if err := json.Unmarshal(lines.Bytes(), &spec); err != nil {
		return fmt.Errorf("parse the writers' configuration: %w", err)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	r := &history{start: time.Now().Add(-time.Since(spec.Start))}
	l := newWorkload(ctx, r, spec.frontends(), Options{Seed: spec.Seed, Sends: spec.Sends})
	defer l.http.CloseIdleConnections()
	t := &historyWriter{history: r, out: json.NewEncoder(out)}
	defer t.flushEvery(flushInterval)()

	probing, stopProbes := context.WithCancel(ctx)
	defer stopProbes()
	l.startProbes(probing)
	l.startFineProbes(probing)
	work, stop := context.WithCancel(ctx)
	defer stop()
	sending := l.startSenders(work, max(1, spec.Sends-probeRate))
	for lines.Scan() {
		if lines.Text() != stopSendsCommand {
			return fmt.Errorf("unknown writer command %q", lines.Text())
		}
		stop()
		sending.Wait()
		t.flush(true)
	}
	stop()
	stopProbes()
	sending.Wait()
	l.running.Wait()
	return lines.Err()
}

func (s writersSpec) frontends() (list []nodeSpec) {
	for _, f := range s.Fronts {
		list = append(list, nodeSpec{name: f.Name, ip: f.IP, ports: ports{listen: f.Listen, api: f.API}})
	}
	return list
}

// historyWriter moves recorded sends, probes and violations to the writer process's output.
type historyWriter struct {
	*history
	mu  sync.Mutex
	out *json.Encoder
}

func (t *historyWriter) flush(resting bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	w := writersOutput{Resting: resting}
	t.withLock(func() {
		for _, s := range t.sends {
			w.Sends = append(w.Sends, sentLine{s.id, s.user, s.body, s.call, s.ret, s.acked, s.offset})
		}
		for _, p := range t.probes {
			w.Probes = append(w.Probes, probeLine{p.shard, p.call, p.ret, p.ok})
		}
		w.Wrong = t.violations
		t.sends, t.probes, t.violations = nil, nil, nil
	})
	_ = t.out.Encode(w) // if the campaign has exited, the input ends too
}

// flushEvery flushes periodically, and once more when end is called.
func (t *historyWriter) flushEvery(d time.Duration) (end func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var all sync.WaitGroup
	all.Go(func() {
		for sleep(ctx, d) {
			t.flush(false)
		}
	})
	return func() {
		cancel()
		all.Wait()
		t.flush(false)
	}
}

// merge adds a line of the writer process's output to the history.
func (r *history) merge(w writersOutput) {
	r.withLock(func() {
		for _, s := range w.Sends {
			r.sends = append(r.sends, send{s.ID, s.User, s.Body, s.Call, s.Back, s.Acked, s.Offset})
		}
		for _, p := range w.Probes {
			r.probes = append(r.probes, probe{p.Shard, p.Call, p.Back, p.OK})
		}
		r.violations = append(r.violations, w.Wrong...)
	})
}

// writerProcess is the campaign's handle on the writer process.
type writerProcess struct {
	in           io.WriteCloser
	sendsStopped chan struct{} // closed when the process reports that its sends have stopped
	ended        chan struct{}
	err          error // the exit error, valid once ended is closed
}

// startWriters starts the writer process, which runs until stop is called or ctx ends.
func (c *campaign) startWriters(ctx context.Context, frontends []nodeSpec) (*writerProcess, error) {
	spec := writersSpec{Start: c.start, Seed: c.opt.Seed, Sends: c.opt.Sends}
	for _, p := range frontends {
		spec.Fronts = append(spec.Fronts, frontendAddr{p.name, p.ip, p.ports.listen, p.ports.api})
	}
	cmd := command("", "", "chaos-writers")
	cmd.Stderr = os.Stderr
	w, err := c.startWriterProcess(ctx, cmd)
	if err != nil {
		return nil, err
	}
	return w, json.NewEncoder(w.in).Encode(spec)
}

// startWriterProcess starts a command, and merges its output into the history.
func (r *history) startWriterProcess(ctx context.Context, cmd *exec.Cmd) (*writerProcess, error) {
	child, err := launch.Start(cmd, launch.Options{Detach: true, Piped: true})
	if err != nil {
		return nil, fmt.Errorf("start the writers: %w", err)
	}
	w := &writerProcess{in: child.In, sendsStopped: make(chan struct{}), ended: make(chan struct{})}
	cancelKill := context.AfterFunc(ctx, child.Kill)
	go func() {
		defer close(w.ended)
		defer cancelKill()
		defer child.Out.Close()
		w.err = w.readOutput(r, child.Out)
		if err := child.Wait(); err != nil {
			w.err = errors.Join(w.err, fmt.Errorf("the writer process exited: %w", err))
		}
	}()
	return w, nil
}

// readOutput merges the process's output into the history until EOF.
func (w *writerProcess) readOutput(r *history, out io.Reader) error {
	rested := sync.OnceFunc(func() { close(w.sendsStopped) })
	for lines := json.NewDecoder(out); ; {
		var got writersOutput
		switch err := lines.Decode(&got); {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return fmt.Errorf("read the writers' output: %w", err)
		}
		r.merge(got)
		if got.Resting {
			rested()
		}
	}
}

// stopSends stops new sends and waits for those in flight. The probes continue.
func (w *writerProcess) stopSends() {
	_, _ = io.WriteString(w.in, stopSendsCommand+"\n") // a failed write means that the process has exited
	select {
	case <-w.sendsStopped:
	case <-w.ended:
	}
}

// stop stops the probes too, and waits for the process to exit.
func (w *writerProcess) stop() error {
	_ = w.in.Close()
	<-w.ended
	return w.err
}
