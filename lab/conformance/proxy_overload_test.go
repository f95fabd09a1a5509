package conformance

import (
	"time"

	"muster/clients/wire"
)

// isNeverBusy reports whether a link passes a command on under overload. The empty method is the answer to a ping.
func isNeverBusy(method string) bool {
	return method == "" || wire.SpecOf(method).GetOverload() == wire.CommandSpec_ADMITTED
}

// overload makes a link answer commands with BUSY, without passing them on.
type overload struct {
	retryAfter time.Duration
	rejects    func(method string, params object) bool // called with the link's mutex held
}

func (l *link) setOverload(o *overload) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.overload = o
}

// rejectAsBusy answers a command with BUSY if the link's overload rejects it, and reports whether it did.
func (l *link) rejectAsBusy(s *socket, line string) bool {
	command := decode(line)
	method, id := methodOf(command), command.num("id")
	params := asObject(command[method])
	if l.overload == nil || isNeverBusy(method) || !l.overload.rejects(method, params) {
		return false
	}
	delete(s.unanswered, id)
	l.write(s.client, encode(object{"id": id, "error": object{
		"code": 128, "name": "BUSY", "message": "the server is overloaded", "retryable": true,
		"retry_after_ms": l.overload.retryAfter.Milliseconds(),
	}}))
	return true
}

// overload answers the commands that rejects selects with BUSY, until the story settles.
func (t *tab) overload(retryAfter time.Duration, rejects func(method string, params object) bool) {
	t.logf("its server is overloaded")
	t.link.setOverload(&overload{retryAfter, rejects})
}
