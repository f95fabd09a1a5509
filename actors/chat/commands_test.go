package chat

import (
	"testing"

	"muster/actors/chat/schema"
	"muster/actors/kernel"
	"muster/clients/wire"
)

func TestRegisterRejectsIncompleteCommands(t *testing.T) {
	ping := func(*Step, *schema.Member, *wire.Ping) kernel.Reply { return kernel.Reply{} }
	for problem, register := range map[string]func(){
		"no access":  func() { Register((*wire.Command).GetPing, Command[*wire.Ping]{Handle: ping}) },
		"no handler": func() { Register((*wire.Command).GetPing, Command[*wire.Ping]{Access: Members}) },
		"a duplicate": func() {
			Register((*wire.Command).GetHistory, Command[*wire.History]{Access: Readers, Handle: handleHistory})
		},
	} {
		t.Run(problem, func(t *testing.T) {
			defer func() {
				if recover() == nil {
					t.Error("the command was registered")
				}
			}()
			register()
		})
	}
}
