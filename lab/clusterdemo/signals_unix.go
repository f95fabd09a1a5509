//go:build unix

package clusterdemo

import (
	"os"
	"syscall"
)

var freezeSignal, thawSignal, stopSignal os.Signal = syscall.SIGSTOP, syscall.SIGCONT, syscall.SIGTERM
