//go:build !unix

package bootstrap

import (
	"fmt"
	"os"
)

// lockDir takes no lock on this platform. The gossip port, which two processes cannot share, is the only guard.
func lockDir(dir string) (*os.File, error) {
	d, err := os.Open(dir)
	if err != nil {
		return nil, fmt.Errorf("bootstrap: %w", err)
	}
	return d, nil
}
