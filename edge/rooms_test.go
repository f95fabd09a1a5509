package edge

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"muster/actors/link"
	"muster/actors/presence"
	"muster/clients/wire"
)

// roomCore answers what the edge says of rooms.
func (k *kept) roomCore(answer func(c *link.RoomCommand) *link.RoomReply) {
	k.core.mu.Lock()
	defer k.core.mu.Unlock()
	before := k.core.answer
	k.core.answer = func(m *link.Up) (*link.Down, bool) {
		c := m.GetRoom()
		if c == nil {
			return before(m)
		}
		r := answer(c)
		if r == nil || c.Call == 0 {
			return nil, true
		}
		r.Call = c.Call
		return &link.Down{Body: &link.Down_Room{Room: r}}, true
	}
}

func (k *kept) roomChange(c *link.RoomChange) {
	c.App = "default"
	k.core.say(roomShard(c.Room), &link.Down{Body: &link.Down_RoomChange{RoomChange: c}})
}

func (k *kept) enter(room string) {
	k.send(&wire.Command{Id: 5, Method: &wire.Command_RoomEnter{RoomEnter: &wire.RoomEnter{Room: room}}})
}

// Who enters a room that has just moved is told who is there when that is known, and nothing before.
func TestEnterWhileRoomSettles(t *testing.T) {
	inKept(t, "u", &wire.Connect{}, nil, func(k *kept) {
		k.roomCore(func(*link.RoomCommand) *link.RoomReply {
			return &link.RoomReply{Version: 1, Count: 1, Occupants: []*link.Occupant{{User: "u"}}, Partial: true}
		})
		k.got()
		k.enter("r")
		equal(t, "answer", k.got(), `{"id":5,"room.enter":{"room":"r"}}`)
		k.roomChange(&link.RoomChange{Room: "r", Version: 2, Count: 2, All: true, Enter: []*link.Occupant{{User: "ann", State: uint32(presence.Online)}, {User: "u", State: uint32(presence.Online)}}})
		equal(t, "push", k.got(), `{"push":{"room":{"room":"r","ver":[7,2],"enter":[{"user":"ann","state":"online"},{"user":"u","state":"online"}],"count":2,"all":true}}}`)
	})
}

// Who leaves a room no longer types there; the room is told before, as it takes that only from those who are in it.
func TestLeavingStopsTyping(t *testing.T) {
	for name, leave := range map[string]*wire.Command{
		"leave": {Id: 7, Method: &wire.Command_RoomLeave{RoomLeave: &wire.RoomLeave{Room: "r"}}},
		"bye":   {Method: &wire.Command_Bye{Bye: &wire.Bye{}}},
	} {
		t.Run(name, func(t *testing.T) {
			inKept(t, "u", &wire.Connect{}, nil, func(k *kept) {
				var told []string
				k.act(func(*link.Act) *link.Result { return &link.Result{Code: link.Code_NOT_FOUND} })
				k.roomCore(func(c *link.RoomCommand) *link.RoomReply {
					if _, leaves := c.What.(*link.RoomCommand_Leave); leaves {
						told = append(told, "leave")
					}
					return &link.RoomReply{Version: 1}
				})
				k.core.mu.Lock()
				before := k.core.answer
				k.core.answer = func(m *link.Up) (*link.Down, bool) {
					if m.GetTyping() != nil {
						told = append(told, fmt.Sprintf("typing stop=%v", m.GetTyping().Stop))
					}
					return before(m)
				}
				k.core.mu.Unlock()
				k.enter("r")
				k.got()
				k.send(&wire.Command{Id: 6, Method: &wire.Command_Typing{Typing: &wire.Typing{Room: "r"}}})
				k.got()
				k.send(leave)
				synctest.Wait()
				equal(t, "told", strings.Join(told, ", "), "typing stop=false, typing stop=true, leave")
			})
		})
	}
}

