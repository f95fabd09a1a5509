// Package nonblock reads and writes sockets without telling Go's scheduler of each system call.
//
// The runtime takes any call for one that may block: it wakes its monitor thread, which then looks every 20 µs whether
// the processor should go to another thread. On a socket that never blocks this gains nothing, and an edge that is
// often idle for a moment spends some 6 % of its CPU on it.
package nonblock
