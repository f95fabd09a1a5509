package compat

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"muster/node"
	"muster/test/testkit"
)

// acceptedRequest is a request that release 0.2 accepted although it has a field that Muster ignores or reduces.
//
// Each runs with new users and a new room: $ann owns $room, $bob is a member and $eve is not. $id is a client ID, and
// $due is an hour from now.
type acceptedRequest struct {
	name     string
	kind     string   // of $room; "team" by default
	settings string   // of $room, which everyone can join
	before   []string // commands that $ann sends first
	user     string   // who sends the command; $ann by default
	command  string
	route    string   // if set, the backend also posts the command's fields there
	backend  bool     // only the backend sends it
	then     string   // if set, a command of $ann whose reply is checked instead
	want     []string // parts of the reply; a part that starts with "!" must be absent
	ignored  string   // the field that Muster reports; if empty, a strict request succeeds too
}

const (
	aboveDefaults = `"settings":{"keep_ms":31536000000,"keep_bytes":5368709120,"max_members":20000}`
	anyLobby      = `"lobby":{"owner":"oldest","server":"owner"}`
	getRoom       = `"room.get":{"room":"$room"}`
)

var atDefaults = []string{`"keep_ms":7776000000`, `"keep_bytes":1073741824`, `"max_members":10000`}

var startGame = []string{
	`"room.remove":{"room":"$room","users":["$bob"]}`, `"lobby.ready":{"room":"$room","ready":true}`,
	`"room.set":{"room":"$room","settings":{"lobby":{"countdown_ms":0}}}`, `"lobby.start":{"room":"$room"}`,
}

