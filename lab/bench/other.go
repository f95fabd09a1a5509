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

// Run is there on Linux only.
func Run(context.Context, Options) error { return errLinux }

// FloorServer is there on Linux only.
func FloorServer(string, int, int) error { return errLinux }

// Players is there on Linux only.
func Players(context.Context, string, int, int, io.Writer) error { return errLinux }

// Watchers is there on Linux only.
func Watchers(io.Reader, io.Writer) error { return errLinux }
