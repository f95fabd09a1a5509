package browser

import (
	"encoding/json"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"muster/clients/go/backend"
	"muster/clients/wire"
	"muster/node"
	"muster/test/testkit"
	"muster/test/testkit/chrome"
)

const hikeRoom = "demo-group:weekend-hike"

// visit asks for the samples as the chat page does, and returns the room that it would open.
func visit(t *testing.T, n *node.Node, user string) string {
	response, err := http.Post("http://"+n.Addr().String()+"/demo/seed", "application/json",
		strings.NewReader(`{"user":`+chrome.Literal(user)+`}`))
	if err != nil {
		t.Error(err)
		return ""
	}
	defer response.Body.Close()
	body, _ := io.ReadAll(response.Body)
	var answer struct{ Room string }
	if err := json.Unmarshal(body, &answer); err != nil || response.StatusCode != http.StatusOK {
		t.Errorf("the visit of %s: %s %s", user, response.Status, body)
	}
	return answer.Room
}

func TestSamplesAreCreatedOnce(t *testing.T) {
	t.Parallel()
	cfg := node.Config{Dev: true, Data: t.TempDir()}
	n := testkit.StartNode(t, cfg)
	if status, _ := testkit.Request(t, node.DevSecret, testkit.APIURL(n)+"/v1/rooms/"+hikeRoom, ""); status != 404 {
		t.Errorf("before the first visit, the sample room has the status %d", status)
	}
	testkit.CallMethod(t, http.MethodPut, testkit.APIURL(n)+"/v1/users/ann/profile", `{"name":"Her own"}`)
	var visits sync.WaitGroup
	for _, user := range []string{"ann", "ann", "auth0|5f/7c", "אבי", strings.Repeat("w", 128), "demo-assistant"} {
		visits.Go(func() {
			if room := visit(t, n, user); room != hikeRoom {
				t.Errorf("%s opens %q", user, room)
			}
		})
	}
	visits.Wait()
	visit(t, n, "demo-owl")
	checkCounts := func(when string) {
		var counts []int64
		for _, room := range []string{
			hikeRoom, "demo-group:book-club", wire.DirectRoom("ann", "demo-owl"), wire.DirectRoom("ann", "demo-cat"),
		} {
			counts = append(counts, testkit.CallJSON[backend.RoomState](t, n, "/v1/rooms/"+room, "").Count)
		}
		if want := []int64{6, 3, 2, 1}; !slices.Equal(counts, want) {
			t.Errorf("after %s, the rooms have %v messages, want %v", when, counts, want)
		}
	}
	checkCounts("simultaneous visits")
	profiles := testkit.Call(t, testkit.APIURL(n), "/v1/profiles", `{"users":["ann"]}`)
	if !strings.Contains(profiles, "Her own") {
		t.Errorf("a visitor's profile was replaced: %s", profiles)
	}

	testkit.CallMethod(t, http.MethodPost, testkit.APIURL(n)+"/v1/rooms/"+hikeRoom+"/members/remove",
		`{"users":["ann"]}`)
	n.Stop()
	n = testkit.StartNode(t, cfg)
	if room := visit(t, n, "ann"); room != "" {
		t.Errorf("after a restart, a visitor who has left the group opens %q", room)
	}
	checkCounts("a restart")
}

func TestSamplesWithoutFiles(t *testing.T) {
	t.Parallel()
	if room := visit(t, testkit.StartNode(t, node.Config{Dev: true, FileStore: "off"}), "ann"); room != hikeRoom {
		t.Errorf("the visitor opens %q", room)
	}
}