// A core that has just begun to lead the shard is told since when everybody is in the room, and says what is shown there.
func TestRoomAnnouncesEntryTime(t *testing.T) {
	inKept(t, "u", &wire.Connect{}, nil, func(k *kept) {
		k.roomCore(func(*link.RoomCommand) *link.RoomReply {
			return &link.RoomReply{Version: 1, Count: 2, InfoAt: 13, Occupants: []*link.Occupant{{User: "ann", EnteredAt: 11}, {User: "u", EnteredAt: 12}}}
		})
		announced := func() (at, info int64) {
			k.pipe.Cut()
			k.pipe.Dial()
			synctest.Wait()
			k.core.mu.Lock()
			defer k.core.mu.Unlock()
			for _, m := range k.core.ups {
				for _, c := range m.GetAnnounce().GetRooms() {
					at, info = c.GetEnter().GetOccupant().GetEnteredAt(), c.GetEnter().GetInfoAt()
				}
			}
			return at, info
		}
		k.enter("r")
		k.got()
		if at, info := announced(); at != 12 || info != 13 {
			t.Errorf("announced with %d and %d, the core had answered 12 and 13", at, info)
		}
		k.roomChange(&link.RoomChange{Room: "r", Version: 2, Count: 1, All: true, Enter: []*link.Occupant{{User: "u", EnteredAt: 5}}})
		k.got()
		if at, _ := announced(); at != 5 {
			t.Errorf("announced with %d, the core had said 5", at)
		}
	})
}

// A room that refuses the session does not count as one that it is in.
func TestRefusedRoomsAreForgotten(t *testing.T) {
	inKept(t, "u", &wire.Connect{}, nil, func(k *kept) {
		k.roomCore(func(c *link.RoomCommand) *link.RoomReply {
			if c.Room == "free" {
				return &link.RoomReply{Version: 1}
			}
			return &link.RoomReply{Code: link.Code_LIMIT}
		})
		for n := range wire.MaxRooms {
			k.enter(fmt.Sprint("full", n))
			time.Sleep(time.Second) // commands have a rate
		}
		k.got()
		k.enter("free")
		equal(t, "answer", k.got(), `{"id":5,"room.enter":{"room":"free","ver":[7,1]}}`)
	})
}

// The core is told what the grace of a session goes by when its places in rooms lose their conn, but not when it goes on
// elsewhere.
func TestRoomsGoByTheGraceOfTheSession(t *testing.T) {
	asked := uint64(30_000)
	con := &wire.Connect{Class: wire.DeviceClass_DEVICE_CLASS_MOBILE, Inactive: true, GraceMs: &asked}
	inKept(t, "u", con, nil, func(k *kept) {
		var left *link.RoomCommand
		k.roomCore(func(c *link.RoomCommand) *link.RoomReply {
			if _, leaves := c.What.(*link.RoomCommand_Leave); leaves {
				left = c
			}
			return &link.RoomReply{Version: 1}
		})
		k.enter("r")
		k.got()
		k.ws.CloseNow()
		synctest.Wait()
		if g := left.GetGrace(); g == nil || g.Class != uint32(con.Class) || !g.Inactive || g.GraceMs != 30_000 {
			t.Errorf("left with %v", left)
		}
	})
}

// A session that has come back can leave a room that it entered by an earlier conn.
func TestLeaveRoomEnteredBefore(t *testing.T) {
	inKept(t, "u", &wire.Connect{Attempt: 9}, nil, func(k *kept) {
		var left *link.RoomCommand
		k.roomCore(func(c *link.RoomCommand) *link.RoomReply { left = c; return nil })
		k.got()
		k.send(&wire.Command{Id: 7, Method: &wire.Command_RoomLeave{RoomLeave: &wire.RoomLeave{Room: "r"}}})
		equal(t, "answer", k.got(), `{"id":7,"room.leave":{}}`)
		if left.GetLeave() != link.Cause_BYE || left.Conn != 0 || left.Attempt != 9 || left.User != "u" || left.Session == "" {
			t.Errorf("the core was told %v", left)
		}
	})
}

// said has the room's core say something to all who are there, or to one user.
func (k *kept) said(room, user string, m *wire.RoomMessage) {
	push := &wire.Push{Messages: []*wire.RoomMessage{m}}
	said := &link.RoomEntries{App: "default", Room: room, User: user, Push: push}
	k.core.say(roomShard(room), &link.Down{Body: &link.Down_Entries{Entries: said}})
}

