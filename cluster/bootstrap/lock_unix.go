//go:build unix

package bootstrap

import (
	"errors"
	"fmt"
	"os"
	"syscall"
)

// lockDir locks out a second process, which could otherwise give a second pledge for the same node.
func lockDir(dir string) (*os.File, error) {
	d, err := os.Open(dir)
	if err != nil {
		return nil, fmt.Errorf("bootstrap: %w", err)
	}
	err = syscall.Flock(int(d.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if errors.Is(err, syscall.EWOULDBLOCK) {
		err = errors.New("in use by another process")
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("bootstrap: %s: %w", dir, err), d.Close())
	}
	return d, nil
}
