//go:build linux

package bench

import (
	"bytes"
	"fmt"
	"time"

	"github.com/prometheus/procfs"
)

const (
	bystanderRooms = 16
	quietGap       = 3 * time.Millisecond // a server is quiet if it uses under a tenth of a core for this long
	maxAftermath   = 30 * time.Second     // that a call's work may continue after its reply
)

// callMeter measures calls of a child server, one at a time. A call lasts until the server is quiet again.
type callMeter struct {
	r *runner
	t *target

	// watching makes a bystander in another app send messages during each call. Their CPU time would count as the
	// call's, so such a cost stands only until there is a lower one.
	watching bool
	messages int

	costs map[string]time.Duration // the least CPU time of each call
	waits map[string]time.Duration // the longest that a message of the bystander has taken during each call
	ahead map[string]time.Duration // the most CPU time that the server has used during one such message
}

func newCallMeter(r *runner, t *target) *callMeter {
	type byCall = map[string]time.Duration
	return &callMeter{r: r, t: t, costs: byCall{}, waits: byCall{}, ahead: byCall{}}
}

// addBystander creates the bystander's rooms, and waits until the server is quiet.
func (m *callMeter) addBystander() error {
	for i := range bystanderRooms {
		if err := m.t.post("/v1/rooms?app=bystander", fmt.Sprintf(`{"room":"chat:%d"}`, i)); err != nil {
			return err
		}
	}
	for begin := time.Now(); !m.isQuiet() && time.Since(begin) < maxAftermath; {
	}
	return nil
}

// measure makes a call, and returns its error.
func (m *callMeter) measure(name string, call func() error) error {
	begin := time.Now()
	before := m.t.cpu()
	done := make(chan error, 1)
	go func() { done <- call() }()
	var replied time.Time
	for {
		if m.watching {
			if err := m.sendMessage(name); err != nil {
				return err
			}
		}
		if replied.IsZero() && len(done) > 0 {
			replied = time.Now()
		}
		if replied.IsZero() {
			time.Sleep(quietGap)
		} else if m.isQuiet() || time.Since(replied) > maxAftermath {
			break
		}
	}
	cost := m.t.cpu() - before
	if least, ok := m.costs[name]; !ok || cost < least {
		m.costs[name] = cost
	}
	m.r.logf("%s: %v of CPU in %v; longest wait %v, behind %v of CPU", name, cost, time.Since(begin), m.waits[name],
		m.ahead[name])
	return <-done
}

// measureProgram measures a run of the command line. Its cost includes its own CPU time.
func (m *callMeter) measureProgram(name string, args ...string) error {
	cmd := command(m.r.place.program, args...)
	var output bytes.Buffer
	cmd.Stdout = &output
	cmd.Stderr = &output
	if err := m.measure(name, cmd.Run); err != nil {
		return fmt.Errorf("%s: %w: %s", name, err, &output)
	}
	m.costs[name] += cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	return nil
}

// sendMessage sends one message of the bystander during a call.
func (m *callMeter) sendMessage(during string) error {
	m.messages++
	begin := time.Now()
	before := m.t.cpu()
	err := m.t.post(fmt.Sprintf("/v1/rooms/chat:%d/messages?app=bystander", m.messages%bystanderRooms), `{"body":1}`)
	m.waits[during] = max(m.waits[during], time.Since(begin))
	m.ahead[during] = max(m.ahead[during], m.t.cpu()-before)
	return err
}

// isQuiet watches the server for quietGap. A server that waits for a processor or a disk is not quiet.
func (m *callMeter) isQuiet() bool {
	before := m.t.cpu()
	time.Sleep(quietGap)
	if m.t.cpu()-before > quietGap/10 {
		return false
	}
	threads, _ := procfs.AllThreads(m.t.pid)
	for _, thread := range threads {
		if stat, err := thread.Stat(); err == nil && stat.State != "S" {
			return false
		}
	}
	return true
}
