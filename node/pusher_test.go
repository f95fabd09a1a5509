package node_test

import (
	"context"
	"crypto/hmac"
	"crypto/md5"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/coder/websocket"

	"muster/node"
	"muster/test/testkit/rawsocket"
	"muster/test/testkit/wait"
)

func pusherConfig() node.Config {
	return node.Config{Pusher: true, PusherKey: "key", PusherSecret: "0123456789abcdef", PusherClientEvents: true}
}

// pusherApp is an application that speaks the protocol by hand.
type pusherApp struct {
	t           *testing.T
	node        *node.Node
	key, secret string
}

func startPusher(t *testing.T, cfg node.Config) pusherApp {
	return pusherApp{t, start(t, cfg), cfg.PusherKey, cfg.PusherSecret}
}

func (a pusherApp) sign(text string) string {
	mac := hmac.New(sha256.New, []byte(a.secret))
	mac.Write([]byte(text))
	return fmt.Sprintf("%x", mac.Sum(nil))
}

// url is that of a signed request. The keys of more come after body_md5 in the alphabet.
func (a pusherApp) url(method, path, more, body string, at time.Time) string {
	query := fmt.Sprintf("auth_key=%s&auth_timestamp=%d&auth_version=1.0&body_md5=%x", a.key, at.Unix(),
		md5.Sum([]byte(body)))
	query, path = strings.TrimSuffix(query+"&"+more, "&"), "/apps/1"+path
	return fmt.Sprintf("http://%s%s?%s&auth_signature=%s", a.node.Addr(), path, query,
		a.sign(method+"\n"+path+"\n"+query))
}

func (a pusherApp) request(method, url, body string) (int, string) {
	r := must(http.NewRequestWithContext(a.t.Context(), method, url, strings.NewReader(body)))
	r.Close = true
	answer := must(http.DefaultClient.Do(r))
	defer answer.Body.Close()
	return answer.StatusCode, string(must(io.ReadAll(answer.Body)))
}

func (a pusherApp) trigger(channel, name string) {
	a.t.Helper()
	body := fmt.Sprintf(`{"channel":%q,"name":%q,"data":"1"}`, channel, name)
	if status, why := a.request("POST", a.url("POST", "/events", "", body, time.Now()), body); status != 200 {
		a.t.Fatalf("trigger: %d %s", status, why)
	}
}

// until asks until the answer is the one that is wanted.
func (a pusherApp) until(path, query, want string) {
	a.t.Helper()
	wait.UntilNoError(a.t, wait.Timeout, want+" from "+path, func() error {
		if _, got := a.request("GET", a.url("GET", path, query, "", time.Now()), ""); got != want {
			return errors.New(got)
		}
		return nil
	})
}

type pusherSocket struct {
	pusherApp
	ws  *rawsocket.Conn
	ctx context.Context
	id  string
}

func (a pusherApp) dial(path string, options *websocket.DialOptions) *pusherSocket {
	ctx, cancel := context.WithTimeout(a.t.Context(), 2*time.Minute)
	a.t.Cleanup(cancel)
	ws := rawsocket.OpenWith(a.t, fmt.Sprintf("ws://%s/app/%s", a.node.Addr(), path), options)
	return &pusherSocket{pusherApp: a, ws: ws, ctx: ctx}
}

func (a pusherApp) connect() *pusherSocket {
	s := a.dial(a.key+"?protocol=7", nil)
	var data struct {
		ID string `json:"socket_id"`
	}
	must(0, json.Unmarshal([]byte(s.next("pusher:connection_established")), &data))
	s.id = data.ID
	return s
}

func (s *pusherSocket) say(line string) {
	s.t.Helper()
	s.ws.Send(line)
}

// next is the data of the next frame, which must be of this event.
func (s *pusherSocket) next(event string) string {
	s.t.Helper()
	_, line, err := s.ws.Read(s.ctx)
	var m struct {
		Event string
		Data  json.RawMessage
	}
	if err != nil || json.Unmarshal(line, &m) != nil || m.Event != event {
		s.t.Fatalf("got %.300s (%v), want %s", line, err, event)
	}
	data := string(m.Data)
	_ = json.Unmarshal(m.Data, &data)
	return data
}

