package node_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	muster "muster/clients/go"
	"muster/clients/wire"
	"muster/node"
)

// pushes is an application that is sent the events of push. It drops those that it has had, as it is told to.
type pushes struct {
	t     *testing.T
	ctx   context.Context
	api   *node.Node
	seen  sync.Map // event ids
	users sync.Map // what each has not looked at, in words
}

func (p *pushes) of(user string) chan string {
	c, _ := p.users.LoadOrStore(user, make(chan string, 100))
	return c.(chan string)
}

func (p *pushes) take(body []byte) string {
	var page struct {
		Events []struct {
			ID         string `json:"event_id"`
			Type, User string
			Data       wire.PushEvent
		}
	}
	must(0, json.Unmarshal(body, &page))
	for _, e := range page.Events {
		if e.Data.Reason == wire.BadgeKey { // whether there is one depends on how a client batches its acks
			continue
		}
		if _, again := p.seen.LoadOrStore(e.ID, true); !again && strings.HasPrefix(e.Type, "push.") {
			d := e.Data
			p.of(e.User) <- fmt.Sprintf("%s %s %d %s:%s%s %d/%d %v", e.Type, d.CollapseKey, d.Offset, d.From,
				d.Preview, d.Reason, d.Unread, d.UnreadTotal, d.Devices)
		}
	}
	return ""
}

// next wants the next event of a user to be this one.
func (p *pushes) next(user, want string) {
	p.t.Helper()
	select {
	case got := <-p.of(user):
		if got != want {
			p.t.Errorf("%s: %s\ninstead of %s", user, got, want)
		}
	case <-p.ctx.Done():
		p.t.Fatalf("%s: no %s", user, want)
	}
}

// call asks the HTTP API until it has succeeded.
func (p *pushes) call(method, path, body string) (answer string) {
	p.t.Helper()
	for ; p.ctx.Err() == nil; time.Sleep(20 * time.Millisecond) {
		r := must(http.NewRequest(method, fmt.Sprint("http://", p.api.APIAddr(), "/v1", path), strings.NewReader(body)))
		r.Header.Set("Authorization", "Bearer "+backendKey)
		r.Header.Set("Content-Type", "application/json")
		r.Close = true
		got := must(http.DefaultClient.Do(r))
		answer = string(must(io.ReadAll(got.Body)))
		if got.Body.Close(); got.StatusCode == http.StatusOK {
			return answer
		} else if got.StatusCode < 500 {
			break
		}
	}
	p.t.Fatal(path, answer)
	return ""
}

// explained waits until the last decision for a user is this one.
func (p *pushes) explained(user, want string) {
	p.t.Helper()
	await(p.ctx, p.t, func() string {
		var x struct {
			Pushes []struct{ Decision, Why string }
		}
		must(0, json.Unmarshal([]byte(p.call("GET", "/explain/"+user, "")), &x))
		if n := len(x.Pushes); n > 0 && x.Pushes[n-1].Decision+" "+x.Pushes[n-1].Why == want {
			return ""
		}
		return fmt.Sprintf("the decisions for %s are %v, want %s last", user, x.Pushes, want)
	})
}

func (p *pushes) publish(user, class string) {
	p.t.Helper()
	p.call("POST", "/publish", fmt.Sprintf(`{"users":[%q],"client_id":%q,"body":1,"class":%q}`, user, newID(), class))
}

func (p *pushes) register(user, provider, token string) {
	p.t.Helper()
	p.call("POST", "/users/"+user+"/devices/phone", fmt.Sprintf(`{"provider":%q,"token":%q}`, provider, token))
}

func startPush(t *testing.T, size int) (*pushes, node.Cluster) {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	t.Cleanup(cancel)
	p := &pushes{t: t, ctx: ctx}
	nodes := must(node.StartCluster(ctx, size, node.Config{
		Push: true, APIKey: []string{backendKey}, WebhookSecret: []string{hookSecret}, Webhook: receiver(t, p.take),
	}))
	t.Cleanup(nodes.Stop)
	p.api = nodes[size-1]
	return p, nodes
}

