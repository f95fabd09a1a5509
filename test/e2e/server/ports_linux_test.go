package server

import (
	"errors"
	"net"
	"syscall"
	"testing"

	"muster/test/testkit"
)

// A node can wait long for its store and its cluster. Meanwhile it refuses connections, but an outgoing connection must
// not get one of its ports, or the start would fail at its last step.
func TestStartingNodeKeepsItsPorts(t *testing.T) {
	t.Parallel()
	c := testkit.NewCluster(t)
	founder := c.Add("n1")
	c.Join = founder.Gossip
	clients, api := testkit.FreeAddress(t), testkit.FreeAddress(t)
	waiting := c.Add("e1", "--role", "edge", "--listen", clients, "--api-listen", api)
	c.Start(waiting)
	waiting.WaitLine("no node in the join list responds")

	other, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer other.Close()
	dial := func(from net.Addr, to string) error {
		conn, err := (&net.Dialer{LocalAddr: from}).Dial("tcp", to)
		if err == nil {
			conn.Close()
		}
		return err
	}
	for _, address := range []string{clients, api} {
		if err := dial(nil, address); !errors.Is(err, syscall.ECONNREFUSED) {
			t.Errorf("a connection to %s was not refused: %v", address, err)
		}
		local, err := net.ResolveTCPAddr("tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		if err := dial(local, other.Addr().String()); !errors.Is(err, syscall.EADDRINUSE) {
			t.Errorf("an outgoing connection took %s: %v", address, err)
		}
	}

	c.Join = ""
	c.Start(founder)
	founder.WaitLine("ready listen=")
	waiting.WaitLine("ready listen=" + clients)
}
