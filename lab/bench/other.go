//go:build !linux

package bench

import (
	"context"
	"errors"
	"io"
)

// Kinds of floor.
const (
	FloorCoder = "coder"
	FloorRaw   = "raw"
)

var errLinux = errors.New("muster bench requires Linux, because it pins processes to CPUs and reads /proc")

// Run requires Linux.
func Run(context.Context, Options) error { return errLinux }

// FloorServer requires Linux.
func FloorServer(string, int, int) error { return errLinux }

// Players requires Linux.
func Players(context.Context, string, int, int, io.Writer) error { return errLinux }

// Compact requires Linux.
func Compact(string, io.Writer) error { return errLinux }

// Watchers requires Linux.
func Watchers(io.Reader, io.Writer) error { return errLinux }
