package hub

import (
	"testing"

	"muster/actors/link"
	"muster/clients/wire"
)

func TestShardMustAdmitWhatSigningOutNeeds(t *testing.T) {
	act := func(a *link.Act) *link.Up { return &link.Up{Body: &link.Up_Act{Act: a}} }
	send := &wire.Command{Method: &wire.Command_Send{Send: &wire.Send{}}}
	for up, want := range map[*link.Up]bool{
		act(&link.Act{What: &link.Act_EndClaim{EndClaim: "call"}}):        false,
		act(&link.Act{What: &link.Act_Device{Device: &link.DeviceSet{}}}): false,
		{Body: &link.Up_Attach{}}:                                         false,
		act(&link.Act{What: &link.Act_Claim{Claim: &link.Claim{}}}):       true,
		act(&link.Act{What: &link.Act_Command{Command: send}}):            true,
		act(&link.Act{What: &link.Act_Erase{Erase: true}}):                true,
		{Body: &link.Up_Ask{Ask: &link.Ask{}}}:                            true,
	} {
		if got := isSheddable(up); got != want {
			t.Errorf("isSheddable(%v) = %v, want %v", up, got, want)
		}
	}
}

func TestShardMustAdmitTheRestOfAnErasure(t *testing.T) {
	erased := &link.Ask{What: &link.Ask_Erased{Erased: &link.Erased{User: "ann"}}}
	if isSheddable(&link.Up{Body: &link.Up_Ask{Ask: erased}}) {
		t.Error("an overloaded shard may keep the data of a user who is already erased")
	}
}

func TestShardMustAdmitARemovalButNotItsPolls(t *testing.T) {
	for _, poll := range []bool{false, true} {
		removal := &link.Ask{What: &link.Ask_Removal{Removal: &link.Removal{User: "ann", Check: poll}}}
		if got := isSheddable(&link.Up{Body: &link.Up_Ask{Ask: removal}}); got != poll {
			t.Errorf("poll is %v, but sheddable is %v", poll, got)
		}
	}
}
