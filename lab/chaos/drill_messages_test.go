//go:build linux

package chaos

import (
	"context"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	server "muster/node"
	"muster/test/testkit/wait"
)

func findVerdict(t *testing.T, c *campaign, checker string) verdict {
	t.Helper()
	all := c.runCheckers(nil)
	i := slices.IndexFunc(all, func(v verdict) bool { return v.Checker == checker })
	if i < 0 {
		t.Fatalf("the scenario %s does not run the checker %q", c.scenario.Name, checker)
	}
	return all[i]
}

func TestEveryScenarioWithClientsFindsLostMessages(t *testing.T) {
	for _, s := range Scenarios {
		if s.formation {
			continue
		}
		c := &campaign{history: &history{}, scenario: s, dir: t.TempDir()}
		c.load = &workload{chat: newChatHistory(c.now)}
		c.load.chat.recordAck("talk:0", "hello", 1)
		c.sends, c.devices, c.deliveries = validHistory()
		c.deliveries = c.deliveries[1:]
		red(t, s.Name, findVerdict(t, c, "acked set"), "lost: m0")
		red(t, s.Name, findVerdict(t, c, "stream order"), "offset 2 after 0")
		red(t, s.Name, findVerdict(t, c, "rooms"), "is missing")
	}
}

func TestGapDoesNotHideAMessageThatNoDeviceReceived(t *testing.T) {
	d := device{"r1", d1}
	sends := []send{{id: "m0", user: "r1", acked: true, offset: 1}}
	gap := delivery{device: d, from: 1, to: 1, reason: "gap"}
	red(t, "gap", checkAckedSet(sends, []device{d}, []delivery{gap}), "lost: m0")
}

// lossyApp acknowledges messages without sending them.
type lossyApp struct{ app }

func (lossyApp) send(context.Context, string, string) error { return nil }

func TestDrillFindsInjectedLosses(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), wait.LongTimeout)
	defer cancel()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	n, err := server.Start(ctx, server.Config{JWTKey: tokenKey, APIKey: []string{apiKey}})
	check(err)
	defer n.Stop()
	port := func(addr string) int { return int(netip.MustParseAddrPort(strings.TrimPrefix(addr, "http://")).Port()) }
	front := nodeSpec{ip: "127.0.0.1", ports: ports{listen: port(n.Addr().String()), api: port(n.APIURL())}}
	c := &campaign{history: &history{start: time.Now()}, scenario: drillScenario("calm", noFault, "")}
	c.load = newWorkload(ctx, c.history, []nodeSpec{front}, Options{})
	defer c.load.http.CloseIdleConnections()
	d := &drill{campaign: c, seen: newDrillHistory(c.now)}
	ann, err := d.connect(ctx, "ann")
	check(err)
	defer ann.close()

	check(c.load.sendFrom(ctx, ann, "r0"))
	c.load.sendMessage(nil, 0)
	check(c.load.sendFrom(ctx, lossyApp{}, "r1"))
	c.load.sendMessage(nil, 2)
	check(c.load.call(ctx, front, wait.Timeout, http.MethodPost, "/v1/users/r2/outbox/purge", "{}", new(struct{})))
	check(c.load.readBackOutboxes(ctx, wait.Timeout))

	v := findVerdict(t, c, "acked set")
	red(t, "never stored", v, "for r1 was acknowledged")
	red(t, "deleted", v, "for r2 was acknowledged")
	if v.Examined != 4 || len(v.Violations) != 2 {
		t.Errorf("got %+v, want 2 of 4 messages lost", v)
	}
}
