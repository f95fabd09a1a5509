package session

import (
	"slices"
	"testing"

	"muster/actors/link"
)

// A core node of the previous minor version names no session, so the copies stay until their claims are gone.
func TestKeepClaimsOfAnOlderCore(t *testing.T) {
	s := stateOf(NewSocket())
	s.socket.Session.ID = "s"
	for _, id := range []string{"call", "game", "api"} {
		s.addClaim(0, &link.Claim{Id: id})
	}
	s.syncClaims(0, []*link.Claim{{Id: "api", Durable: true}, {Id: "other"}, {Id: "call"}})
	var got []string
	for _, c := range s.currentClaims(0) {
		got = append(got, c.Id)
	}
	if !slices.Equal(got, []string{"call"}) {
		t.Fatalf("%v", got)
	}
}
