package conformance

import (
	"net/http"
	"slices"
)

// stallStories are about connections that fall silent without closing. The servers ping so rarely that only a late
// reply or beat can reveal that.
var stallStories = storiesOf(sharedServers, silentNode, silentListener, latencySpike, unavailableNodes)

// noAnswer in place of a status leaves a handshake waiting.
const noAnswer = 0

// failHandshakes sets the responses to the link's next handshakes.
func (l *link) failHandshakes(statuses ...int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.handshakes = statuses
}

// failHandshake responds as failHandshakes has ordered, and reports whether it did.
func (l *link) failHandshake(w http.ResponseWriter, req *http.Request) bool {
	l.mu.Lock()
	statuses := l.handshakes
	if len(statuses) > 0 {
		l.handshakes = statuses[1:]
	}
	l.mu.Unlock()
	switch {
	case len(statuses) == 0:
		return false
	case statuses[0] == noAnswer:
		select {
		case <-req.Context().Done():
		case <-l.run.ctx.Done():
		}
	default:
		w.WriteHeader(statuses[0])
	}
	return true
}

// silence holds all traffic of the tab's current socket until the link's fault is next set.
func (t *tab) silence() {
	t.logf("its socket falls silent")
	t.link.mu.Lock()
	defer t.link.mu.Unlock()
	for _, s := range t.link.sockets {
		s.silent = true
	}
}

// A sender leaves a dead node, although its first new socket leads there too, and catches up on what it has missed. It
// needs no beats for that.
func silentNode(r *run) {
	ann := r.open("ann", team)
	ann.goOffline()
	ann.link.play(script{rewrite: func(output object) bool {
		delete(output.obj("connect"), "beat_ms")
		return true
	}})
	ann.goOnline()
	r.checkViews()
	session := ann.link.session()
	ann.link.failHandshakes(noAnswer)
	ann.silence()
	r.post("bob", team)
	r.awaitResult(ann.send(team))
	r.checkViews()
	if ann.link.session() != session {
		r.fail("the client has not resumed its session")
	}
}

// A client that only listens asks for beats, and leaves a node when they stop.
func silentListener(r *run) {
	ann := r.open("ann", team)
	r.checkViews()
	session := ann.link.session()
	r.await("a request for beats", func() string {
		_, commands := ann.link.sent()
		return when(!slices.Contains(commands, `{"ping":{"beats":true}}`), "none yet")
	})
	ann.silence()
	r.post("bob", team)
	r.checkViews()
	if ann.link.session() != session {
		r.fail("the client has not resumed its session")
	}
}

// While the whole network stands still, a client keeps its connection.
func latencySpike(r *run) {
	const handshakes = 100
	ann := r.open("ann", team)
	r.checkViews()
	ann.link.failHandshakes(make([]int, handshakes)...)
	ann.silence()
	sent := ann.send(team)
	r.await("a spare socket", func() string {
		ann.link.mu.Lock()
		defer ann.link.mu.Unlock()
		return when(len(ann.link.handshakes) == handshakes, "the client has not dialed")
	})
	ann.link.set(healthy, false)
	r.awaitResult(sent) // no new socket can open
	ann.link.failHandshakes()
}

// A client keeps trying while nodes answer 503.
func unavailableNodes(r *run) {
	const unavailable = http.StatusServiceUnavailable
	ann := r.open("ann", team)
	ann.link.failHandshakes(unavailable, unavailable, unavailable)
	ann.cut()
	r.awaitResult(ann.send(team))
}
