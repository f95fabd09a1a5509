package launch

import (
	"fmt"
	"os"
	"strings"
	"syscall"
	"testing"

	"muster/test/testkit/wait"
)

// parentVariable makes the test binary a parent of two children, of which the first may outlive it.
const parentVariable = "TEST_LAUNCH_PARENT"

func TestChildDiesWithItsParent(t *testing.T) {
	if os.Getenv(parentVariable) != "" {
		survivor := startShell(t, idle, Options{Outlive: true})
		child := startShell(t, idle, Options{})
		fmt.Println("children", survivor.PID(), child.PID())
		_ = child.Wait()
		return
	}
	t.Setenv(parentVariable, "1")
	parent, err := Start(Command("", "-test.run=^"+t.Name()+"$"), Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer parent.Kill()
	var survivor, child int
	if _, err := fmt.Sscanf(waitLine(t, parent, "children"), "children %d %d", &survivor, &child); err != nil {
		t.Fatal(err)
	}
	for _, pid := range []int{survivor, child} {
		p, _ := os.FindProcess(pid) // never fails on Linux
		defer p.Kill()
	}

	parent.Kill()
	wait.Until(t, "the child to die", func() bool { return !isAlive(child) })
	// A process that was killed can still exist for a moment, but it cannot be stopped any more.
	_ = syscall.Kill(survivor, syscall.SIGSTOP)
	wait.Until(t, "the child with Outlive to stop", func() bool {
		status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", survivor))
		return strings.Contains(string(status), "T (stopped)")
	})
}

func isAlive(pid int) bool {
	_, err := os.Readlink(fmt.Sprintf("/proc/%d/exe", pid)) // a zombie has none
	return err == nil
}
