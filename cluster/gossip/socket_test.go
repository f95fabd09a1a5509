package gossip

import (
	"log/slog"
	"net"
	"strings"
	"testing"
	"time"

	"muster/test/testkit/wait"
)

// TestSockets is the real thing: UDP and TCP on loopback, encrypted.
func TestSockets(t *testing.T) {
	for _, ip := range []string{"127.0.0.1", "::1"} {
		l, err := net.Listen("tcp", net.JoinHostPort(ip, "0"))
		if err != nil {
			t.Logf("%s is not to be had here: %v", ip, err)
			continue
		}
		_ = l.Close()
		var all []*Gossip
		for i, name := range []string{"a", "b"} {
			g, err := Start(Config{Self: member(uint64(i+1), name), ClusterName: "test", Bind: ip, Keys: [][]byte{key("k")}, Logger: slog.New(slog.DiscardHandler)})
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(g.Close)
			all = append(all, g)
		}
		if n, err := all[0].Join([]string{all[1].Self().Gossip}); n != 1 || err != nil {
			t.Fatal(n, err)
		}
		for _, g := range all {
			wait.Until(t, "both", func() bool { return len(g.Members()) == 2 })
		}
		// Who joined has exchanged the list of members over TCP; the other one sends packets.
		wait.Until(t, "counted", func() bool { return all[0].Traffic() > 0 && all[1].Traffic() > 0 })
		all[1].Leave(10 * time.Second)
		wait.Until(t, "left", func() bool { return len(all[0].Members()) == 1 })
		if !strings.HasPrefix(all[0].Self().Gossip, net.JoinHostPort(ip, "")) {
			t.Error(all[0].Self().Gossip)
		}
	}
}

// Memberlist closes its sockets before it stops sending. Its complaints would be the last lines in the log of a node
// that failed for another reason.
func TestClosedGossipLogsNothing(t *testing.T) {
	var out strings.Builder
	g, err := Start(Config{Self: member(1, "a"), Bind: "127.0.0.1", Logger: slog.New(slog.NewTextHandler(&out, nil))})
	if err != nil {
		t.Fatal(err)
	}
	g.Close()
	conf, err := g.memberlistConfig()
	if err != nil {
		t.Fatal(err)
	}
	conf.Logger.Print("[ERR] memberlist: Failed to send gossip: use of closed network connection")
	if out.Len() > 0 {
		t.Errorf("logged after Close: %s", &out)
	}
}
