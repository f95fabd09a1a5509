//go:build unix

package launch

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"syscall"
	"testing"
	"time"

	"muster/test/testkit/wait"
)

// idle ends a script that must keep running. With exec, the shell leaves no child that would hold the output open.
const idle = "exec sleep 3600"

func startShell(t *testing.T, script string, o Options) *Process {
	t.Helper()
	p, err := Start(Command("sh", "-c", script), o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Kill)
	return p
}

func waitLine(t *testing.T, p *Process, text string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), wait.Timeout)
	defer cancel()
	line, err := p.WaitLine(ctx, text)
	if err != nil {
		t.Fatalf("no line with %q: %v: %q", text, err, p.Lines())
	}
	return line
}

func TestChildDoesNotInheritSettings(t *testing.T) {
	t.Setenv("MUSTER_ROLE", "edge")
	t.Setenv("OTHER", "kept")
	p := startShell(t, `echo "role=$MUSTER_ROLE other=$OTHER"`, Options{})
	if line := waitLine(t, p, "role="); line != "role= other=kept" {
		t.Errorf("got %q", line)
	}
}

func TestMissingProgramDoesNotStart(t *testing.T) {
	if _, err := Start(Command(t.TempDir()+"/missing"), Options{Piped: true}); !errors.Is(err, syscall.ENOENT) {
		t.Errorf("got %v", err)
	}
}

func TestOnExitSeesAllOutputBeforeDone(t *testing.T) {
	var seen string
	// The subshell writes only after the shell has exited and been reaped.
	const script = "echo one; echo two >&2; (while kill -0 $$ 2>/dev/null; do :; done; printf three) & exit 3"
	p := startShell(t, script, Options{OnExit: func(p *Process) {
		seen = fmt.Sprint(p.Lines(), p.Cmd.ProcessState.ExitCode(), p.Running())
	}})
	if err := p.Wait(); err == nil || seen != "[one two three] 3 true" {
		t.Errorf("OnExit saw %q, and Wait returned %v", seen, err)
	}
}

func TestReadyLineOutlastsTheKeptLines(t *testing.T) {
	p := startShell(t, "echo ready listen=a:1 api=b:2 node=n1; echo one; echo two; echo noise", Options{
		KeepLines: 2,
		OnLine:    func(line string) bool { return line != "noise" },
	})
	_ = p.Wait()
	if lines := p.Lines(); !slices.Equal(lines, []string{"one", "two"}) {
		t.Errorf("kept %q", lines)
	}
	if clients, api, err := p.WaitReady(t.Context()); clients != "a:1" || api != "b:2" || !p.Ready() {
		t.Errorf("got %q, %q, %v", clients, api, err)
	}
}

func TestWaitReadyEndsWithTheContextOrTheProcess(t *testing.T) {
	p := startShell(t, "echo not ready listen=a:1; "+idle, Options{})
	waitLine(t, p, "not ready")
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	if _, _, err := p.WaitReady(canceled); !errors.Is(err, context.Canceled) {
		t.Errorf("while it runs: %v", err)
	}
	p.Kill()
	if _, _, err := p.WaitReady(t.Context()); !errors.Is(err, ErrExited) || p.Ready() {
		t.Errorf("after its exit: %v", err)
	}
}

func TestPipedOutputIsReadableAfterTheExit(t *testing.T) {
	p := startShell(t, "cat; echo logged >&2", Options{Piped: true})
	defer p.Out.Close()
	fmt.Fprint(p.In, "echoed")
	p.In.Close()
	_ = p.Wait()
	out, err := io.ReadAll(p.Out)
	if string(out) != "echoed" || !slices.Equal(p.Lines(), []string{"logged"}) {
		t.Errorf("read %q, %v; collected %q", out, err, p.Lines())
	}
}

func TestWaitOrKill(t *testing.T) {
	if p := startShell(t, "exit", Options{}); !p.WaitOrKill(wait.Timeout) {
		t.Error("a process that exits was reported as killed")
	}
	if p := startShell(t, idle, Options{}); p.WaitOrKill(time.Millisecond) || p.Running() {
		t.Error("a process that keeps running was not killed")
	}
}

func TestOnlyADetachedChildLeavesTheProcessGroup(t *testing.T) {
	for _, detached := range []bool{false, true} {
		p := startShell(t, idle, Options{Detach: detached})
		group, err := syscall.Getpgid(p.PID())
		if err != nil || (group == p.PID()) != detached {
			t.Errorf("Detach %v: process %d is in group %d, %v", detached, p.PID(), group, err)
		}
	}
}