// What was held back, what rooms had yet to tell, and whose a token is outlive a node.
//
//muster:race release runs a whole cluster in one process
func TestPushOutlivesANode(t *testing.T) {
	t.Parallel()
	p, nodes := startPush(t, 3)
	ann, laptops := connect(t, nodes[1], "ann", muster.Options{}), map[string]*muster.Client{}
	send := func(room string) {
		s := ann.Post(p.ctx, muster.Draft{Room: room, Body: "secret", Preview: "hi"})
		<-s.Done()
		must(0, s.Err())
	}
	const n = 10 // so that some of each are led by the node that dies
	for i := range n {
		here := fmt.Sprint("here", i)
		for _, user := range []string{here, fmt.Sprint("away", i), fmt.Sprint("op", i)} {
			p.register(user, "fcm", user)
		}
		for _, user := range []string{here, fmt.Sprint("away", i)} {
			p.call("POST", "/rooms", fmt.Sprintf(`{"room":"team:%s","members":["ann",%[1]q]}`, user))
		}
		p.register(fmt.Sprint("former", i), "fcm", fmt.Sprint("t", i))
		laptops[here] = connect(t, nodes[1], here, muster.Options{})
		send("team:" + here)
		p.call("POST", "/rooms",
			fmt.Sprintf(`{"room":"t:%d","members":["ann","op%[1]d"],"settings":{"threads":true}}`, i))
		p.call("POST", fmt.Sprintf("/rooms/t:%d/messages?user=op%[1]d", i),
			fmt.Sprintf(`{"client_id":%q,"body":1}`, newID()))
	}
	for user := range laptops {
		p.explained(user, "held active")
	}
	for i := range n {
		send(fmt.Sprint("team:away", i))
		reply := &wire.Send{Room: fmt.Sprint("t:", i), ClientId: newID(), Body: "1", ReplyTo: 2}
		must(ann.Commands().Send(p.ctx, reply))
	}
	nodes[0].Kill()
	for i := range n {
		p.next(fmt.Sprint("away", i), fmt.Sprintf("push.request team:away%d 2 ann:hi 1/1 [{phone fcm away%[1]d}]", i))
		p.next(fmt.Sprint("op", i), fmt.Sprintf("push.request t:%d#threads 3 ann: 1/1 [{phone fcm op%[1]d}]", i))
	}
	for i := range n {
		here, former := fmt.Sprint("here", i), fmt.Sprint("former", i)
		p.register(here, "fcm", fmt.Sprint("t", i))
		p.publish(former, "normal")
		p.next(former, "push.request outbox 1 : 1/1 []")
		if len(p.of(here)) > 0 {
			t.Errorf("%s is active: %s", here, <-p.of(here))
		}
		must(0, laptops[here].SetAway(p.ctx))
	}
	for i := range n {
		here := fmt.Sprint("here", i)
		p.next(here, fmt.Sprintf("push.request team:%s 2 ann:hi 1/1 [{phone fcm t%d}]", here, i))
		must(laptops[here].Read(p.ctx, "team:"+here, 2))
		p.next(here, fmt.Sprintf("push.cancel team:%s 2 :read 0/0 [{phone fcm t%d}]", here, i))
	}
	for i := range n {
		if away := p.of(fmt.Sprint("away", i)); len(away) > 0 {
			t.Error("twice:", <-away)
		}
	}
}

func TestPushForOutboxAndTokens(t *testing.T) {
	t.Parallel()
	p, nodes := startPush(t, 1)
	const none = "push.request outbox 1 : 1/1 []"

	phone := connect(t, nodes[0], "bob", muster.Options{DeviceID: "phone", Inactive: true})
	must(0, phone.RegisterPush(p.ctx, "apns", "b"))
	p.call("POST", "/users/bob/status", `{"state":"dnd"}`)
	p.publish("bob", "normal")
	p.explained("bob", "dropped dnd")
	p.publish("bob", "critical")
	p.next("bob", "push.request outbox 2 : 2/2 [{phone apns b}]")
	laptop := connect(t, nodes[0], "bob", muster.Options{Outbox: &muster.MemoryPosition{}})
	go func() {
		for range laptop.Outbox().Deliveries(p.ctx) {
		}
	}()
	p.next("bob", "push.cancel outbox 2 :read 0/0 [{phone apns b}]")

	for user, end := range map[string][3]string{
		"revoked":  {"POST", "/revoke", "{}"},
		"erased":   {"DELETE", "", ""},
		"dead":     {"POST", "/devices/phone", `{"dead":"dead"}`},
		"resigned": {"POST", "/devices/phone", "{}"},
		"forgets":  {"POST", "/devices/phone", `{"forget":true}`},
	} {
		p.register(user, "fcm", user)
		p.call(end[0], "/users/"+user+end[1], end[2])
		p.publish(user, "normal")
		p.next(user, none)
		p.register("after-"+user, "fcm", user)
	}

	p.register("renewed", "fcm", "new")
	p.call("POST", "/users/renewed/devices/phone", `{"dead":"old"}`)
	p.publish("renewed", "normal")
	p.next("renewed", "push.request outbox 1 : 1/1 [{phone fcm new}]")
	p.call("DELETE", "/users/renewed", "")
	if x := p.call("GET", "/explain/renewed", ""); strings.Contains(x, "pushes") {
		t.Error("not erased:", x)
	}

	// A browser is its endpoint, whatever the keys are, and rings once, however many tabs it has.
	p.register("eve", "webpush", `{"endpoint":"https://p/1","vapid":"a"}`)
	p.register("fay", "webpush", `{"endpoint":"https://p/1","vapid":"b"}`)
	tab := connect(t, nodes[0], "fay", muster.Options{DeviceID: "tab", Inactive: true})
	must(0, tab.RegisterPush(p.ctx, "webpush", `{"endpoint":"https://p/1"}`))
	p.publish("eve", "normal")
	p.publish("fay", "normal")
	p.next("eve", none)
	p.next("fay", `push.request outbox 1 : 1/1 [{tab webpush {"endpoint":"https://p/1"}}]`)
}
