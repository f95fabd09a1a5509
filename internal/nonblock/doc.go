// Package nonblock reads and writes sockets with raw system calls, which bypass Go's scheduler.
//
// The runtime assumes that an ordinary system call may block. It wakes its monitor thread (sysmon), which then checks
// every 20 µs whether to hand the processor to another thread. That gains nothing on a non-blocking socket, and costs
// about 6 % of the CPU time of an edge node that is often idle for a moment.
package nonblock
