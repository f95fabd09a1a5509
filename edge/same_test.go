package edge

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/api"

	"google.golang.org/protobuf/proto"
)

// recorder is a core to the HTTP API that keeps what it is told to do.
type recorder struct{ acts []*link.Act }

func (r *recorder) Call(_ context.Context, up *link.Up) (*link.Down, error) {
	r.acts = append(r.acts, up.GetAct())
	return &link.Down{Body: &link.Down_Result{Result: &link.Result{}}}, nil
}

// asks is what a core is told to do, however the two put it: a socket does not say that an invisible user is to be seen
// unless it is invisible, and its claims may end with its session.
func asks(acts []*link.Act) string {
	var list []string
	for _, a := range acts {
		if i, ok := a.What.(*link.Act_Invisible); ok && !i.Invisible {
			continue
		}
		if a.GetHide() { // a backend's status is one act
			list = append(list, compact(&link.Act{What: &link.Act_Invisible{Invisible: true}}))
		}
		if c := a.GetClaim(); c != nil {
			c.Durable = false
		}
		list = append(list, compact(&link.Act{What: a.What}))
	}
	return strings.Join(list, "\n")
}

// What a client can set of its user over the socket, a backend can over HTTP, and the other way round, in the same
// words.
func TestSocketAndHTTPDoTheSame(t *testing.T) {
	paths := map[string]string{"status": "status", "claim": "claims", "audience": "audience", "block": "blocks",
		"notify_when": "notify_when", "contact": "contacts/bob", "device": "devices/d"}
	r := &recorder{}
	key, err := api.ParseKey("key-of-the-backend", false)
	if err != nil {
		t.Fatal(err)
	}
	backend, err := api.New(api.Config{Caller: r, Keys: []api.Key{key}, Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		method, params string
		refused        bool
	}{
		{"status", `{"state":"dnd","text":"in a talk","emoji":"x","ttl_ms":60000}`, false},
		{"status", `{"text":"reading"}`, false},
		{"status", `{"emoji":"x"}`, false},
		{"status", `{"state":"invisible"}`, false},
		{"status", `{"state":"invisible","text":"for later"}`, false},
		{"status", `{"state":"DND"}`, false},
		{"status", `{"state":"Invisible"}`, false},
		{"status", `{"state":"","text":"reading"}`, false},
		{"status", `{"state":""}`, true},
		{"claim", `{"id":"c","state":"Busy"}`, false},
		{"claim", `{"id":"c","state":"","source":""}`, false},
		{"audience", `{}`, false},
		{"notify_when", `{"user":"bob","state":""}`, false},
		{"status", `{}`, true},
		{"status", `{"state":"offline"}`, true},
		{"claim", `{"id":"c","source":"game","state":"idle","activity":{"game":"go"},"priority":0}`, false},
		{"claim", `{"id":"c","text":"on shift"}`, false},
		{"claim", `{"id":"Schicht 7/früh","source":"calendar","activity":[1]}`, false},
		{"claim", `{"state":"dnd"}`, true},
		{"claim", `{"id":"c","state":"offline"}`, true},
		{"audience", `{"state":{"rule":"only","users":["bob"]},"grant":[{"to":"bob","fields":["state","devices"],` +
			`"ttl_ms":60000}]}`, false},
		{"audience", `{"grant":[{"to":"bob","fields":["state"],"ttl_ms":0}]}`, false},
		{"audience", `{"grant":[{"to":"bob","ttl_ms":0}]}`, false},
		{"audience", `{"grant":[{"to":"bob","fields":["state"]}]}`, true},
		{"audience", `{"grant":[{"to":"bob","ttl_ms":60000}]}`, true},
		{"block", `{"add":["bob"],"remove":["cat"]}`, false},
		{"notify_when", `{"user":"bob","state":"online","ttl_ms":60000}`, false},
		{"notify_when", `{"user":"bob","end":true}`, false},
		{"notify_when", `{"user":"ann"}`, true},
		{"contact", `{"user":"bob","action":"approve"}`, false},
		{"device", `{"provider":"fcm","token":"t"}`, false},
		{"device", `{"forget":true}`, false},
		{"device", `{"token":"t"}`, true},
	} {
		t.Run(c.method+c.params, func(t *testing.T) {
			r.acts = nil
			body := strings.Replace(c.params, `"user":"bob","action"`, `"action"`, 1) // the path says it
			req := httptest.NewRequest(http.MethodPost, "/v1/users/ann/"+paths[c.method], strings.NewReader(body))
			req.Header.Set("Authorization", "Bearer key-of-the-backend")
			req.Header.Set("Content-Type", "application/json")
			w := httptest.NewRecorder()
			backend.ServeHTTP(w, req)
			if refused := w.Code == http.StatusBadRequest; refused != c.refused || w.Code != http.StatusOK && !refused {
				t.Errorf("HTTP answers %d %s", w.Code, w.Body)
			}
			inKept(t, "ann", &wire.Connect{}, nil, func(k *kept) {
				k.got()
				cmd := new(wire.Command)
				if err := wire.Decode(fmt.Appendf(nil, `{"id":2,%q:%s}`, c.method, c.params), cmd); err != nil {
					t.Fatal(err)
				}
				k.send(cmd)
				if answer := k.replies(); !c.refused != (len(answer) == 0 || answer[0].GetError() == nil) {
					t.Errorf("the socket answers %v", answer)
				}
				k.core.mu.Lock()
				defer k.core.mu.Unlock()
				var acts []*link.Act
				for _, m := range slices.DeleteFunc(k.core.ups, func(m *link.Up) bool { return m.GetAct() == nil }) {
					act := proto.CloneOf(m.GetAct())
					if wait := act.GetNotifyWhen(); wait != nil {
						wait.Client = !wait.Client // only a client's has it, because its quota spares the backend
					}
					acts = append(acts, act)
				}
				equal(t, "over the socket", asks(acts), asks(r.acts))
			})
		})
	}
}
