package request

import (
	"testing"

	"muster/clients/wire"
)

// What a person writes into a room is input of the time in its id. What programs do there is none.
func TestInputInRooms(t *testing.T) {
	const id, at = `{"client_id":"0198f3c2-5a10-7d3e-9c41-6b1f0a2d4e55"}`, 0x0198f3c25a10
	for line, want := range map[string]int64{
		`"send":` + id: at, `"edit":` + id: at, `"react":` + id: at, `"react":{}`: Now,
		`"history":{}`: 0, `"read":{}`: 0, `"append":{}`: 0, `"cast":{}`: 0,
	} {
		c := new(wire.Command)
		if err := wire.Decode([]byte("{"+line+"}"), c); err != nil || Of(c).Input(c) != want {
			t.Errorf("%s: %d, %v", line, Of(c).Input(c), err)
		}
	}
}
