package request

import (
	"fmt"
	"time"

	"muster/clients/wire"
)

// Fault is the reason why the edge node rejects a request without sending it to a core node.
type Fault struct {
	Code    wire.Code
	Message string // starts with the command's name and the invalid field
	Retry   time.Duration
	Reason  string // one of wire.Reasons, or ""
}

// Bad returns the fault for a missing or invalid field.
func Bad(format string, args ...any) *Fault {
	return &Fault{Code: wire.CodeBadRequest, Message: fmt.Sprintf(format, args...)}
}

// In prefixes the fault's message with the name of a field. It returns nil for a nil fault.
func (f *Fault) In(field string) *Fault {
	if f != nil {
		f.Message = field + ": " + f.Message
	}
	return f
}

// because sets the fault's reason, and returns the fault.
func (f *Fault) because(reason string) *Fault {
	f.Reason = reason
	return f
}

// Over returns the fault for a request that exceeds a limit.
func Over(format string, args ...any) *Fault {
	return &Fault{Code: wire.CodeLimitExceeded, Message: fmt.Sprintf(format, args...)}
}

// Denied returns the fault for a request that the caller may not make.
func Denied(why string) *Fault { return &Fault{Code: wire.CodePermissionDenied, Message: why} }

// WrongDevice returns the fault for a token that is bound to another device.
func WrongDevice() *Fault {
	return Denied("the token is for another device").because(wire.ReasonWrongDevice)
}

// User validates a user ID.
func User(id string) *Fault {
	if !wire.ValidUser(id) {
		return Bad(wire.WantUser)
	}
	return nil
}

// other validates the ID of a user who must not be the caller.
func (from Caller) other(user string) *Fault {
	if user == from.User {
		return Bad("must be another user, not the caller")
	}
	return User(user)
}