func (s *pusherSocket) closes(code websocket.StatusCode) {
	s.t.Helper()
	s.next("pusher:error")
	if _, _, err := s.ws.Read(s.ctx); websocket.CloseStatus(err) != code {
		s.t.Errorf("ends with %v, want %d", err, code)
	}
}

func (s *pusherSocket) subscribe(channel, data string) {
	auth := s.key + ":" + s.sign(strings.TrimSuffix(s.id+":"+channel+":"+data, ":"))
	s.say(fmt.Sprintf(`{"event":"pusher:subscribe","data":{"channel":%q,"auth":%q,"channel_data":%q}}`,
		channel, auth, data))
}

func (s *pusherSocket) join(channel, data string) string {
	s.t.Helper()
	s.subscribe(channel, data)
	return s.next("pusher_internal:subscription_succeeded")
}

func TestPusherIsOffUnlessSet(t *testing.T) {
	t.Parallel()
	a := pusherApp{t: t, node: start(t, node.Config{})}
	for _, path := range []string{"/app/key", "/apps/1/channels"} {
		if status, _ := a.request("GET", fmt.Sprint("http://", a.node.Addr(), path), ""); status != 404 {
			t.Errorf("%s: %d", path, status)
		}
	}
}

func TestPusherSettings(t *testing.T) {
	t.Parallel()
	for want, change := range map[string]func(*node.Config){
		"need --pusher":         func(c *node.Config) { c.Pusher = false },
		"pusher-app-id":         func(c *node.Config) { c.PusherAppID = "app" },
		"pusher-key":            func(c *node.Config) { c.PusherKey = "" },
		"pusher-secret":         func(c *node.Config) { c.PusherSecret = "dev" },
		"pusher-webhook:":       func(c *node.Config) { c.PusherWebhook = "hook" },
		"pusher-webhook-events": func(c *node.Config) { c.PusherWebhookEvents = []string{"all"} },
	} {
		cfg := pusherConfig()
		change(&cfg)
		if err := cfg.Check(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestPusherRefusesRequests(t *testing.T) {
	t.Parallel()
	a, now := startPusher(t, pusherConfig()), time.Now()
	s := a.connect()
	s.join("a", "")
	const good = `{"name":"e","channel":"a","data":""}`
	refused := func(want int, url, body string) {
		t.Helper()
		if status, why := a.request("POST", url, body); status != want {
			t.Errorf("%.80s: %d %s, want %d", body, status, why, want)
		}
	}
	refused(401, a.url("POST", "/events", "", good, now.Add(-20*time.Minute)), good)
	refused(401, a.url("POST", "/events", "", good, now.Add(20*time.Minute)), good)
	refused(401, a.url("POST", "/events", "", "{}", now), good)
	refused(401, a.url("GET", "/events", "", good, now), good)
	for _, body := range []string{
		`[`, `{"name":"e","channel":"a"}`, `{"name":"e","channel":"a","data":{}}`, `{"channel":"a","data":""}`,
		`{"name":"e","data":""}`, `{"name":"e","channels":["a","b c"],"data":""}`,
		`{"name":"pusher:error","channel":"a","data":""}`, `{"name":"e","channel":"a","data":"","socket_id":"x"}`,
		"{\"name\":\"e\",\"channel\":\"a\",\"data\":\"\xff\"}",
	} {
		refused(400, a.url("POST", "/events", "", body, now), body)
	}
	for _, events := range []string{strings.Repeat(good+",", 10) + good, good + ",{}"} {
		body := `{"batch":[` + events + `]}`
		refused(400, a.url("POST", "/batch_events", "", body, now), body)
	}
	a.trigger("a", "first")
	s.next("first")
}

func TestPusherRefusesClients(t *testing.T) {
	t.Parallel()
	a := startPusher(t, pusherConfig())
	a.dial("other", nil).closes(4001)
	a.dial("key?protocol=8", nil).closes(4007)

	s := a.connect()
	s.join("public", "")
	for _, line := range []string{
		`{`, `{"event":"other"}`, `{"event":"pusher:subscribe","data":1}`, "\"\xff\"",
		`{"event":"client-a","channel":"public","data":1}`, `{"event":"client-a","channel":"private-a","data":1}`,
		`{"event":"pusher:signin","data":{"auth":"key:00","user_data":"{\"id\":\"ann\"}"}}`,
	} {
		s.say(line)
		s.next("pusher:error")
	}
	for _, channel := range []string{"private-a", "presence-a", "#server-to-user-ann", "a b", ""} {
		s.say(fmt.Sprintf(`{"event":"pusher:subscribe","data":{"channel":%q,"auth":"key:00"}}`, channel))
		s.next("pusher:subscription_error")
	}
	for _, data := range []string{``, `{}`, `{"user_id":1,"user_info":"` + strings.Repeat("x", 1024) + `"}`} {
		s.subscribe("presence-a", data)
		s.next("pusher:subscription_error")
	}

	s.join("private-a", "")
	for range 100 {
		s.say(`{"event":"client-a","channel":"private-a","data":1}`)
	}
	s.say(`{"event":"pusher:ping"}`)
	if why := s.next("pusher:error"); !strings.Contains(why, "4301") {
		t.Errorf("too many client events: %s", why)
	}
	for line := []byte(nil); !strings.Contains(string(line), "pusher:pong"); { // the socket stays
		_, line, _ = s.ws.Read(s.ctx)
		if line == nil {
			t.Fatal("the socket was closed")
		}
	}

	s = a.connect()
	for i := range 100 {
		s.join(fmt.Sprint("c", i), "")
	}
	s.subscribe("one-more", "")
	s.next("pusher:subscription_error")
}

func TestPusherPingsAndDrains(t *testing.T) {
	t.Parallel() // it waits
	cfg := pusherConfig()
	cfg.Ping, cfg.Pong, cfg.DrainWindow = time.Second, 5*time.Second, time.Second
	a, pings := startPusher(t, cfg), 0
	answered, drained := make(chan struct{}), make(chan struct{})
	s := a.dial("key", &websocket.DialOptions{OnPingReceived: func(context.Context, []byte) bool {
		if pings++; pings == 2 { // so the first pong has counted, and the socket has outlived the time for a connect
			go func() { <-answered; a.node.Drain(t.Context()); close(drained) }()
		}
		return true
	}})
	s.next("pusher:connection_established")
	var pingErr error
	go func() { pingErr = s.ws.Ping(s.ctx); close(answered) }() // as .NET and Swift do; later pongs must still count
	if s.closes(4200); pings >= 2 {
		<-drained
	}
	if <-answered; pingErr != nil {
		t.Errorf("the client's ping: %v", pingErr)
	}
}

// What a channel's rows are for: the last event is there again, and who has not come back is said to have gone. The
// first try of the webhook is refused.
func TestPusherChannelOutlivesItsNode(t *testing.T) {
	t.Parallel() // it waits
	heard, tries := make(chan string, 100), new(atomic.Int32)
	app := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); tries.Add(1) > 1 {
			heard <- string(body)
			return
		}
		w.WriteHeader(http.StatusInternalServerError)
	}))
	t.Cleanup(app.Close)
	all := "" // one request may have several events
	hooked := func(event string) {
		t.Helper()
		for timeout := time.After(time.Minute); !strings.Contains(all, event); {
			select {
			case body := <-heard:
				all += body
			case <-timeout:
				t.Fatalf("no webhook has %s", event)
			}
		}
	}
	cfg := pusherConfig()
	cfg.Data, cfg.PusherWebhook, cfg.GraceFailure = t.TempDir(), app.URL, time.Second
	a := startPusher(t, cfg)
	a.connect().join("presence-a", `{"user_id":"ann"}`)
	hooked(`{"name":"member_added","channel":"presence-a","user_id":"ann"}`)
	a.trigger("cache-a", "kept")
	a.node.Kill()

	s := startPusher(t, cfg).connect()
	s.join("cache-a", "")
	s.next("kept")
	hooked(`{"name":"member_removed","channel":"presence-a","user_id":"ann"}`)
	hooked(`{"name":"channel_vacated","channel":"presence-a"}`)
}
