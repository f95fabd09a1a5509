//go:build !unix

package nonblock

import (
	"errors"
	"net"
	"syscall"
)

// Of always returns nil on this system, so the functions below are never called.
func Of(net.Conn) syscall.RawConn { return nil }

// Read is not supported.
func Read(syscall.RawConn, []byte) (int, error) { return 0, errors.ErrUnsupported }

// ReadNow is not supported.
func ReadNow(syscall.RawConn, []byte) (int, error) { return 0, errors.ErrUnsupported }

// Write is not supported.
func Write(syscall.RawConn, []byte) (int, error) { return 0, errors.ErrUnsupported }

// WriteNow is not supported.
func WriteNow(syscall.RawConn, []byte) (int, error) { return 0, errors.ErrUnsupported }
