package conformance

import (
	"time"

	"github.com/coder/websocket"

	"muster/clients/wire"
)

// script makes a link act in the server's place, until the story settles. Its functions are optional, and are called
// with the link's mutex held.
type script struct {
	// reject returns the error with which the link answers a command instead of passing it on, or nil.
	reject func(method string, params object) *wire.Error
	// hold selects commands that the link holds until the story next sets its fault.
	hold func(method string, params object) bool
	// holdReply selects replies that the link holds in the same way, unless they are ordered with the pushes.
	holdReply func(line string) bool
	// rewrite changes a reply or a push in place, and reports whether it did.
	rewrite func(output object) bool
	// refusal closes every socket that sends connect.
	refusal *closing
}

// closing is how a server closes a socket.
type closing struct {
	code   wire.CloseCode
	reason string
}

func (l *link) play(s script) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.script = s
}

func (s script) holds(method string, command object) bool {
	return s.hold != nil && s.hold(method, asObject(command[method]))
}

func (s script) holdsReply(line string) bool { return s.holdReply != nil && s.holdReply(line) }

// rewritten returns a line from the server as the client gets it. output is the decoded line.
func (s script) rewritten(line string, output object) string {
	if s.rewrite != nil && s.rewrite(output) {
		return encode(output)
	}
	return line
}

// reject answers a command if the link's script rejects it, and reports whether it did.
func (l *link) reject(s *socket, line string) bool {
	if l.script.reject == nil && l.script.refusal == nil {
		return false
	}
	command := decode(line)
	method, id := methodOf(command), command.num("id")
	if method == "connect" && l.script.refusal != nil {
		l.closeSocket(s, *l.script.refusal)
		return true
	}
	if method == "" || l.script.reject == nil { // the empty method is the answer to a ping
		return false
	}
	err := l.script.reject(method, asObject(command[method]))
	if err == nil {
		return false
	}
	delete(s.unanswered, id)
	if id > 0 {
		l.write(s.client, encode(object{"id": id, "error": object{
			"code": err.Code, "name": err.Name, "message": err.Message, "retryable": err.Retryable,
			"retry_after_ms": err.RetryAfterMs,
		}}))
	}
	return true
}

// closeSocket closes a client's socket as a server does. The link's mutex is held.
func (l *link) closeSocket(s *socket, c closing) {
	if s.clientGone {
		return
	}
	if c.code >= 4000 {
		notice := object{"code": c.code, "reason": c.reason, "reconnect": c.code < 4500}
		l.write(s.client, encode(object{"push": object{"disconnect": notice}}))
	}
	s.clientGone = true
	go func() { // closing waits for a reader that may be waiting for the mutex
		_ = s.client.Close(websocket.StatusCode(c.code), c.reason)
		_ = s.server.CloseNow()
	}()
}

// closeWithCode closes the client's connection as a server does.
func (t *tab) closeWithCode(c closing) {
	t.logf("its socket is closed with %d %q", c.code, c.reason)
	t.link.mu.Lock()
	defer t.link.mu.Unlock()
	for _, s := range t.link.sockets {
		t.link.closeSocket(s, c)
	}
}

// push sends the client a push that the server has not sent.
func (t *tab) push(push object) {
	t.logf("gets the push %s", encode(push))
	t.link.mu.Lock()
	defer t.link.mu.Unlock()
	for _, s := range t.link.sockets {
		t.link.write(s.client, encode(object{"push": push}))
	}
}

// rejecting returns the function for a script that rejects all commands of one method.
func rejecting(method string, err *wire.Error) func(string, object) *wire.Error {
	return func(m string, _ object) *wire.Error { return choose(m == method, err, nil) }
}

// overload answers the commands that rejects selects with BUSY, unless a server always admits them.
func (t *tab) overload(retryAfter time.Duration, rejects func(method string, params object) bool) {
	t.logf("its server is overloaded")
	busy := wire.CodeBusy.Error("the server is overloaded", retryAfter)
	t.link.play(script{reject: func(method string, params object) *wire.Error {
		admitted := wire.SpecOf(method).GetOverload() == wire.CommandSpec_ADMITTED
		return choose(!admitted && rejects(method, params), busy, nil)
	}})
}
