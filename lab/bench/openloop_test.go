//go:build linux

package bench

import (
	"context"
	"crypto/x509"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"muster/node"
)

// startTestNode runs a node in this process, with TLS if cert is not nil, and returns a fleet for it.
func startTestNode(t *testing.T, cert *certificate) (*runner, *fleet) {
	t.Helper()
	cfg := node.Config{Dev: true, Listen: "127.0.0.1:0", APIListen: "127.0.0.1:0", Data: t.TempDir()}
	cfg.Edge.AdmitNew = 2 // so that some connects must be repeated
	server := &target{path: "/v1/ws", apiKey: childKey}
	if cert != nil {
		cfg.TLSCert, cfg.TLSKey, server.tls = cert.certFile, cert.keyFile, cert.client
	}
	n, err := node.Start(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(n.Stop)
	if err := n.Ready(t.Context()); err != nil {
		t.Fatal(err)
	}
	server.addr, server.api = netip.MustParseAddrPort(fmt.Sprint(n.Addr())), fmt.Sprint("http://", n.APIAddr())
	r := &runner{ctx: t.Context(), opt: Options{Key: childKey}}
	f, err := newFleet(server, r.opt)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(f.e.close)
	return r, f
}

func TestMessagesArriveOverTLS(t *testing.T) {
	cert, err := createCertificate(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	r, f := startTestNode(t, cert)
	g := newMessengers(f, 0, 3)
	if err := g.addClients(r, 5, nil); err != nil || len(g.clients) != 6 {
		t.Fatalf("%d clients, want two full rooms: %v", len(g.clients), err)
	}
	for g.latency.TotalCount() < 40 { // a loaded machine may answer BUSY
		for range 4 {
			g.send(f.e.now())
		}
		if !f.e.until(time.Minute, g.settled) || f.err() != nil || g.disconnects > 0 || len(g.messages) > 1000 {
			t.Fatalf("%d of %d messages are open, errors %v: %v", g.open, len(g.messages), g.reasons, f.err())
		}
	}

	f.t.tls.RootCAs = x509.NewCertPool()
	if err := g.addClients(r, 9, nil); err == nil || !strings.Contains(err.Error(), "TLS handshake") {
		t.Errorf("with an unknown certificate: %v", err)
	}
}

func TestStormResumesSessionsWithTheirConversations(t *testing.T) {
	r, f := startTestNode(t, nil)
	if err := r.createRoomsOf(f.t, conversationSize); err != nil {
		t.Fatal(err)
	}
	s, err := newReconnectStorm(f, 1)
	if err != nil {
		t.Fatal(err)
	}
	var sessions []string
	for deadline := time.Now().Add(time.Minute); len(sessions) < 2; { // the conversations arrive in the background
		s.reconnect(f.e.now())
		if !f.e.until(time.Minute, func() bool { return s.open == 0 }) || time.Now().After(deadline) {
			t.Fatalf("%d attempts are open, errors %v", s.open, s.reasons)
		}
		if s.operations[len(s.operations)-1].done != 0 {
			sessions = append(sessions, s.users[0][0].session)
		}
	}
	if sessions[0] == "" || sessions[0] != sessions[1] {
		t.Errorf("sessions %q, want the same one twice", sessions)
	}

	first := len(s.operations)
	for range stormDevices + 1 {
		s.reconnect(f.e.now())
	}
	if op := s.operations[first]; s.open != stormDevices || op.failed == 0 || s.reasons[op.reason] != "abandoned" {
		t.Errorf("%d attempts are open, and the oldest is %+v", s.open, op)
	}
}

func TestMessengersFindWhatIsWrong(t *testing.T) {
	push := func(offset, n int) string {
		return fmt.Sprintf(`{"push":{"messages":[{"room":"bench:0","offset":%d,"body":"%d.x"}]}}`, offset, n)
	}
	const ack, busy = `{"id":10,"send":{}}`, `{"id":10,"error":{"code":128,"name":"BUSY"}}`
	for _, c := range []struct {
		lines []string
		want  string
	}{
		{[]string{ack, push(2, 0), push(3, 1)}, "<nil> <nil>"},
		{[]string{busy, push(2, 1)}, "<nil> <nil>"},
		{[]string{`{"id":10,"error":{"code":123,"name":"MOVING"}}`, push(2, 0)}, "<nil> <nil>"},
		{[]string{ack}, "1 acknowledged messages did not arrive"},
		{[]string{busy, push(2, 0)}, "1 rejected ones did"},
		{[]string{push(2, 0), push(4, 1)}, "offset 4 after offset 2"},
		{[]string{push(2, 1), push(3, 0)}, "message 0 of u0 after message 1"},
		{[]string{push(2, 0), push(3, 0)}, "message 0 of u0 after message 0"},
		{[]string{push(2, 7)}, "nobody sent"},
	} {
		g := newMessengers(&fleet{e: &engine{started: time.Now().Add(-time.Second)}}, 0, 2)
		for user := range 2 { // u0 has sent two messages to u1
			g.clients = append(g.clients, &messenger{member: &member{user: user, ready: true}, next: make([]int, 2)})
			g.messages = append(g.messages, sentMessage{})
			g.begin(0)
		}
		for _, text := range c.lines {
			g.handleLine(g.clients[1], []byte(text))
		}
		if got := fmt.Sprint(g.f.err(), " ", g.verify()); !strings.Contains(got, c.want) {
			t.Errorf("%v: %s, want %s", c.lines, got, c.want)
		}
	}
}

// A stall of the generator must show as lateness, and must not shift the schedule.
func TestScheduleIgnoresStalls(t *testing.T) {
	e, err := newEngine()
	if err != nil {
		t.Fatal(err)
	}
	defer e.close()
	var offsets []time.Duration
	var first int64
	late := newDelays()
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	err = e.offer(ctx, 24*time.Hour, late, feed{1.0 / 3600, func(due int64) {
		if len(offsets) == 0 {
			first = due
		}
		offsets = append(offsets, time.Duration(due-first).Round(time.Second))
		e.started = e.started.Add(-[]time.Duration{90 * time.Minute, time.Hour, 24 * time.Hour}[len(offsets)-1])
	}})
	if err != nil || !slices.Equal(offsets, []time.Duration{0, time.Hour, 2 * time.Hour}) {
		t.Errorf("operations were due at %v: %v", offsets, err)
	}
	if time.Duration(late.Max()) < 30*time.Minute {
		t.Errorf("the generator reports being at most %v late", time.Duration(late.Max()))
	}
}

func TestCapacityIsFound(t *testing.T) {
	for name, serve := range map[string]func(offered float64) float64{
		"levels off": func(offered float64) float64 { return min(offered, 4700) },
		"collapses": func(offered float64) float64 {
			if offered > 4700 {
				return 0
			}
			return offered
		},
		"stalls once": func(offered float64) float64 {
			if offered == 1300 {
				return 0
			}
			return min(offered, 4700)
		},
	} {
		got, err := findCapacity(1000, func(offered, _ float64) (float64, error) { return serve(offered), nil })
		if err != nil || got > 4700 || got < 4700/1.1 {
			t.Errorf("a server that %s: %.0f, want about 4700: %v", name, got, err)
		}
	}
	if _, err := findCapacity(1000, func(_, _ float64) (float64, error) { return 0, nil }); err == nil {
		t.Error("a server that does nothing has a capacity")
	}
}
