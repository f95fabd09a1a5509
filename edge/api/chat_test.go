package api

import (
	"net/http"
	"strings"
	"testing"

	"muster/clients/wire"
	"muster/edge/request"
)

// inTeam makes the room team:a of ann and bob, and returns what calls its paths and wants a part of the answer.
func inTeam(t *testing.T) func(method, path, body, want string) {
	a := newAPI(t, newFake(t))
	if w := do(a, newRequest("POST", "/v1/rooms", `{"room":"team:a","members":["ann","bob"]}`)); w.Code != 200 {
		t.Fatal(w.Body)
	}
	return func(method, path, body, want string) {
		t.Helper()
		w := do(a, newRequest(method, "/v1/rooms/team:a"+path, body))
		if !strings.Contains(w.Body.String(), want) || want == "" && w.Code != http.StatusOK {
			t.Errorf("%s %s %s: %d %s, want %s", method, path, body, w.Code, w.Body, want)
		}
	}
}

// An unset variable does not give a user the rights of the application.
func TestEmptyUser(t *testing.T) {
	call := inTeam(t)
	call("POST", "/messages?user=ann", `{"body":"mine"}`, "")
	call("DELETE", "/messages/2?user=", "", "BAD_REQUEST")
	call("GET", "/messages?user", "", "BAD_REQUEST")
	call("GET", "/messages?user=bob", "", `"mine"`)
}

// Who reads on from the last offset that it has seen begins with 0.
func TestAfterZero(t *testing.T) {
	call := inTeam(t)
	call("POST", "/messages", `{"body":1}`, "")
	call("GET", "/messages?after=0&limit=1", "", `"from":1,"to":1`)
	call("GET", "/messages?limit=1", "", `"from":2,"to":2`)
	call("GET", "/messages?after=0&before=2", "", `"from":1,"to":1`)
}

// Names of fields count in any case, as in all other calls. Those in the application's own JSON stay as they are.
func TestNamesInAnyCase(t *testing.T) {
	call := inTeam(t)
	call("POST", "/members/remove", `{"Users":["bob"],"Ban":true}`, "")
	call("GET", "/members?banned=true", "", `"bob"`)
	call("POST", "", `{"Settings":{"JOIN":"everyone"}}`, `"join":"everyone"`)
	call("POST", "", `{"Document":{"Public":{"Name":"<A>"}}}`, `"public":{"Name":"`)
	call("POST", "/messages", `{"body":1,"Body":2}`, "given twice")
	call("POST", "", `{"settings":{"lobby":{"types":[{"type":"red","capacity":1,"Min":2}]}}}`, "must not exceed")
}

// HTTP takes the words that a socket takes, and schemas and types list them all.
func TestWordsOfRooms(t *testing.T) {
	call := inTeam(t)
	call("POST", "", `{"settings":{"join":"ask"}}`, `"join":"ask"`)
	call("POST", "", `{"settings":{"join":"friends","send":""}}`, `"join":"friends"`)
	call("POST", "/members", `{"users":["cat"],"role":""}`, "")
	call("POST", "/members", `{"users":["cat"],"role":"king"}`, "must be member, moderator or owner")
	for name, field := range messageSchemas()["RoomSettings"].Properties {
		if field.Type != "string" {
			continue
		}
		m := new(wire.RoomSettings)
		_ = wire.Decode([]byte(`{"`+name+`":"?"}`), m)
		_, wanted, _ := strings.Cut(request.Settings("team", m).Message, "must be ")
		listed := ""
		for _, word := range field.Enum {
			listed += ", " + word.(string)
		}
		if listed != ", "+strings.Replace(wanted, " or ", ", ", 1) {
			t.Errorf("%s: listed are %v; want %s", name, field.Enum, wanted)
		}
	}
}

func TestBadMemberSpoilsItsRowOnly(t *testing.T) {
	call := inTeam(t)
	const users = `{"users":["cat"," x",4.2,"\ud83d","dan"]`
	for _, c := range [][2]string{{"", "}"}, {"/mute", `,"until":4000000000000}`}, {"/remove", "}"}} {
		call("POST", "/members"+c[0], users+c[1], `"results":[{"user":"cat"},{"user":" x","error":{"code":107`)
		if c[0] == "" {
			call("GET", "", "", `"members":4`)
		}
	}
	call("GET", "", "", `"members":2`)
	call("POST", "/members", `{"users":[" x"]}`, "is not a valid user ID")
	call("POST", "/members", `{"users":["cat"]}`, `"members":3`)
}

func TestMembersWhoFitAreTaken(t *testing.T) {
	call := inTeam(t)
	call("POST", "", `{"settings":{"max_members":3}}`, "")
	call("POST", "/members", `{"users":["dan","cat"]}`, `"results":[{"user":"dan"},{"user":"cat","error":{"code":106`)
	call("GET", "", "", `"members":3`)
}
