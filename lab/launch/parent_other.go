//go:build !linux

package launch

import "syscall"

// dieWithParent does nothing, because only Linux can arrange that.
func dieWithParent(*syscall.SysProcAttr) {}
