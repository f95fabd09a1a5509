package node_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/url"
	"slices"
	"strings"
	"testing"

	"muster/edge/auth"
	"muster/edge/grants"
	"muster/node"
)

// accessProbe is one way to attempt an action. In its texts, $ROOM, $KIND, $USER and $OFFSET are replaced.
type accessProbe struct {
	command string // for a socket
	request string // METHOD PATH BODY for rights=user; empty if the HTTP API has no such operation
	chat    bool   // it needs the ability chat, while the action itself is also part of play
}

var abilityProbes = map[string]accessProbe{
	"chat":        {command: `"conversations":{}`, request: "GET /users/$USER/conversations"},
	"play":        {command: `"lobby.turns":{}`, request: "GET /users/$USER/turns"},
	"enter-rooms": {command: `"room.window":{"room":"hall"}`, request: "GET /rooms/hall/occupants"},
	"create-rooms": {
		command: `"room.create":{"kind":"x","client_id":"$ID"}`,
		request: `POST /rooms {"kind":"x","client_id":"$ID"}`,
	},
	"message-strangers": {
		command: `"room.add":{"room":"x:1","users":["vic"]}`, request: `POST /rooms/x:1/members {"users":["vic"]}`,
	},
	"look-up":       {command: `"query":{"users":["vic"]}`, request: `POST /presence {"users":["vic"]}`},
	"set-status":    {command: `"status":{"text":"hi"}`, request: `POST /users/$USER/status {"text":"hi"}`},
	"hide-presence": {command: `"audience":{}`, request: `POST /users/$USER/audience {}`},
	"block":         {command: `"block":{"add":["spam"]}`, request: `POST /users/$USER/blocks {"add":["spam"]}`},
	"edit-profile":  {command: `"profile.set":{"name":"A"}`, request: `PUT /users/$USER/profile {"name":"A"}`},
	"publish":       {command: `"publish":{"user":"vic","data":1}`},
	"host-servers": {
		command: `"lobby.dedicate":{"room":"x:1","address":"a"}`, request: `POST /lobbies/x:1/dedicate {"address":"a"}`,
	},
}

// roomProbes are attempted in a room that the user moderates, and in one to which they don't belong.
var roomProbes = map[string][]accessProbe{
	"enter": {
		{command: `"room.enter":{"room":"$ROOM"}`},
		{command: `"room.window":{"room":"$ROOM"}`, request: "GET /rooms/$ROOM/occupants"},
		{command: `"room.online":{"room":"$ROOM","watch":"$ID"}`},
	},
	"read": {
		{command: `"history":{"room":"$ROOM"}`, request: "GET /rooms/$ROOM/messages"},
		{command: `"room.get":{"room":"$ROOM"}`, request: "GET /rooms/$ROOM"},
		{command: `"room.members":{"room":"$ROOM"}`, request: "GET /rooms/$ROOM/members"},
		{command: `"histories":{"rooms":[{"room":"$ROOM"}]}`},
		{command: `"sync":{"rooms":[{"room":"$ROOM","limit":5}]}`},
		{
			command: `"search":{"room":"$ROOM","query":"needle"}`,
			request: "GET /rooms/$ROOM/search?query=needle", chat: true,
		},
		{command: `"threads":{"room":"$ROOM"}`, request: "GET /rooms/$ROOM/threads", chat: true},
		{
			command: `"download":{"room":"$ROOM","offset":$OFFSET}`, request: "GET /rooms/$ROOM/messages/$OFFSET/files",
			chat: true,
		},
	},
	"write": {
		{
			command: `"send":{"room":"$ROOM","client_id":"$ID","body":1}`,
			request: `POST /rooms/$ROOM/messages {"body":1}`,
		},
		{
			command: `"upload":{"room":"$ROOM","client_id":"$ID","name":"a","size":1}`,
			request: `POST /rooms/$ROOM/uploads {"client_id":"$ID","name":"a","size":1}`,
		},
	},
	"moderate": {
		{
			command: `"room.remove":{"room":"$ROOM","users":["gone"]}`,
			request: `POST /rooms/$ROOM/members/remove {"users":["gone"]}`,
		},
		{
			command: `"delete_all":{"room":"$ROOM","author":"gone"}`,
			request: `POST /rooms/$ROOM/messages/delete {"author":"gone"}`, chat: true,
		},
	},
}

// kindOfRow gives a kind for each that randomPolicy writes. The kind case is a lobby.
var kindOfRow = map[string]string{"order": "order", "case": "case", "doc-*": "doc-a", "*": "team"}

