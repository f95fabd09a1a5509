// Package workers runs short jobs that rarely block, such as reading a frame, on as few goroutines as possible.
//
// A new goroutine has to grow its stack, which can cost more than the job. A fixed number of goroutines will not do
// either, because a client can block one by sending half a frame.
package workers
