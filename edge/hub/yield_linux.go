package hub

import "syscall"

// yieldCPU lets other threads that are ready run first on this CPU. It returns at once if there are none.
func yieldCPU() { syscall.RawSyscall(syscall.SYS_SCHED_YIELD, 0, 0, 0) }
