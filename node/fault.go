package node

import (
	"errors"
	"fmt"
)

type fault struct{ error }

func (f fault) Unwrap() error { return f.error }

// Fault marks an error as not caused by a wrong setting. Examples are a port in use and a failing disk. Fault(nil) is
// nil.
func Fault(err error) error {
	if err == nil {
		return nil
	}
	return fault{err}
}

// IsFault reports whether err, or an error that it wraps, was marked by Fault.
func IsFault(err error) bool {
	var f fault
	return errors.As(err, &f)
}

func faultf(format string, args ...any) error { return Fault(fmt.Errorf(format, args...)) }

// RootCause unwraps err repeatedly and returns the innermost error.
func RootCause(err error) error {
	for {
		inner := errors.Unwrap(err)
		if inner == nil {
			return err
		}
		err = inner
	}
}
