//go:build linux

package bench

import (
	"fmt"
	"os"
	"runtime"
	"strconv"
	"time"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"
)

// cpuTime is the CPU time of all threads of a process, past ones too, kernel time
// included, in full resolution.
func cpuTime(pid int) (time.Duration, error) {
	const sched = 2 // CPUCLOCK_SCHED of the process whose complement is in the upper bits
	var ts unix.Timespec
	if err := unix.ClockGettime(int32(^pid)<<3|sched, &ts); err != nil {
		return 0, fmt.Errorf("CPU clock of process %d: %w", pid, err)
	}
	return time.Duration(ts.Nano()), nil
}

// residentBytes is the resident set of a process.
func residentBytes(pid int) (int64, error) {
	p, err := procfs.NewProc(pid)
	if err != nil {
		return 0, err
	}
	if exact, err := p.ProcSMapsRollup(); err == nil && exact.Rss > 0 {
		return int64(exact.Rss), nil
	}
	status, err := p.NewStatus()
	return int64(status.VmRSS), err
}

// openFiles is the number of file descriptors of a process.
func openFiles(pid int) int {
	p, err := procfs.NewProc(pid)
	if err != nil {
		return -1
	}
	n, err := p.FileDescriptorsLen()
	if err != nil {
		return -1
	}
	return n
}

// cores returns the first and the last core that this process may use.
func cores() (first, last int) {
	var set unix.CPUSet
	first, last = -1, -1
	if unix.SchedGetaffinity(0, &set) != nil {
		return 0, 0
	}
	for i := range 1024 {
		if set.IsSet(i) {
			if first < 0 {
				first = i
			}
			last = i
		}
	}
	return first, last
}

// pinSelf pins all threads of this process to one core.
func pinSelf(core int) error {
	runtime.GOMAXPROCS(1)
	var set unix.CPUSet
	set.Set(core)
	tasks, err := os.ReadDir("/proc/self/task")
	if err != nil {
		return err
	}
	for _, task := range tasks {
		tid, err := strconv.Atoi(task.Name())
		if err != nil {
			continue
		}
		if err := unix.SchedSetaffinity(tid, &set); err != nil && err != unix.ESRCH {
			return fmt.Errorf("pin to CPU core %d: %w", core, err)
		}
	}
	return nil
}

// placement is where generator and server run; the same core on a machine with one.
type placement struct {
	server, generator int
	all               unix.CPUSet // all cores of this process before it was pinned
	everywhere        bool        // start on all of them
	program           string      // of the servers; "": this one
}

func (p placement) String() string {
	if p.everywhere {
		return fmt.Sprintf("servers on all %d CPU cores; load generator on CPU core %d", p.all.Count(), p.generator)
	}
	return fmt.Sprintf("server on CPU core %d; load generator on CPU core %d", p.server, p.generator)
}

// place pins this process to the last core.
func place() (placement, error) {
	first, last := cores()
	p := placement{server: first, generator: last}
	if err := unix.SchedGetaffinity(0, &p.all); err != nil {
		return p, err
	}
	return p, pinSelf(last)
}

// pin is a launch.Options.OnThread. It moves the thread to the server's core while it starts a process, which inherits
// that.
func (p placement) pin(start func() error) error {
	var there, here unix.CPUSet
	there.Set(p.server)
	here.Set(p.generator)
	if p.everywhere {
		there = p.all
	}
	if err := unix.SchedSetaffinity(0, &there); err != nil {
		return fmt.Errorf("pin to CPU core %d: %w", p.server, err)
	}
	err := start()
	_ = unix.SchedSetaffinity(0, &here)
	return err
}

// selfCPU is the CPU time of this process.
func selfCPU() time.Duration {
	var ts unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_PROCESS_CPUTIME_ID, &ts)
	return time.Duration(ts.Nano())
}

// loadBefore is how many processes wanted to run, on average of the last minute: the disturbance that a run begins with.
func loadBefore() string {
	fs, err := procfs.NewDefaultFS()
	if err != nil {
		return ""
	}
	load, err := fs.LoadAvg()
	if err != nil {
		return ""
	}
	return strconv.FormatFloat(load.Load1, 'f', 2, 64)
}
