package edge_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/coder/websocket"

	"muster/clients/wire"
	"muster/edge/transport/conn"
)

// Half of a team of 20 sockets ends at once. Only a fault of the network gives them the failure grace.
func TestWhichDisconnectsMakeAStorm(t *testing.T) {
	breaks := func(c *client) { c.ws.CloseNow() }
	goesAway := func(c *client) { go c.ws.Close(websocket.StatusGoingAway, "") }
	for name, c := range map[string]struct {
		users        int // who share the ten sockets that end
		end          func(*client)
		offlineAfter time.Duration
	}{
		"the proxy is killed":     {10, breaks, time.Minute},
		"a class closes its tabs": {10, goesAway, 5 * time.Second},
		"clients misbehave":       {10, func(c *client) { c.raw(`{`) }, 15 * time.Second},
		"one user has ten tabs":   {1, breaks, 5 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, w *world) {
				var ending []*client
				for i := range 10 {
					user(w, fmt.Sprint("stays", i))
					tab := w.dial()
					tab.connectAs(&wire.Connect{Token: fmt.Sprint("u", i%c.users), DeviceId: fmt.Sprint("tab", i)})
					ending = append(ending, tab)
				}
				ending[0].asks(`"room.enter":{"room":"desk"}`)
				observer := user(w, "observer", "u0")
				observer.asks(`"room.enter":{"room":"desk"}`)
				observer.heard(2 * time.Second)
				for _, tab := range ending {
					c.end(tab)
				}
				observer.heard(c.offlineAfter-time.Second, `!"offline"`, `!"leave"`)
				observer.heard(2*time.Second, `"offline"`, `"leave"`)
			})
		})
	}
}

// eventStream is a user's session over server-sent events. It discards the events.
type eventStream struct {
	world     *world
	user, key string
	close     func() error
}

func (w *world) openStream(user string) *eventStream {
	w.t.Helper()
	response, err := w.client.Get("http://pipe" + wire.StreamPath)
	if err != nil {
		w.t.Fatal(err)
	}
	lines := bufio.NewScanner(response.Body)
	var first struct{ Key string }
	for first.Key == "" && lines.Scan() {
		_ = json.Unmarshal([]byte(strings.TrimPrefix(lines.Text(), "data: ")), &first)
	}
	go func() {
		for lines.Scan() {
		}
	}()
	s := &eventStream{world: w, user: user, key: first.Key, close: response.Body.Close}
	s.post(1, fmt.Sprintf(`{"id":1,"connect":{"token":%q,"device_id":"tab"}}`, user))
	return s
}

func (s *eventStream) post(number int, frame string) {
	t := s.world.t
	t.Helper()
	request, _ := http.NewRequest(http.MethodPost, "http://pipe"+wire.StreamPath, strings.NewReader(frame))
	request.Header.Set("Authorization", "Bearer "+s.user)
	request.Header.Set(conn.StreamHeader, s.key)
	request.Header.Set(conn.FrameHeader, fmt.Sprint(number))
	response, err := s.world.client.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusNoContent {
		t.Fatalf("posting %s: %s", frame, response.Status)
	}
}

func TestWhichEndsOfStreamsMakeAStorm(t *testing.T) {
	for name, c := range map[string]struct {
		beats, noticeBefore, noticeAfter bool
		offlineAfter                     time.Duration
	}{
		"the proxy is killed":            {beats: true, offlineAfter: time.Minute + time.Second},
		"a class closes its tabs":        {beats: true, noticeBefore: true, offlineAfter: 5 * time.Second},
		"their notices arrive late":      {beats: true, noticeAfter: true, offlineAfter: 5 * time.Second},
		"clients of 0.5 send no notices": {offlineAfter: 5 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, w *world) {
				routes := http.NewServeMux()
				routes.Handle(wire.Path, w.edge.Handler())
				w.edge.HandleHTTP(routes)
				w.pipes.Handler = routes
				var streams []*eventStream
				for i := range 10 {
					user(w, fmt.Sprint("stays", i))
					streams = append(streams, w.openStream(fmt.Sprint("u", i)))
					streams[i].post(2, fmt.Sprintf(`{"id":2,"ping":{"beats":%t}}`, c.beats))
				}
				observer := user(w, "observer", "u0")
				observer.heard(2 * time.Second)
				notifyIf := func(wanted bool) {
					for _, s := range streams {
						if wanted {
							s.post(1, "close")
						}
					}
				}
				notifyIf(c.noticeBefore)
				for _, s := range streams {
					_ = s.close()
				}
				observer.heard(500 * time.Millisecond)
				notifyIf(c.noticeAfter)
				observer.heard(c.offlineAfter-time.Second, `!"offline"`)
				observer.heard(2*time.Second, `"offline"`)
			})
		})
	}
}
