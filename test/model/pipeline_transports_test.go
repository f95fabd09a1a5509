package model

import (
	"bufio"
	"context"
	"fmt"
	"iter"
	"net/http"
	"slices"
	"strings"

	"github.com/coder/websocket"

	"muster/clients/wire"
	"muster/test/testkit"
	"muster/test/testkit/rawsocket"
)

const viaStream transport = "server-sent events"

func (via transport) offers(method string) bool {
	switch hasRoute := len(routesOf(method)) > 0; via {
	case viaCommand:
		return worksWithoutSession(method)
	case viaAPI:
		return hasRoute
	case viaRelay:
		forClients := wire.SpecOf(method).GetPermission() != wire.CommandSpec_BACKEND
		return hasRoute && forClients && (actsAsUser(method) || takesUserParameter(method))
	}
	return true
}

// takesUserParameter reports whether a command's first route acts for the user in its query.
func takesUserParameter(method string) bool {
	onEdge := slices.Contains([]string{"query", "room.window", "room.list", "profiles", "search"}, method)
	return onEdge || actsAsUser(method) && !isUserRoute(routesOf(method)[0])
}

// sendVia sends a command of Ann, or for her, to the edge node.
func (a *pipelineApp) sendVia(via transport, method string, args object) reply {
	switch via {
	case viaCommand:
		return a.callWithoutSession(1, a.annToken, method, args)
	case viaAPI:
		return a.callAPI(1, when(actsAsUser(method) || takesUserParameter(method), "ann"), method, args)
	case viaRelay:
		q := request{user: &user{id: "ann"}, node: 1, method: method, args: args}
		return a.callWithUserRights(&step{request: q})
	case viaStream:
		return withRetries(func() reply { return a.callInSession(a.openStream, method, args) })
	}
	return withRetries(func() reply { return a.callInSession(a.openWebSocket, method, args) })
}

// opener connects, and returns a function that sends a frame, and the lines that arrive until the connection closes.
type opener func(context.Context) (send func(object), lines iter.Seq[string])

// callInSession sends a command in a new session. If connect fails, the command gets its error.
func (a *pipelineApp) callInSession(open opener, method string, args object) (p reply) {
	ctx, cancel := context.WithTimeout(a.t.Context(), testkit.Timeout)
	defer cancel()
	send, lines := open(ctx)
	send(object{"id": 1, "connect": object{"token": a.annToken, "device_id": sessionDevice, "watch": []string{"bob"}}})
	var seen []string
	for line := range lines {
		seen = append(seen, shorten(line, 60))
		switch {
		case strings.HasPrefix(line, `{"id":1,`) && method == "connect":
			return commandReply(method, line)
		case strings.HasPrefix(line, `{"id":2,`):
			// A closing socket can still reject a command, or answer one that concerns only itself.
			isLocal := slices.Contains([]string{"ping", "bye", "activity", "client_state"}, method)
			if answer := commandReply(method, line); p.ok() || answer.ok() && !isLocal {
				return answer
			}
		case strings.HasPrefix(line, `{"id":1,`):
			p = commandReply("connect", line)
			send(object{"id": 2, method: args}) // also after an error, as a careless client would
		}
	}
	if p.ok() {
		a.t.Fatalf("%s: the connection ended without a reply, after %s", method, seen)
	}
	return p
}

func (a *pipelineApp) openWebSocket(ctx context.Context) (func(object), iter.Seq[string]) {
	ws := rawsocket.Open(a.t, a.cluster.nodes[1].URL, nil)
	send := func(frame object) { _ = ws.Write(ctx, websocket.MessageText, []byte(encode(frame))) }
	return send, func(yield func(string) bool) {
		defer ws.CloseNow()
		for frame, err := ws.NextFrame(ctx); err == nil; frame, err = ws.NextFrame(ctx) {
			for line := range strings.Lines(string(frame)) {
				if !yield(line) {
					return
				}
			}
		}
	}
}

func (a *pipelineApp) openStream(ctx context.Context) (func(object), iter.Seq[string]) {
	url := strings.NewReplacer("ws://", "http://", wire.Path, wire.StreamPath).Replace(a.cluster.nodes[1].URL)
	header := http.Header{"Authorization": {"Bearer " + a.annToken}}
	fetch := func(verb, body string) *http.Response {
		req, _ := http.NewRequestWithContext(ctx, verb, url, strings.NewReader(body))
		req.Header = header.Clone()
		resp, err := a.cluster.http.Do(req)
		if err != nil {
			a.t.Fatal(err)
		}
		return resp
	}
	events := bufio.NewScanner(fetch("GET", "").Body) // ctx closes it
	lines := func(yield func(string) bool) {
		for events.Scan() {
			if data, ok := strings.CutPrefix(events.Text(), "data: "); ok && !yield(data) {
				return
			}
		}
	}
	for first := range lines {
		header.Set("Muster-Stream", decode(first).str("key"))
		break
	}
	return func(frame object) {
		header.Set("Muster-Frame", fmt.Sprint(frame["id"]))
		fetch("POST", encode(frame)).Body.Close()
	}, lines
}
