package clusterdemo

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"time"

	"muster/lab/launch"
)

// JanitorCommand is the hidden command that runs Janitor.
const JanitorCommand = "demo-cluster-janitor"

// Janitor creates a temporary directory and prints its path. When in ends, it kills the demo's remaining nodes and
// deletes the directory. Each line of in is the process ID of a node that has started, or its negative after the exit.
//
// The operating system closes in however the demo ends, so this also works after kill -9, and for frozen nodes, which
// could not notice that themselves.
func Janitor(in io.Reader, out io.Writer) error {
	dir, err := os.MkdirTemp("", "muster-demo-cluster-")
	if err != nil {
		return err
	}
	fmt.Fprintln(out, dir)
	nodes := map[int]*os.Process{}
	for lines := bufio.NewScanner(in); lines.Scan(); {
		if pid, _ := strconv.Atoi(lines.Text()); pid <= 0 {
			delete(nodes, -pid)
		} else if p, err := os.FindProcess(pid); err == nil {
			nodes[pid] = p
		}
	}
	for _, p := range nodes {
		_ = p.Kill() // fails only if it has already exited
	}
	// Only their parent could wait for the nodes. Until they are gone, they may hold files open or finish creating one.
	for range 50 {
		if len(nodes) > 0 {
			time.Sleep(100 * time.Millisecond)
		}
		if err = os.RemoveAll(dir); err == nil {
			break
		}
	}
	return err
}

// janitor is the demo's end of the process that runs Janitor.
type janitor struct {
	dir   string
	child *launch.Process
}

func startJanitor() (*janitor, error) {
	child, err := launch.Start(launch.Command("", JanitorCommand),
		launch.Options{Detach: true, Outlive: true, Piped: true})
	if err != nil {
		return nil, err
	}
	defer child.Out.Close()
	dir, err := bufio.NewReader(child.Out).ReadString('\n')
	if err != nil {
		_ = child.Wait() // its output has the reason
		reason := strings.TrimPrefix(strings.Join(child.Lines(), "\n"), "muster: ")
		return nil, fmt.Errorf("cannot create a temporary directory: %s", reason)
	}
	return &janitor{dir: strings.TrimSuffix(dir, "\n"), child: child}, nil
}

// adopt makes the janitor responsible for a process, until release is called.
func (j *janitor) adopt(pid int)   { fmt.Fprintln(j.child.In, pid) }
func (j *janitor) release(pid int) { fmt.Fprintln(j.child.In, -pid) }

// close waits for the janitor to clean up.
func (j *janitor) close() error {
	_ = j.child.In.Close()
	if j.child.Wait() != nil { // it may have been killed
		return os.RemoveAll(j.dir)
	}
	return nil
}