var acceptedRequests = []acceptedRequest{
	{name: "create above the limits", command: `"room.create":{"kind":"team",$id,` + aboveDefaults + `}`,
		ignored: "room.create.settings.keep_ms",
		want:    atDefaults},
	{name: "set above the limits", command: `"room.set":{"room":"$room",` + aboveDefaults + `}`, want: atDefaults,
		ignored: "room.set.settings.keep_ms"},
	{name: "set above the kind's limit", kind: "small", ignored: "room.set.settings.max_members",
		command: `"room.set":{"room":"$room","settings":{"max_members":9}}`, want: []string{`"max_members":5`}},
	{name: "quick join above the limits", ignored: "room.join.quick.create.settings.keep_ms",
		command: `"room.join":{$id,"quick":{"kind":"$ann","create":{` + aboveDefaults + `}}}`, want: atDefaults},
	{name: "create with other policies than the kind's", ignored: "room.create.settings.lobby.owner",
		command: `"room.create":{"kind":"fixed",$id,"settings":{"lobby":{"owner":"none","server":"none"}}}`,
		want:    []string{`"owner":"manual"`, `"server":"owner"`}},
	{name: "set other policies than the kind's", kind: "fixed", ignored: "room.set.settings.lobby.owner",
		command: `"room.set":{"room":"$room","settings":{"lobby":{"owner":"none","server":"none","capacity":7}}}`,
		want:    []string{`"owner":"manual"`, `"server":"owner"`, `"capacity":7`}},

	{name: "join a plain room like a lobby", user: "$eve", route: "/v1/rooms/$room/join?user=$eve",
		ignored: "room.join.type",
		command: `"room.join":{"room":"$room","wait":true,"type":"red","data":{"public":{"a":1}}}`,
		want:    []string{`"role":"member"`, `!"lobby"`}},
	{name: "create a plain room like a lobby", route: "/v1/rooms?user=$ann", ignored: "room.create.type",
		command: `"room.create":{"kind":"team",$id,"type":"red","data":{"public":{"a":1}}}`,
		want:    []string{`"role":"owner"`, `!"lobby"`}},
	{name: "term in a plain room", route: "/v1/rooms/$room?user=$ann", ignored: "room.set.term",
		command: `"room.set":{"room":"$room","term":7,"settings":{"slow_ms":5}}`, want: []string{`"slow_ms":5`}},
	{name: "empty document from a member", user: "$bob", command: `"room.set":{"room":"$room","document":{}}`,
		want: []string{`"role":"member"`}},
	{name: "kind differs from room", backend: true, route: "/v1/rooms", ignored: "room.create.kind",
		command: `"room.create":{"kind":"small","room":"team:$eve"}`, want: []string{`"team:$eve"`, `!max_members`}},
	{name: "type without a user", backend: true, route: "/v1/rooms", ignored: "room.create.type",
		command: `"room.create":{"kind":"game","type":"red","settings":{"lobby":{}}}`, want: []string{`"lobby"`}},
	{name: "group_seats without a group", backend: true, route: "/v1/rooms",
		ignored: "room.create.settings.lobby.group_seats",
		command: `"room.create":{"kind":"game","settings":{"lobby":{"group_seats":2}}}`, want: []string{`"lobby"`}},

	{name: "others with watch and end", settings: anyLobby, user: "$eve", route: "/v1/rooms/$room/join?user=$eve",
		ignored: "room.join.others",
		command: `"room.join":{"room":"$room","others":{"kind":"team","watch":"w","end":true}}`,
		want:    []string{`"role":"member"`}},
	{name: "add an owner to a lobby that has none", settings: `"lobby":{"owner":"none"}`, backend: true,
		ignored: "room.add.role",
		route:   "/v1/rooms/$room/members", command: `"room.add":{"users":["$eve"],"role":"owner"}`,
		then: `"room.members":{"room":"$room"}`, want: []string{`"$eve"`, `!owner`}},
	{name: "new owner with a successor who is no member", settings: anyLobby, ignored: "lobby.owner.successors",
		route:   "/v1/lobbies/$room/owner?user=$ann",
		command: `"lobby.owner":{"room":"$room","user":"$bob","successors":["$eve"]}`,
		want:    []string{`"role":"member"`, `!"successor"`}},

	{name: "end a reservation with its fields", settings: anyLobby, route: "/v1/rooms/$room/reservations",
		ignored: "lobby.reserve.type",
		before:  []string{`"lobby.reserve":{"room":"$room","users":["$eve"]}`},
		command: `"lobby.reserve":{"room":"$room","users":["$eve"],"end":true,"type":"red","ttl_ms":5000}`,
		then:    getRoom, want: []string{`"$bob"`, `!"$eve"`}},
	{name: "end an invite with its fields", settings: anyLobby, route: "/v1/rooms/$room/invites",
		ignored: "lobby.invite.type",
		before:  []string{`"lobby.invite":{"room":"$room","users":["$eve"],"hold":true}`},
		command: `"lobby.invite":{"room":"$room","users":["$eve"],"end":true,"hold":true,"type":"x","ttl_ms":10000}`,
		then:    getRoom, want: []string{`"$bob"`, `!"$eve"`}},
	{name: "end a game with its fields", settings: anyLobby, route: "/v1/lobbies/$room/server", before: startGame,
		ignored: "lobby.server.address",
		command: `"lobby.server":{"room":"$room","end":true,"address":"late","backfill":1}`,
		want:    []string{`"phase":"open"`, `!late`}},
	{name: "end a game with its result", settings: anyLobby, route: "/v1/lobbies/$room/server", before: startGame,
		command: `"lobby.server":{"room":"$room","end":true,"data":{"score":1}}`,
		want:    []string{`"phase":"open"`, `"data":{"score":1}`}},
	{name: "end a game with a result in a closed room", settings: anyLobby, ignored: "lobby.server.data",
		before:  slices.Concat(startGame, []string{`"room.set":{"room":"$room","settings":{"closed":true}}`}),
		command: `"lobby.server":{"room":"$room","end":true,"data":{"late":1}}`,
		want:    []string{`"phase":"open"`, `!late`}},
	{name: "cancel a scheduled message with its fields", route: "/v1/users/$ann/scheduled", ignored: "scheduled.due",
		before:  []string{`"send":{"room":"$room",$id,"body":1,"due":$due}`},
		command: `"scheduled":{$id,"room":"$room","cancel":true,"due":$due,"body":2}`, want: []string{`!"body"`}},
	{name: "end notify_when with ttl_ms", route: "/v1/users/$ann/notify_when", ignored: "notify_when.ttl_ms",
		command: `"notify_when":{"user":"$eve","end":true,"ttl_ms":60000}`},

	{name: "block and unblock one user", command: `"block":{"add":["$bob","$eve"],"remove":["$eve"]}`,
		ignored: "block.add",
		then:    `"contacts":{}`, want: []string{`"$bob"`, `!"$eve"`}},
	{name: "ack of rooms with an epoch", ignored: "ack.epoch",
		command: `"ack":{"rooms":[{"room":"$room","offset":1}],"epoch":"0000000000000001"}`},
	{name: "invisible with a long text as in 0.1", ignored: "status.text",
		command: `"status":{"state":"invisible","text":"` + strings.Repeat("x", 200) + `"}`,
		then:    `"query":{"users":["$ann"]}`, want: []string{`"$ann"`, `!"state":"online"`, `!xxx`}},
}

