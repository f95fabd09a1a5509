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

func TestSetRoleRequiresAdmission(t *testing.T) {
	w := newWorld(t)
	w.create("bob")
	s := &Step{}
	s.Begin(Restore(w.id, w.rows, 1), w.now, &kernel.Input{}, &Env{}, w.rows, &Effects{}, nil)
	s.CheckAdmission([]string{"cid"})
	if changes := s.SetRole([]string{"bob", "cid"}, schema.Moderator, 0); len(changes) != 2 {
		t.Fatalf("a member and an admitted user: %v", changes)
	}
	defer func() {
		if recover() == nil {
			t.Error("a user became a member without CheckAdmission")
		}
	}()
	s.SetRole([]string{"zoe"}, schema.Ordinary, 0)
}
