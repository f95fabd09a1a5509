package cputime

import (
	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"
)

// machineTimes returns the busy and the total seconds of the processors that this process may use, or zeros. Processes
// with a lowered priority do not count as busy, because they give way.
func machineTimes() (busy, total float64) {
	var allowed unix.CPUSet
	fs, err := procfs.NewDefaultFS()
	if err != nil || unix.SchedGetaffinity(0, &allowed) != nil {
		return 0, 0
	}
	stat, _ := fs.Stat() // empty after an error
	for id, cpu := range stat.CPU {
		if allowed.IsSet(int(id)) {
			used := cpu.User + cpu.System + cpu.IRQ + cpu.SoftIRQ + cpu.Steal
			busy, total = busy+used, total+used+cpu.Nice+cpu.Idle+cpu.Iowait
		}
	}
	return busy, total
}
