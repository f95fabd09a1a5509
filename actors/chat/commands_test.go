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
		"no handler": func() { Register((*wire.Command).GetPing, Command[*wire.Ping]{Access: MembersOrBackend}) },
		"a duplicate": func() {
			Register((*wire.Command).GetHistory, Command[*wire.History]{Access: Readers, Handle: (*Step).handleHistory})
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

// A command that stores something for its caller must not store a member without an ID for the backend.
func TestBackendIsNoMember(t *testing.T) {
	w := roomWith(t, "")
	run := func(access Access, user string) kernel.Reply {
		defer delete(commands, "ping")
		Register((*wire.Command).GetPing, Command[*wire.Ping]{
			Access: access,
			Handle: func(s *Step, _ *schema.Member, _ *wire.Ping) kernel.Reply {
				s.memberNumber(s.In.User)
				return kernel.Reply{}
			},
		})
		in := w.input(user, `"ping":{}`)
		in.Backend = true
		return w.step(in).Reply
	}
	for user, admitted := range map[string]bool{"bob": true, "zoe": false, "": false} {
		if r := run(Members, user); r.OK() != admitted {
			t.Errorf("the backend acts for %q and gets %v; want success: %v", user, r, admitted)
		}
	}
	defer func() {
		if recover() == nil {
			t.Error("the room stored a member without an ID")
		}
	}()
	run(MembersOrBackend, "")
}
