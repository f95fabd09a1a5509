package request

import (
	"fmt"
	"strings"
	"time"

	"muster/clients/wire"
)

// Fault is the reason why the edge node rejects a request without sending it to a core node.
type Fault struct {
	Code    wire.Code
	Message string // starts with the command's name and the invalid field
	Retry   time.Duration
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

// Over returns the fault for a request that exceeds a limit.
func Over(format string, args ...any) *Fault {
	return &Fault{Code: wire.CodeLimitExceeded, Message: fmt.Sprintf(format, args...)}
}

// Denied returns the fault for a request that the caller may not make.
func Denied(why string) *Fault { return &Fault{Code: wire.CodePermissionDenied, Message: why} }

// Upgrading is how long a caller should wait before it retries a request that needs an upgraded cluster.
const Upgrading = 5 * time.Second

// NotUpgraded returns the fault for a feature that some node of the cluster does not support yet.
func NotUpgraded(what string) *Fault {
	return &Fault{wire.CodeNotReady, what + ": not available until all nodes are upgraded", Upgrading}
}

// User validates a user ID. The first release accepts only IDs that satisfy wire.ValidID, so other IDs are rejected
// until upgraded reports that all nodes support them.
func User(id string, upgraded func() bool) *Fault {
	switch {
	case !wire.ValidUser(id):
		return Bad(wire.WantUser)
	case !wire.ValidID(id) && !upgraded():
		return &Fault{
			wire.CodeNotReady, fmt.Sprintf("user IDs such as %q require all nodes to be upgraded", id), Upgrading,
		}
	}
	return nil
}

// shallowDepth is how deeply the backend's JSON may nest for clients and nodes of the first release.
const shallowDepth = 16

// checkDepth rejects valid JSON that nests too deeply for a cluster that is not fully upgraded. Nodes of the first
// release would pass it to clients that drop such messages.
func checkDepth(text string, upgraded func() bool) *Fault {
	few := strings.Count(text, "[")+strings.Count(text, "{") <= shallowDepth // a fast path
	if few || wire.Nested([]byte(text)) <= shallowDepth || upgraded() {
		return nil
	}
	why := fmt.Sprintf("cannot be nested more than %d levels deep until all nodes are upgraded", shallowDepth)
	return &Fault{wire.CodeNotReady, why, Upgrading}
}

// other validates the ID of a user who must not be the caller.
func (from Caller) other(user string) *Fault {
	if user == from.User {
		return Bad("must be another user, not the caller")
	}
	return User(user, from.AnyUser)
}
