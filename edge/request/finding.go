package request

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"

	"muster/actors/directory/query"
	"muster/actors/link"
	"muster/clients/wire"
)

// Finding a lobby. A join that names none takes several questions, one after another, which whoever calls these
// functions waits for.

func checkLobbyList(from Caller, m *wire.LobbyList) *Fault {
	switch {
	case !from.AnyUser():
		return NotUpgraded("lobby.list")
	case len(m.Watch) > wire.MaxListName:
		return Bad("lobby.list.watch: must be at most %d bytes", wire.MaxListName)
	case m.End && m.Watch == "":
		return Bad("lobby.list.watch: required with end")
	case m.End:
		return nil
	case m.Watch != "" && m.After != "":
		return Bad("lobby.list.after: only the first page can be watched")
	}
	return sound("lobby.list", m)
}

func sound(field string, m *wire.LobbyList) *Fault {
	if _, err := query.Parse(m); err != nil {
		return Bad("%s.%v", field, err)
	}
	return nil
}

// checkWay says what is wrong with how a join names its room.
func checkWay(from Caller, m *wire.RoomJoin) *Fault {
	ways := []bool{m.Room != "", m.Code != "", m.Friend != "", m.Quick != nil}
	if len(slices.DeleteFunc(ways, func(given bool) bool { return !given })) > 1 {
		return Bad("room.join: set only one of room, code, friend and quick")
	}
	if m.Others != nil {
		if bad := sound("room.join.others", m.Others); bad != nil {
			return bad
		}
	}
	switch _, good := wire.LobbyCode(m.Code); {
	case !m.Seeks() || from.User == "":
		return oneself(from, "room.join", m.Room)
	case m.Code != "" && !good:
		return Bad("room.join.code: must be %d letters and digits", wire.LobbyCodeLength)
	case m.Friend != "":
		return from.other(m.Friend).In("room.join.friend")
	case m.Quick != nil:
		return checkQuick(from, m)
	}
	return nil
}

func checkQuick(from Caller, m *wire.RoomJoin) *Fault {
	if _, err := query.ParseQuick(m.Quick); err != nil {
		return Bad("room.join.quick.%v", err)
	}
	if m.ClientId == "" {
		return Bad("room.join.client_id: required with quick, so that a retry does not take a second seat")
	}
	if m.Wait {
		return Bad("room.join.wait: cannot be used with quick")
	}
	if m.Quick.Create == nil {
		return nil
	}
	create := m.Quick.Making("")
	create.ClientId = m.ClientId
	return checkRoomCreate(from, create).In("room.join.quick.create")
}

// Implied are the commands that a token must allow, too, for one that does what they do.
func Implied(c *wire.Command) (names []string) {
	if c.GetRoomJoin().GetQuick().GetCreate() != nil {
		names = append(names, "room.create")
	}
	if c.GetRoomJoin().GetOthers() != nil {
		names = append(names, "lobby.list")
	}
	return names
}

// mayFind reports that a confined token lets a join look for its room. That of a code is checked when it is known.
func (o Only) mayFind(m *wire.RoomJoin) bool {
	if m.Others != nil && !o.hasKind(m.Others.Kind) {
		return false
	}
	return m.Code != "" || o.Has(m.Room) || m.Quick != nil && o.hasKind(m.Quick.Kind)
}

func (o Only) hasKind(kind string) bool { return o.Has(kind + ":*") }

// Ask puts a question to a shard and waits. What is not answered is MOVING.
type Ask func(*link.Up) *link.Answer

// Asking is the Ask of a function that may fail.
func Asking(call func(*link.Up) (*link.Down, error)) Ask {
	return func(up *link.Up) *link.Answer {
		d, _ := call(up)
		return cmp.Or(d.GetAnswer(), &link.Answer{Code: link.Code_MOVING, Message: "a shard did not respond"})
	}
}

func (ask Ask) find(from Caller, shard uint32, what *link.Find) *link.Answer {
	what.User = from.User
	return ask(&link.Up{Shard: shard, Body: &link.Up_Ask{Ask: &link.Ask{
		App: from.App, What: &link.Ask_Find{Find: what},
	}}})
}

