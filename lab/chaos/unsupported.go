//go:build !linux

package chaos

import (
	"context"
	"errors"
	"io"
)

var errLinux = errors.New("muster chaos requires Linux, to freeze processes, partition networks and fill disks")

// Run returns an error, because it requires Linux.
func Run(context.Context, Options) error { return errLinux }

// Writers returns an error, because it requires Linux.
func Writers(context.Context, io.Reader, io.Writer) error { return errLinux }