func randomPolicy(random *rand.Rand) (roles, rooms []string) {
	names := []string{"everyone", "r1", "r2", "r3"}
	for i, name := range names {
		items := slices.DeleteFunc(grants.Abilities(), func(ability string) bool {
			switch chance := random.IntN(10); {
			case name == "everyone":
				return chance > 0
			case ability == "chat":
				return chance > 7
			default:
				return chance > 4
			}
		})
		if i > 1 && random.IntN(2) == 0 {
			items = append(items, names[i-1])
		}
		roles = append(roles, name+"="+strings.Join(items, "+"))
	}
	keys := strings.Fields("staff.list staff.read staff.write staff.moderate require.create require.join " +
		"require.enter require.token require.seat.agent")
	for _, key := range keys {
		kind := []string{"order", "order", "case", "case", "doc-*", "doc-*", "*"}[random.IntN(7)]
		value := names[1+random.IntN(3)]
		switch key {
		case "require.token":
			value = "true"
		case "require.seat.agent":
			kind = "case"
		}
		rooms = append(rooms, kind+":"+key+"="+value)
	}
	return roles, rooms
}

// TestMatrixDescribesTheServer loads random policies, and attempts every cell of their matrices.
//
//muster:race release sends thousands of commands, one at a time
func TestMatrixDescribesTheServer(t *testing.T) {
	t.Parallel()
	site := startRoleSite(t, node.Config{
		Search: []string{"*"}, ListedRooms: []string{"*"},
		RoomDefaults: []string{
			`case:lobby.types=[{"type":"customer","capacity":20},{"type":"agent","capacity":20}]`,
			"case:lobby.conversation=true", "case:lobby.owner=none", "case:lobby.grace_ms=900000",
		},
	})
	seen := map[string]bool{}
	for seed := range uint64(4) {
		site.reload(randomPolicy(rand.New(rand.NewPCG(seed, 0))))
		var matrix grants.Matrix
		if err := json.Unmarshal([]byte(site.backend("GET /roles")), &matrix); err != nil {
			t.Fatal(err)
		}
		offsets := site.createRooms(seed)
		for column, role := range matrix.Roles {
			for _, named := range []bool{false, true} {
				c := newCells(site, seed, role, named, offsets)
				for _, row := range matrix.Rows {
					seen[row.Action+" "+string(row.Verdicts[column])] = true
					c.check(row, row.Verdicts[column])
				}
				c.socket.Close()
			}
		}
		if t.Failed() {
			t.Fatalf("seed %d: %v, %v", seed, site.cfg.UserRoles, site.cfg.RoomAccess)
		}
	}
	for _, action := range []string{"list", "enter", "read", "write", "moderate"} {
		for _, verdict := range []string{"yes", "no", "room", "named"} {
			if !seen[action+" "+verdict] {
				t.Errorf("no policy had the verdict %s for %s", verdict, action)
			}
		}
	}
}

// createRooms creates the rooms in, out and open of each kind, and returns the offset of a message in each.
func (s *roleSite) createRooms(seed uint64) map[string]uint64 {
	offsets := map[string]uint64{}
	for _, kind := range kindOfRow {
		for name, join := range map[string]string{"in": "invite", "out": "invite", "open": "everyone"} {
			room := fmt.Sprint(kind, ":", seed, name)
			s.backend(fmt.Sprintf(`POST /rooms {"room":%q,"members":["vic"],"settings":{"join":%q}}`, room, join))
			var sent struct{ Offset uint64 }
			_ = json.Unmarshal([]byte(s.backend("POST /rooms/"+room+`/messages?user=vic {"body":"needle"}`)), &sent)
			offsets[room] = sent.Offset
		}
	}
	return offsets
}

// cells checks one column of a matrix, with one user.
type cells struct {
	*roleSite
	seed    uint64
	claims  auth.Claims
	socket  *roleSocket
	offsets map[string]uint64
	hasChat bool
}

func newCells(site *roleSite, seed uint64, role string, named bool, offsets map[string]uint64) *cells {
	c := &cells{roleSite: site, seed: seed, offsets: offsets}
	c.claims = auth.Claims{User: fmt.Sprintf("u%d-%.2x-%t", seed, role, named), Roles: []string{role}}
	for _, kind := range kindOfRow {
		site.backend(fmt.Sprintf(`POST /rooms/%s/members {"users":[%q],"role":"moderator"}`,
			c.room(kind, "in"), c.claims.User))
		if named {
			c.claims.RoomAccess = append(c.claims.RoomAccess, kind, kind+":*")
		}
	}
	c.socket = site.connect(c.claims, "")
	return c
}

func (c *cells) room(kind, name string) string { return fmt.Sprint(kind, ":", c.seed, name) }

// attempt sends a probe over each transport that has it, and passes on the replies.
func (c *cells) attempt(p accessProbe, room string, check func(what, reply string)) {
	kind, _, _ := strings.Cut(room, ":")
	fill := strings.NewReplacer("$ROOM", room, "$KIND", kind, "$USER", c.claims.User,
		"$OFFSET", fmt.Sprint(c.offsets[room]))
	command := fill.Replace(p.command)
	if strings.HasPrefix(command, `"room.online"`) {
		check(command, c.socket.listOnline(room, false))
	} else {
		check(command, c.socket.call(command))
	}
	if p.request == "" {
		return
	}
	query := url.Values{"rights": {"user"}, "user_roles": c.claims.Roles}
	query.Set("user_room_access", strings.Join(c.claims.RoomAccess, ","))
	if !strings.Contains(p.request, "$USER") {
		query.Set("user", c.claims.User)
	}
	request := fill.Replace(p.request)
	check(request, c.request(request, query))
}

