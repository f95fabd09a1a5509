package launch

import "syscall"

// detachedProcess is the creation flag DETACHED_PROCESS.
const detachedProcess = 0x8

func detach(attr *syscall.SysProcAttr) {
	attr.CreationFlags |= syscall.CREATE_NEW_PROCESS_GROUP | detachedProcess
}
