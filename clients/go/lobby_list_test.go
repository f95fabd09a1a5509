package muster

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"muster/clients/wire"
)

func TestWatchedListOutlivesItsSocket(t *testing.T) {
	bubble(t, func(t *testing.T, srv *server) {
		c, p, _ := srv.dial(srv.options(), `,"done":true`)
		defer c.Close()
		var totals []uint32
		ended := make(chan error)
		go func() {
			for page, err := range c.WatchLobbies(t.Context(), &LobbyQuery{Kind: "g"}) {
				if err != nil {
					ended <- err
					return
				}
				totals = append(totals, page.Total)
			}
		}()
		p.asked("lobby.list", refused(wire.CodeNotReady))
		watch := p.asked("lobby.list", `"lobby.list":{"total":1}`).GetLobbyList().Watch
		p.push(`"lobbies":{"watch":%q,"total":2}`, watch)
		p.push(`"lobbies":{"watch":"another","total":9}`)
		for _, answer := range []string{`"lobby.list":{"total":3}`, refused(wire.CodePermissionDenied)} {
			p.close(0)
			p, _ = srv.next(`,"done":true`)
			p.asked(fmt.Sprintf(`"watch":%q`, watch), answer)
		}
		err := <-ended
		if !errors.Is(err, &Error{Code: wire.CodePermissionDenied}) || !slices.Equal(totals, []uint32{1, 2, 3}) {
			t.Errorf("%v after %v", err, totals)
		}
		if !p.read().GetLobbyList().GetEnd() {
			t.Error("the watch is not ended")
		}
	})
}
