//go:build linux

package chaos

import (
	"testing"

	sdk "muster/clients/go"
	server "muster/node"
)

// A client that loses its device lives on as another one. No run gives two clients one device, so that is a finding.
func TestReplacedClientIsNoted(t *testing.T) {
	n, err := server.Start(t.Context(), server.Config{})
	if err != nil {
		t.Fatal(err)
	}
	defer n.Stop()
	token, _ := n.Token("ann")
	l, up := &load{record: &record{}, hard: t.Context()}, make(chan bool, 100)
	var clients []*sdk.Client
	for range 2 {
		c, err := sdk.Dial(t.Context(), n.URL(), sdk.Options{
			Token: token, DeviceID: "d1", Wait: true, OnConnection: func(e sdk.Connection) { up <- e.Up },
		})
		if err != nil {
			t.Fatal(err)
		}
		clients = append(clients, c)
	}
	for connects := 0; connects < 3; {
		if <-up {
			connects++
		}
	}
	for _, c := range clients {
		c.Close()
		l.outlive("ann", "d1", c)
	}
	if len(l.crashes) != 1 {
		t.Errorf("noted: %q", l.crashes)
	}
}