// Query is what a request for lobbies asks the directory. Equal ones have equal answers.
func Query(m *wire.LobbyList) *wire.LobbyList {
	m = proto.CloneOf(m)
	m.Watch = ""
	return m
}

// Lobbies asks for a page of the list.
func (ask Ask) Lobbies(app string, m *wire.LobbyList) *link.Answer {
	return ask.find(Caller{App: app}, link.ListShard(app, m.Kind), &link.Find{What: &link.Find_List{List: Query(m)}})
}

// LobbyPage returns the page in the answer to Lobbies, labelled with the name of a watch. Its lobbies are shared.
func LobbyPage(a *link.Answer, watch string) *wire.LobbyPage {
	p := a.GetFound().GetPage()
	return &wire.LobbyPage{Lobbies: p.GetLobbies(), Total: p.GetTotal(), Next: p.GetNext(), Watch: watch}
}

// Locate finds the room of a join that seeks one. If the join has one, that has refused it: see GoesOn.
func (ask Ask) Locate(from Caller, m *wire.RoomJoin) *link.Answer {
	switch {
	case m.Code != "":
		return ask.byCode(from, m.Code)
	case m.Friend != "":
		friend := &link.Find{What: &link.Find_Friend{Friend: m.Friend}}
		return ask.find(from, link.ShardOf(from.App, link.KindUser, m.Friend), friend)
	}
	id, _ := ClientID(m.ClientId)
	quick := &link.Quick{Id: id[:], Refused: m.Room, Backend: from.Backend, Join: Joining(0, m, "").GetRoomJoin()}
	return ask.find(from, link.ListShard(from.App, m.Quick.Kind), &link.Find{What: &link.Find_Quick{Quick: quick}})
}

func (ask Ask) byCode(from Caller, typed string) *link.Answer {
	try := func(begins bool) *link.Answer {
		count := &link.Find{What: &link.Find_Try{Try: begins}}
		return ask.find(from, link.ShardOf(from.App, link.KindUser, from.User), count)
	}
	if a := try(true); a.Code != link.Code_OK {
		return a
	}
	code, _ := wire.LobbyCode(typed)
	a := ask.find(from, link.ShardOf(from.App, link.KindRoom, code), &link.Find{What: &link.Find_Code{Code: code}})
	if a.Code != link.Code_NOT_FOUND {
		try(false)
	}
	return a
}

// Joining is the command of a join for the room that was found.
func Joining(id uint64, m *wire.RoomJoin, room string) *wire.Command {
	m = proto.CloneOf(m)
	m.Room = room
	return &wire.Command{Id: id, Method: &wire.Command_RoomJoin{RoomJoin: m}}
}

// turnedAway are the refusals after which another lobby may do.
var turnedAway = []wire.Code{
	wire.CodeFull, wire.CodeLocked, wire.CodeBanned, wire.CodeWrongBuild, wire.CodeUnknownTarget, wire.CodeExpired,
}

// GoesOn reports that a refusal does not end a join: it is a quick-join, and tries another lobby.
func GoesOn(m *wire.RoomJoin, refusal wire.Code) bool {
	return m.GetQuick() != nil && slices.Contains(turnedAway, refusal)
}

// WantsOthers reports that a refusal is to name other lobbies.
func WantsOthers(m *wire.RoomJoin, refusal wire.Code) bool {
	return m.GetOthers() != nil && slices.Contains(turnedAway, refusal)
}

const others = 3

// Others are a few lobbies in place of the one that has refused a join; none if the list cannot be had now.
func (ask Ask) Others(app string, m *wire.RoomJoin) []*wire.ListedLobby {
	list := proto.CloneOf(m.Others)
	list.Limit = others + 1
	all := slices.Clone(ask.Lobbies(app, list).GetFound().GetPage().GetLobbies())
	all = slices.DeleteFunc(all, func(l *wire.ListedLobby) bool { return l.Room == m.Room })
	return all[:min(len(all), others)]
}
