package presencehost

import (
	"testing"
	"time"

	"muster/actors/presence"
	"muster/actors/shard"
)

func TestUserInputsOnALowDisk(t *testing.T) {
	contact := func(r presence.Relation) presence.Import {
		return presence.Import{Rows: []presence.RelationRow{{User: "bob", Relation: r}}}
	}
	for want, inputs := range map[shard.DiskNeed][]presence.Input{
		shard.NeedsReserve: {
			presence.Erase{}, presence.Purge{}, presence.Revoke{}, presence.TransferIn{}, presence.DropToken{},
			presence.SetRelations{Block: []string{"bob"}}, presence.Contact{Action: presence.Remove},
			presence.Contact{Action: presence.Deny}, contact(0), contact(presence.RelationBlocked),
			presence.SetAudience{Grants: []presence.Grant{{To: "bob"}}}, presence.SetInvisible{On: true},
			presence.SetDevice{Forget: true}, presence.NotifyWhen{End: true},
		},
		shard.NeedsSpace: {
			presence.Publish{}, presence.SetClaim{}, presence.SetRelations{Unblock: []string{"bob"}},
			presence.Contact{Action: presence.Subscribe}, contact(presence.RelationTo), presence.SetInvisible{},
			presence.SetAudience{Grants: []presence.Grant{{To: "bob", TTL: time.Hour}}},
			presence.SetDevice{Token: "token"}, presence.NotifyWhen{},
		},
	} {
		for _, in := range inputs {
			if got := diskNeed(in, nil); got != want {
				t.Errorf("%#v needs %d, want %d", in, got, want)
			}
		}
	}
}