func (c *cells) want(p accessProbe, room string, allowed bool) {
	c.attempt(p, room, func(what, reply string) {
		denied := strings.Contains(reply, "PERMISSION_DENIED") || strings.Contains(reply, "UNKNOWN_TARGET")
		if denied == allowed || (allowed && failed(reply)) {
			c.t.Errorf("%+v: %s: got %.200s, want allowed=%v", c.claims.Token(), what, reply, allowed)
		}
	})
}

// wantShown checks whether a list has a room.
func (c *cells) wantShown(p accessProbe, room string, shown bool) {
	c.attempt(p, room, func(what, reply string) {
		if strings.Contains(reply, `"`+room+`"`) != shown {
			c.t.Errorf("%+v: %s: got %.200s, want %s shown=%v", c.claims.Token(), what, reply, room, shown)
		}
	})
}

func (c *cells) check(row grants.Row, verdict grants.Verdict) {
	pattern, persistent := strings.CutSuffix(row.Rooms, ":*")
	kind := kindOfRow[pattern]
	allowed := verdict != grants.No && (verdict != grants.WhenNamed || c.claims.RoomAccess != nil)
	switch seat, isSeat := strings.CutPrefix(row.Action, "seat."); {
	case row.Rooms == "":
		c.checkAbility(row.Action, allowed)
	case !persistent:
		for _, p := range roomProbes["enter"] {
			c.want(p, kind, allowed)
		}
	case row.Action == "list":
		list := accessProbe{command: `"room.list":{"kind":"$KIND"}`, request: "GET /rooms?kind=$KIND"}
		c.want(list, kind, allowed)
		list = accessProbe{
			command: `"room.list":{"kind":"$KIND","prefix":"$ROOM"}`, request: "GET /rooms?kind=$KIND&prefix=$ROOM",
		}
		c.wantShown(list, c.room(kind, "out"), verdict == grants.Yes)
	case row.Action == "create":
		body := `{"kind":"$KIND","client_id":"$ID"` + seatField(kind, "customer") + `}`
		c.want(accessProbe{command: `"room.create":` + body, request: "POST /rooms " + body}, kind, allowed)
	case isSeat:
		c.checkJoin(kind, seat, allowed)
	case row.Action == "join":
		c.checkJoin(kind, "customer", allowed)
	default:
		for _, p := range roomProbes[row.Action] {
			possible := allowed && (c.hasChat || !p.chat)
			c.want(p, c.room(kind, "in"), possible)
			c.want(p, c.room(kind, "out"), possible && verdict == grants.Yes)
		}
		if row.Action == "read" {
			c.checkOwnLists(kind, allowed && c.hasChat)
		}
	}
}

func seatField(kind, seat string) string {
	if kind != "case" {
		return ""
	}
	return fmt.Sprintf(`,"type":%q`, seat)
}

func (c *cells) checkAbility(ability string, allowed bool) {
	c.hasChat = c.hasChat || (ability == "chat" && allowed)
	c.attempt(abilityProbes[ability], "", func(what, reply string) {
		if strings.Contains(reply, "the token does not allow") == allowed || strings.Contains(reply, "BAD_REQUEST") {
			c.t.Errorf("%+v: %s: got %.200s, want allowed=%v", c.claims.Token(), what, reply, allowed)
		}
	})
}

func (c *cells) checkJoin(kind, seat string, allowed bool) {
	room := c.room(kind, "open")
	fields := `"client_id":"$ID"` + seatField(kind, seat)
	join := accessProbe{
		command: `"room.join":{"room":"$ROOM",` + fields + `}`,
		request: "POST /rooms/$ROOM/join {" + fields + "}",
	}
	c.attempt(join, room, func(what, reply string) {
		if failed(reply) == allowed {
			c.t.Errorf("%+v: %s: got %.200s, want allowed=%v", c.claims.Token(), what, reply, allowed)
		}
		c.backend(fmt.Sprintf(`POST /rooms/%s/members/remove {"users":[%q]}`, room, c.claims.User))
	})
}

// checkOwnLists checks the commands that cover all of a user's conversations, which never include the rooms of staff.
func (c *cells) checkOwnLists(kind string, allowed bool) {
	search := accessProbe{
		command: `"search":{"query":"needle"}`,
		request: `POST /users/$USER/search {"query":"needle"}`,
	}
	for _, p := range []accessProbe{abilityProbes["chat"], search} {
		c.wantShown(p, c.room(kind, "in"), allowed)
		c.wantShown(p, c.room(kind, "out"), false)
	}
}