// Who is in a room is told what only its user may see there, as whoever was blocked sees what it writes; others are not.
func TestSaidToOneUser(t *testing.T) {
	inKept(t, "u", &wire.Connect{}, nil, func(k *kept) {
		k.roomCore(func(*link.RoomCommand) *link.RoomReply { return &link.RoomReply{Version: 1} })
		k.got()
		k.enter("direct:a")
		k.got()
		k.said("direct:a", "ann", &wire.RoomMessage{Room: "direct:a", Offset: 4, From: "ann", At: 5, Body: "1"})
		k.said("direct:a", "u", &wire.RoomMessage{Room: "direct:a", Offset: 5, From: "u", At: 5, Body: "2"})
		equal(t, "push", k.got(), `{"push":{"messages":[{"room":"direct:a","offset":5,"from":"u","at":5,"body":2}]}}`)
	})
}

// Who was removed from a room that lasts is told so, and is not in it any more.
func TestRemovedMemberLeaves(t *testing.T) {
	inKept(t, "u", &wire.Connect{}, nil, func(k *kept) {
		left := 0
		k.roomCore(func(c *link.RoomCommand) *link.RoomReply {
			if _, leaves := c.What.(*link.RoomCommand_Leave); leaves {
				left++
			}
			return &link.RoomReply{Version: 1}
		})
		k.got()
		k.enter("team:a")
		k.got()
		k.said("team:a", "", &wire.RoomMessage{Room: "team:a", Offset: 4, From: "ann", At: 5, Members: []*wire.MemberChange{{User: "u"}}})
		equal(t, "push", k.got(), `{"push":{"messages":[{"room":"team:a","offset":4,"from":"ann","at":5,"members":[{"user":"u"}]}]}}`)
		out := &link.Admission{App: "default", Room: "team:a", Expelled: []string{"u"}}
		k.core.say(roomShard(out.Room), &link.Down{Body: &link.Down_Admission{Admission: out}})
		equal(t, "push", k.got(), `{"push":{"expelled":["team:a"]}}`)
		k.said("team:a", "", &wire.RoomMessage{Room: "team:a", Offset: 5, From: "ann", At: 6, Body: "1"})
		if got := k.got(); got != "" || left != 1 {
			t.Errorf("told %s, and the room was left %d times", got, left)
		}
	})
}

// Who has asked to enter a room that lasts hears nothing of it before its core has said yes.
func TestStrangerAtTheDoor(t *testing.T) {
	inKept(t, "u", &wire.Connect{}, nil, func(k *kept) {
		k.roomCore(func(*link.RoomCommand) *link.RoomReply { return nil })
		k.got()
		k.enter("team:a")
		k.got()
		k.said("team:a", "", &wire.RoomMessage{Room: "team:a", Offset: 5, From: "ann", At: 6, Body: "1"})
		equal(t, "push", k.got(), "")
	})
}

// Entries that have queued up in a hub's mailbox share a frame. Nothing waits for more.
func TestQueuedEntriesShareAFrame(t *testing.T) {
	inKept(t, "u", &wire.Connect{}, nil, func(k *kept) {
		k.roomCore(func(*link.RoomCommand) *link.RoomReply { return &link.RoomReply{Version: 1} })
		k.got()
		k.enter("team:a")
		k.got()
		say := func(offset uint64) {
			k.said("team:a", "", &wire.RoomMessage{Room: "team:a", Offset: offset, From: "ann", At: 5, Body: "1"})
			synctest.Wait()
		}
		line := func(offset int) string {
			return fmt.Sprintf(`{"room":"team:a","offset":%d,"from":"ann","at":5,"body":1}`, offset)
		}
		resume := make(chan struct{})
		for _, h := range k.edge.Hubs() {
			h.Send(func() { <-resume })
		}
		say(4)
		say(5)
		say(6)
		close(resume)
		equal(t, "pushes of a busy hub", k.got(), `{"push":{"messages":[`+line(4)+","+line(5)+","+line(6)+`]}}`)
		for offset := 7; offset < 1000; offset++ {
			say(uint64(offset))
			equal(t, "push of an idle hub", k.got(), `{"push":{"messages":[`+line(offset)+`]}}`)
		}
	})
}