// Each request is accepted and logged, and rejected if it is strict.
func TestRequestsOfEarlierReleases(t *testing.T) {
	t.Parallel()
	server, socket, api := testkit.Serve(t, "--room-defaults", "small:max_members=5",
		"--room-defaults", "fixed:lobby.owner=manual", "--room-defaults", "fixed:lobby.server=owner")
	for i, r := range acceptedRequests {
		var transports []string
		if !r.backend {
			transports = append(transports, "socket", "sessionless")
		}
		if r.route != "" {
			transports = append(transports, "api")
		}
		for _, transport := range transports {
			t.Run(r.name+"/"+transport, func(t *testing.T) {
				r.check(t, socket, api, transport, fmt.Sprint(transport, i), false)
				server.WaitLine(r.ignored)
			})
			t.Run(r.name+"/strict "+transport, func(t *testing.T) {
				r.check(t, socket, api, transport, fmt.Sprint("strict", transport, i), true)
			})
		}
	}
}

// newClientID returns the field client_id with a new UUIDv7.
func newClientID() string {
	now := time.Now().UnixMilli()
	random := make([]byte, 6)
	rand.Read(random)
	return fmt.Sprintf(`"client_id":"%08x-%04x-7000-8000-%x"`, now>>16, now&0xffff, random)
}

// check sends the request through one transport. The suffix makes its users and its room unique.
func (r acceptedRequest) check(t *testing.T, socket, api, transport, suffix string, strict bool) {
	expand := strings.NewReplacer(
		"$room", cmp.Or(r.kind, "team")+":"+suffix, "$ann", "ann-"+suffix, "$bob", "bob-"+suffix, "$eve", "eve-"+suffix,
		"$id", newClientID(), "$due", fmt.Sprint(time.Now().Add(time.Hour).UnixMilli()),
	).Replace

	settings := strings.TrimSuffix(`"join":"everyone",`+r.settings, ",")
	testkit.Call(t, api, expand("/v1/rooms?user=$ann"),
		expand(`{"room":"$room","members":["$bob"],"settings":{`+settings+`}}`))
	ann := testkit.Connect(t, socket, expand("$ann"), "first", "")
	ann.Command(expand(`"room.enter":{"room":"$room"}`))
	for _, command := range r.before {
		ann.Command(expand(command))
	}

	var reply string
	switch user, command := expand(cmp.Or(r.user, "$ann")), expand(r.command); transport {
	case "socket":
		reply = testkit.Connect(t, socket, user, "second", "", fmt.Sprintf(`"strict":%t`, strict)).Request(command)
	case "sessionless":
		url := "http" + strings.TrimSuffix(strings.TrimPrefix(socket, "ws"), "ws") + "command"
		_, reply = testkit.Request(t, testkit.Token(t, user), url, fmt.Sprintf(`{"strict":%t,%s}`, strict, command))
	case "api":
		_, body, _ := strings.Cut(r.command, ":")
		body = strings.Replace(body, `{"room":"$room",`, "{", 1) // the route names it
		if strict {
			reply = postStrictly(t, api+expand(r.route), expand(body))
		} else {
			_, reply = testkit.Request(t, node.DevSecret, api+expand(r.route), expand(body))
		}
	}
	if strict && r.ignored != "" {
		wantParts(t, reply, "IGNORED_FIELD", r.ignored[strings.LastIndex(r.ignored, "."):]+":")
		return
	}
	if strings.Contains(reply, `"code":`) {
		t.Fatalf("the request was rejected: %s", reply)
	}
	if r.then != "" {
		reply = ann.Request(expand(r.then))
	}
	for _, want := range r.want {
		wantParts(t, reply, expand(want))
	}
}
