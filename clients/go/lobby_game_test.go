package muster

import (
	"testing"
	"testing/synctest"
	"time"

	"muster/clients/wire"
)

func TestServeRenewsItsLeaseUntilTheGameIsOver(t *testing.T) {
	bubble(t, func(t *testing.T, srv *server) {
		c, p, l := inLobby(t, srv)
		defer c.Close()
		p.asked("history", logged("e1"))
		const runs = `"lobby.server":{"settings":{"lobby":{"lease_ms":6000}},"lobby":{"launch":"l1"}}`
		for range 2 {
			go func() { _ = l.Serve(t.Context(), &Game{Address: "here"}) }()
			p.asked(`"address":"here"`, runs)
		}
		for _, answer := range []string{runs, runs, refused(wire.CodeExpired)} {
			begin := time.Now()
			if p.asked(`"launch":"l1"`, answer); time.Since(begin) != 2*time.Second {
				t.Errorf("renewed after %v", time.Since(begin))
			}
		}
		time.Sleep(10 * time.Second)
		if synctest.Wait(); len(p.in) > 0 {
			t.Errorf("it goes on: %s", <-p.in)
		}
	})
}
