package edge_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"muster/actors/link"
	"muster/actors/presence"
	muster "muster/clients/go"
	"muster/clients/wire"
	"muster/edge/api"
)

// values are what fields take that do not take just any value.
var values = map[string]any{
	"source": "call", "state": "dnd", "priority": 77, "activity": map[string]any{"game": "go"},
}

// unseen are fields of a claim that no view has.
var unseen = map[string]string{
	"id":       "names the claim to its user",
	"source":   "decides which claim is seen",
	"priority": "decides which claim is seen",
	"ttl":      "who watches sees the end when it comes",
}

// filled is a message as JSON, with a value in every field.
func filled(t *testing.T, m proto.Message, ttl time.Duration) map[string]any {
	t.Helper()
	doc := map[string]any{}
	fields := m.ProtoReflect().Descriptor().Fields()
	for i := range fields.Len() {
		f := fields.Get(i)
		name := string(f.Name())
		switch v, ok := values[name]; {
		case ok:
			doc[name] = v
		case name == "client_id": // it belongs to the request
		case name == "ttl_ms":
			doc[name] = ttl.Milliseconds()
		case f.IsList() || f.IsMap() || f.Kind() == protoreflect.MessageKind || f.Kind() == protoreflect.EnumKind:
			t.Fatalf("%s: say in values what it takes", f.FullName())
		case f.Kind() == protoreflect.StringKind:
			doc[name] = name
		case f.Kind() == protoreflect.BoolKind:
			doc[name] = true
		default:
			doc[name] = 1
		}
	}
	return doc
}

// plain is a field's name as all schemas have it: ttl for ttl_ms and TTL.
func plain(name string) string {
	return strings.ToLower(strings.ReplaceAll(strings.TrimSuffix(name, "_ms"), "_", ""))
}

// trip is a cluster in which all is noted that is said between clients, edge and cores.
type trip struct {
	*cluster
	t     *testing.T
	api   http.Handler
	ann   *client        // whose fields they are
	bob   *client        // who watches ann
	ours  *muster.Client // ann, too, with the client library
	bobs  *muster.Client
	said  map[string]any // what ann has set last
	mu    sync.Mutex
	heard map[string]bool // "core.act.claim.text" had a value
}

// hear notes which fields of a document have a value.
func (tr *trip) hear(at string, doc any) (some bool) {
	switch v := doc.(type) {
	case map[string]any:
		for name, x := range v {
			if name = at + "." + plain(name); tr.hear(name, x) {
				tr.heard[name] = true
			}
		}
		return len(v) > 0
	case []any:
		for _, x := range v {
			some = tr.hear(at, x) || some
		}
		return some
	case float64:
		return v != 0 && v != -1 // a priority of -1 is none
	}
	return doc != nil && doc != "" && doc != "0" && doc != false && doc != "0001-01-01T00:00:00Z"
}

func (tr *trip) hearJSON(at string, b []byte, err error) {
	var doc any
	if err == nil {
		err = json.Unmarshal(b, &doc)
	}
	if err != nil {
		panic(fmt.Sprintf("%s: %v in %s", at, err, b))
	}
	tr.mu.Lock()
	defer tr.mu.Unlock()
	tr.hear(at, doc)
}

func (tr *trip) hearMessage(at string, m proto.Message) {
	b, err := protojson.MarshalOptions{UseProtoNames: true}.Marshal(m)
	tr.hearJSON(at, b, err)
}

func (tr *trip) hearStruct(at string, v any) {
	b, err := json.Marshal(v)
	tr.hearJSON(at, b, err)
}

// has reports whether a field had a value.
func (tr *trip) has(at, name string) bool {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	return tr.heard[at+"."+plain(name)]
}

// toCore and toEdge stand in the link.
type toCore struct {
	link.Core
	tr *trip
}

func (k toCore) Up(m *link.Up) { k.tr.hearMessage("core", m); k.Core.Up(m) }

type toEdge struct {
	link.Edge
	tr *trip
}

func (e toEdge) Down(m *link.Down) { e.tr.hearMessage("edge", m); e.Edge.Down(m) }

