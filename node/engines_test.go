package node_test

import (
	"bufio"
	"encoding/json"
	"strings"
	"testing"

	"muster/clients/wire"
	"muster/node"
)

func TestLocalPagesGetDemoTokens(t *testing.T) {
	n := start(t, node.Config{Dev: true})
	for origin, allowed := range map[string]bool{
		"http://localhost:8060": true, "http://127.0.0.1:8060": true, "http://[::1]:8060": true,
		"https://app.example": false, "http://localhost.example": false, "null": false,
	} {
		for _, method := range []string{"OPTIONS", "POST"} {
			r := fetch(t.Context(), n, method, "/demo/token", `{"user":"ann"}`,
				"Origin", origin, "Sec-Fetch-Site", "cross-site", "Content-Type", "application/json")
			r.Body.Close()
			readable := r.Header.Get("Access-Control-Allow-Origin") == origin
			if readable != allowed || (r.StatusCode < 300) != allowed {
				t.Errorf("%s from %s: %s %v", method, origin, r.Status, r.Header)
			}
		}
	}
}

func TestStreamsHaveNoWebSocketPings(t *testing.T) {
	n := start(t, sseConfig())
	r := fetch(patient(t), n, "GET", wire.StreamPath, "")
	defer r.Body.Close()
	s := &eventStream{t: t, lines: bufio.NewScanner(r.Body), token: must(n.Token("ann"))}
	var first struct{ Key string }
	must(0, json.Unmarshal([]byte(strings.TrimPrefix(s.until(`"key"`), "data: ")), &first))
	s.key = first.Key
	s.say(n, `{"id":1,"connect":{"token":"`+s.token+`","device_id":"tab","websocket_pings":true}}`)
	if reply := s.until(`data: {`); !strings.Contains(reply, wire.CodeBadRequest.String()) {
		t.Error(reply)
	}
}
