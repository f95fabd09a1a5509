package edge_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"muster/clients/wire"
	"muster/edge/feature/archive"
)

// call makes a request to the HTTP API, and returns the response.
func (s *botScene) call(method, path, body string) string {
	return <-s.request(s.t.Context(), method, path, body)
}

func (s *botScene) askInNewRoom(user, room string) {
	s.call("POST", "/v1/rooms", fmt.Sprintf(`{"room":%q,"members":[%q,"bot"]}`, room, user))
	s.call("POST", "/v1/rooms/"+room+"/messages?user="+user, `{"body":1}`)
}

func TestAskersTakeTurnsAcrossRooms(t *testing.T) {
	withBots(t, func(t *testing.T, s *botScene) {
		for i := range 300 {
			s.askInNewRoom("bob", fmt.Sprint("flood:", i))
		}
		s.askInNewRoom("cat", "x:cat")
		s.askInNewRoom("dan", "x:dan")
		served := map[string]bool{}
		for range 3 {
			served[s.leases(s.claim(`{}`), time.Second, 1)[0].Messages[0].From] = true
		}
		if len(served) != 3 {
			t.Errorf("the first three leases are for %v", served)
		}
	})
}

func TestQuestionOfUserBannedFromTheAppGoesToNoWorker(t *testing.T) {
	withBots(t, func(t *testing.T, s *botScene) {
		s.askInNewRoom("bob", "x:bob")
		s.call("POST", "/v1/rooms/x:1/messages?user=bob", `{"body":1}`)
		s.call("POST", "/v1/rooms/x:1/messages?user=ann", `{"body":1}`)
		s.call("PUT", "/v1/users/bob/ban", `{}`)
		lease := s.leases(s.claim(`{"limit":5}`), time.Second, 1)[0]
		if len(lease.Messages) != 1 || lease.Messages[0].From != "ann" || lease.First != lease.Last {
			t.Errorf("the lease is %v", lease)
		}
		if state := s.call("GET", "/v1/rooms/x:bob", ""); strings.Contains(state, "working") {
			t.Errorf("the question still waits: %s", state)
		}
	})
}

func TestExportAndErasureCoverTheBotsDirectAnswers(t *testing.T) {
	withBots(t, func(t *testing.T, s *botScene) {
		room := wire.DirectRoom("bob", "bot")
		s.call("POST", "/v1/users/bob/direct", `{"user":"bot"}`)
		for _, id := range []string{room, "x:1"} {
			s.call("POST", "/v1/rooms/"+id+"/messages?user=bob", `{"body":1}`)
			s.call("POST", "/v1/rooms/"+id+"/messages?user=bot", `{"body":"diagnosis"}`)
		}
		expect := func(path string, want bool) {
			t.Helper()
			if got := s.call("GET", path, ""); strings.Contains(got, "diagnosis") != want {
				t.Errorf("%s should have the answer: %v: %s", path, want, got)
			}
		}
		expect(archive.ExportPath+"?user=bob&room="+room, true)
		expect(archive.ExportPath+"?user=bob&room=x:1", false)
		s.call("DELETE", "/v1/users/bob?messages=erase", "")
		time.Sleep(time.Minute)
		expect("/v1/rooms/"+room+"/messages", false)
		expect("/v1/rooms/x:1/messages", true)
	})
}

func TestClaimInOneRoomLeasesSeveralQuestions(t *testing.T) {
	withBots(t, func(_ *testing.T, s *botScene) {
		for _, user := range []string{"ann", "bob", "cat"} {
			s.call("POST", "/v1/rooms/x:1/messages?user="+user, `{"body":1}`)
		}
		s.leases(s.claim(`{"room":"x:1","per_question":true,"limit":2}`), time.Second, 2)
	})
}