// onTrip runs a story in virtual time.
func onTrip(t *testing.T, story func(t *testing.T, tr *trip)) {
	synctest.Test(t, func(t *testing.T) {
		tr := &trip{t: t, heard: map[string]bool{}}
		rules := presence.DefaultConfig()
		rules.Buckets, rules.Events = true, true
		tr.cluster = newCluster(t, 2, false, faults{
			rules: &rules,
			edge:  func(e link.Edge) link.Edge { return toEdge{e, tr} },
			core:  func(k link.Core) link.Core { return toCore{k, tr} },
		})
		t.Cleanup(tr.cluster.close)
		time.Sleep(4 * time.Second) // until all has settled
		key, err := api.ParseKey("k", true)
		if err != nil {
			t.Fatal(err)
		}
		tr.api, err = api.New(api.Config{Caller: tr.edge, Keys: []api.Key{key}, Log: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		grace := uint64(60_000)
		tr.ann, tr.bob = tr.dial(), user(&tr.world, "bob", "ann")
		tr.ann.connectAs(&wire.Connect{Token: "ann", DeviceId: "d1", Class: wire.DeviceClass_DEVICE_CLASS_WEB,
			GraceMs: &grace}) // it lasts until the next leader is asked
		dial := func(o muster.Options) *muster.Client {
			o.HTTPClient = tr.client
			c, err := muster.Dial(t.Context(), "ws://pipe", o)
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(c.Close)
			return c
		}
		tr.ours = dial(muster.Options{Token: "ann", OnSelf: func(s muster.Self) { tr.hearStruct("library.self", s) }})
		tr.bobs = dial(muster.Options{Token: "bob", Watch: []string{"ann"}})
		story(t, tr)
	})
}

// post calls the HTTP API.
func (tr *trip) post(path string, body any) []byte {
	tr.t.Helper()
	b, err := json.Marshal(body)
	if err != nil {
		tr.t.Fatal(err)
	}
	return tr.http(http.MethodPost, path, b)
}

func (tr *trip) http(method, path string, body []byte) []byte {
	tr.t.Helper()
	r := httptest.NewRequest(method, path, bytes.NewReader(body))
	r.Header.Set("Authorization", "Bearer k")
	r.Header.Set("Content-Type", "application/json")
	w := httptest.NewRecorder()
	tr.api.ServeHTTP(w, r)
	if w.Code != http.StatusOK {
		tr.t.Fatalf("HTTP refuses %s: %s", body, w.Body)
	}
	return w.Body.Bytes()
}

// set sets a status or claim of ann.
func (tr *trip) set(way, name string, doc map[string]any) {
	tr.t.Helper()
	tr.said = doc
	var err error
	switch {
	case way == "HTTP":
		tr.post("/v1/users/ann/"+map[string]string{"status": "status", "claim": "claims"}[name], doc)
	case way == "socket":
		cmd := new(wire.Command)
		b, _ := json.Marshal(map[string]any{name: doc})
		if err = wire.Decode(b, cmd); err == nil {
			tr.ann.send(cmd)
		}
	case name == "status":
		err = tr.ours.SetStatus(tr.t.Context(), ofLibrary[muster.Status](tr.t, doc))
	default:
		err = tr.ours.SetClaim(tr.t.Context(), ofLibrary[muster.Claim](tr.t, doc))
	}
	if err != nil {
		tr.t.Fatal(err)
	}
}

// forget begins the next part of the trip.
func (tr *trip) forget() {
	tr.listen()
	tr.mu.Lock()
	defer tr.mu.Unlock()
	clear(tr.heard)
}

// listen notes what clients have been told, and what they are told when they ask.
func (tr *trip) listen() {
	tr.t.Helper()
	time.Sleep(time.Second)
	for _, c := range []*client{tr.ann, tr.bob} {
		for _, r := range c.frames() {
			if r.GetError() != nil {
				tr.t.Fatalf("%s after %v", asJSON(r), tr.said)
			}
			tr.hearMessage("client", r)
		}
	}
	tr.hearStruct("library.view", tr.bobs.View().Get("ann"))
	tr.hearJSON("http", tr.post("/v1/presence", map[string]any{"users": []string{"ann"}}), nil)
}

// join is what clients are told that come now.
func (tr *trip) join() {
	tr.t.Helper()
	for _, name := range []string{"ann", "bob"} {
		c := tr.dial()
		r := c.connectAs(&wire.Connect{Token: name, DeviceId: "new", Watch: []string{"ann"}})
		tr.hearMessage("client.connect", r)
		c.raw(`{"bye":{}}`)
		c.closed()
	}
	tr.listen()
}

// arrived names each field that got lost, and between which two places on the way.
func (tr *trip) arrived(doc map[string]any, from string, way ...string) {
	tr.t.Helper()
	for name := range doc {
		last := from
		for _, at := range way {
			claim := strings.HasSuffix(at, "claim") || strings.HasSuffix(at, "claims")
			if !claim && unseen[plain(name)] != "" {
				continue
			}
			if !tr.has(at, name) {
				tr.t.Errorf("%s is lost between %s and %s", name, last, at)
				break
			}
			last = at
		}
	}
}

// ofLibrary is a document as the client library takes it.
func ofLibrary[T any](t *testing.T, doc map[string]any) (v T) {
	t.Helper()
	as := map[string]any{}
	for name, x := range doc {
		if name == "ttl_ms" {
			x = x.(int64) * int64(time.Millisecond)
		}
		as[plain(name)] = x
	}
	b, _ := json.Marshal(as)
	d := json.NewDecoder(bytes.NewReader(b))
	d.DisallowUnknownFields()
	if err := d.Decode(&v); err != nil {
		t.Fatalf("clients/go: %T: %v", v, err)
	}
	return v
}

// fieldsOf returns the names of a message's fields, except for client_id, which belongs to the request.
func fieldsOf(m proto.Message) (names []string) {
	fields := m.ProtoReflect().Descriptor().Fields()
	for i := range fields.Len() {
		if name := string(fields.Get(i).Name()); name != "client_id" {
			names = append(names, name)
		}
	}
	return names
}

// fieldsIn are the names in a struct.
func fieldsIn[T any]() (names []string) {
	for _, f := range reflect.VisibleFields(reflect.TypeFor[T]()) {
		if f.IsExported() && !f.Anonymous {
			names = append(names, f.Name)
		}
	}
	return names
}
