//go:build unix

package launch

import "syscall"

func detach(attr *syscall.SysProcAttr) { attr.Setpgid = true }
