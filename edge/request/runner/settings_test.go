package runner

import (
	"testing"

	"muster/actors/link"
	"muster/clients/wire"
)

func TestSettingsThatAnOlderLeaderIgnoresAreNotAcknowledged(t *testing.T) {
	older := &link.Down{Body: &link.Down_Result{Result: &link.Result{}}}
	for m, ignored := range map[*wire.ConversationSet]bool{
		{Pinned: new(false)}: true, {MarkedFrom: 7}: true, {Level: "none"}: true, {Hidden: new(true)}: false,
	} {
		err := checkSettingsApplied(&wire.Command{Method: &wire.Command_Conversation{Conversation: m}}, older)
		if err.GetRetryable() != ignored {
			t.Errorf("%v: %v", m, err)
		}
	}
}
