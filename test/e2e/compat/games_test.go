package compat

import (
	"fmt"
	"strings"
	"testing"

	"muster/test/testkit"
)

// A game that 0.4 has stored in its first turn keeps its hands, and can end in a dispute.
func TestGameOf04IsPlayedToItsEnd(t *testing.T) {
	t.Parallel()
	opensWhole(t, "testdata/d44caa8d", func(_ oldAnswers, t *testing.T, _, api string) {
		const moves = "/v1/lobbies/cards:1/moves"
		const show = `,"show":[{"pile":"deck","item":"ace"}]`
		for turn, fields := range []string{show + `,"result":{"winners":[1]}`, show, `,"result":{"winners":[1]}`, ""} {
			user := []string{"kim", "lou"}[turn%2]
			testkit.Call(t, api, moves+"?user="+user, fmt.Sprintf(`{"turn":%d%s}`, turn+1, fields))
		}
		if got := testkit.Call(t, api, "/v1/rooms/cards:1", ""); !strings.Contains(got, `"cause":"disputed"`) {
			t.Errorf("the lobby is %s", got)
		}
		testkit.Call(t, api, moves, `{"turn":4,"result":{"winners":[1]},"correct":true}`)
		if got := testkit.Call(t, api, "/v1/users/kim/turns?finished=true", ""); !strings.Contains(got, `"won":true`) {
			t.Errorf("Kim's games are %s", got)
		}
	})
}
