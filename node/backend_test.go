package node_test

import (
	"context"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/http"
	"net/http/httptest"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	muster "muster/clients/go"
	"muster/clients/go/backend"
	"muster/edge/auth"
	"muster/node"
)

const tokenSecret = "a-secret-that-signs-the-tokens-of-users"

func apiURLs(nodes ...*node.Node) (urls []string) {
	for _, n := range nodes {
		urls = append(urls, fmt.Sprint("http://", n.APIAddr()))
	}
	return urls
}

// backendCluster posts the events of teams to a webhook.
func backendCluster(t *testing.T, webhook string) node.Cluster {
	nodes := must(node.StartCluster(t.Context(), 3, node.Config{
		APIKey: []string{backendKey}, JWTKey: tokenSecret, RoomEvents: []string{"team"},
		Webhook: webhook, WebhookSecret: []string{hookSecret},
	}))
	t.Cleanup(nodes.Stop)
	return nodes
}

type roundTrip func(*http.Request) (*http.Response, error)

func (f roundTrip) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// collect is what name says of each item; without those of which it says nothing.
func collect[T any](items iter.Seq2[T, error], name func(T) string) string {
	var names []string
	for item, err := range items {
		names = append(names, name(must(item, err)))
	}
	return strings.Join(strings.Fields(strings.Join(names, " ")), " ")
}

// The node that a backend speaks to dies when it has stored a message and not said so. Each message is there once, and
// is handled once by a receiver that fails at first and whose answers get lost.
//
//muster:race release runs a whole cluster in one process
func TestBackendOverAFailover(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
	defer cancel()
	hook := listenToTeams(t)
	nodes := backendCluster(t, hook.url)
	lost := false
	client := must(backend.New(backend.Options{
		URLs: apiURLs(nodes...), Key: backendKey, Timeout: 2 * time.Minute,
		HTTP: &http.Client{Transport: roundTrip(func(r *http.Request) (*http.Response, error) {
			r.Close = true
			resp, err := http.DefaultTransport.RoundTrip(r)
			if err == nil && resp.StatusCode == 200 && strings.HasSuffix(r.URL.Path, "team:1/messages") && !lost {
				lost = true
				nodes[0].Kill()
				return nil, errors.Join(io.ErrUnexpectedEOF, resp.Body.Close())
			}
			return resp, err
		})},
	}))
	must(client.Cluster(ctx, backend.ClusterRequest{Counters: true}))
	must(client.Replicas(ctx, backend.ReplicasRequest{}))
	users, rooms := []string{"ann", "auth0|b/b", "cat"}, []string{"team:0", "team:1", "team:2", "team:3"}
	for _, room := range rooms {
		must(client.CreateRoom(ctx, backend.CreateRoomRequest{Room: room, Members: users}))
	}
	for _, room := range rooms {
		for i, user := range users {
			must(client.As(user).Send(ctx, room, backend.SendRequest{Body: i}))
		}
	}
	body := func(m backend.RoomMessage) string { return string(m.Body) }
	for _, room := range rooms {
		forth := collect(client.AllHistory(ctx, room, backend.HistoryRequest{Limit: 2, Oldest: true}), body)
		back := collect(client.AllHistory(ctx, room, backend.HistoryRequest{Limit: 2}), body)
		if forth != "0 1 2" || back != "2 1 0" {
			t.Errorf("%s has %s, and backward %s", room, forth, back)
		}
		await(ctx, t, func() string { return differing(hook.of(room), "012") })
	}
	followed := 0
	for page, err := range client.Follow(ctx, backend.EventsRequest{Types: []string{"room.message"}, Limit: 5}) {
		if followed += len(must(page, err).Events); followed >= 12 {
			break
		}
	}
	for _, r := range must(client.Publish(ctx, backend.PublishRequest{Users: users, Body: "hi"})).Results {
		if r.Error != nil || r.Offset != 1 {
			t.Errorf("published: %+v", r)
		}
	}
	backendLists(ctx, t, client, nodes[1], users)
	backendLobbies(ctx, t, client)
}

func differing(got, want string) string {
	if got == want {
		return ""
	}
	return fmt.Sprintf("%q instead of %q", got, want)
}

// teams is what a webhook has made of the messages of each room.
type teams struct {
	url  string
	mu   sync.Mutex
	said map[string]string
}

func (h *teams) of(room string) string {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.said[room]
}

func listenToTeams(t *testing.T) *teams {
	h := &teams{said: map[string]string{}}
	var failed, answered sync.Map
	events := must(backend.NewWebhook(hookSecret)).Events(func(_ context.Context, e backend.WebhookEvent) error {
		var m backend.RoomMessage
		if e.Type != "room.message" || json.Unmarshal(e.Data, &m) != nil {
			return nil
		}
		if _, before := failed.LoadOrStore(m.Room, true); !before {
			return errors.New("the first try fails")
		}
		h.mu.Lock()
		defer h.mu.Unlock()
		h.said[m.Room] += string(m.Body)
		return nil
	})
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		answer, before := httptest.NewRecorder(), true
		if events.ServeHTTP(answer, r); answer.Code == 200 && h.of("team:0") != "" {
			_, before = answered.LoadOrStore(h.of("team:0"), true)
		}
		if !before { // it was handled, and comes again
			answer.Code = 500
		}
		w.WriteHeader(answer.Code)
	}))
	t.Cleanup(srv.Close)
	h.url = srv.URL
	return h
}

func backendLists(ctx context.Context, t *testing.T, client *backend.Client, n *node.Node, users []string) {
	signer := must(backend.NewSigner(tokenSecret))
	for _, user := range users {
		var c *muster.Client
		await(ctx, t, func() string {
			var err error
			c, err = muster.Dial(ctx, n.URL(), muster.Options{Token: must(signer.Sign(user, backend.Claims{}))})
			return differing(fmt.Sprint(err), "<nil>")
		})
		t.Cleanup(c.Close)
		enter(t, c, muster.RoomOptions{Room: "team:0"})
		await(ctx, t, func() string {
			set := must(client.SetContacts(ctx, "zoe", backend.SetContactsRequest{
				Contacts: []backend.Subscription{{User: user, Subscription: "both"}},
			}))
			return differing(fmt.Sprint(set.Results[0].Error), "<nil>")
		})
	}
	everybody := strings.Join(users, " ")
	await(ctx, t, func() string {
		rooms := strings.Fields(collect(client.AllConversations(ctx, users[1], backend.ConversationsRequest{Limit: 1}),
			func(c backend.Conversation) string { return c.Room }))
		slices.Sort(rooms)
		return differing(strings.Join(rooms, " "), "team:0 team:1 team:2 team:3") +
			differing(collect(client.AllOnline(ctx, backend.OnlineRequest{Limit: 2}),
				func(p backend.Presence) string { return p.User }), everybody) +
			differing(collect(client.AllOccupants(ctx, "team:0", backend.OccupantsRequest{Limit: 2}),
				func(o backend.Occupant) string { return o.User }), everybody) +
			differing(collect(client.AllMembers(ctx, "team:0", backend.MembersRequest{Limit: 2}),
				func(m backend.RoomMember) string { return m.User }), everybody) +
			differing(collect(client.AllContacts(ctx, "zoe", backend.ContactsRequest{Limit: 2}),
				func(c backend.ContactRow) string { return c.User }), everybody)
	})
	must(0, client.SetStatus(ctx, users[1], backend.SetStatusRequest{State: "dnd"}))
	await(ctx, t, func() string {
		u := must(client.User(ctx, users[1], backend.UserRequest{}))
		return differing(fmt.Sprint(u.State, len(u.Sessions)), "dnd1")
	})
}

func backendLobbies(ctx context.Context, t *testing.T, client *backend.Client) {
	for _, room := range []string{"game:1", "game:2"} {
		must(client.CreateRoom(ctx, backend.CreateRoomRequest{Room: room, Settings: &backend.RoomSettings{
			Lobby: &backend.LobbySettings{Capacity: new(int64(1)), Listed: new(true)},
		}}))
	}
	await(ctx, t, func() string {
		rooms := strings.Fields(collect(client.AllLobbies(ctx, backend.ListLobbiesRequest{Kind: "game", Limit: 1}),
			func(l backend.ListedLobby) string { return l.Room }))
		slices.Sort(rooms)
		return differing(strings.Join(rooms, " "), "game:1 game:2")
	})
	must(client.As("ann").JoinRoom(ctx, "game:1", backend.JoinRoomRequest{}))
	if _, err := client.As("cat").JoinRoom(ctx, "game:1", backend.JoinRoomRequest{}); !errors.Is(err, backend.ErrFull) {
		t.Errorf("a second in a lobby for one: %v", err)
	}
}

// signingKeys are a private key of each kind, and the setting jwt-key with the public ones.
func signingKeys() (private []string, public string) {
	_, ed, _ := ed25519.GenerateKey(rand.Reader)
	r, ec := must(rsa.GenerateKey(rand.Reader, 2048)), must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
	for _, pair := range [][2]any{{ed, ed.Public()}, {r, r.Public()}, {ec, ec.Public()}} {
		secret, known := must(x509.MarshalPKCS8PrivateKey(pair[0])), must(x509.MarshalPKIXPublicKey(pair[1]))
		private = append(private, string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: secret})))
		public += string(pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: known}))
	}
	return private, public
}

// Each claim means to the server what it says, with each kind of key.
func TestBackendTokens(t *testing.T) {
	t.Parallel()
	private, public := signingKeys()
	verifier := must(auth.New(t.Context(), auth.Config{
		Keys: must(auth.ParseKeys(public)), Issuer: "shop", Audience: "chat", UserClaim: "uid",
	}))
	want := auth.Claims{
		User: "ann", UserClaim: "uid", App: "a", Device: "d", ID: "j", Issuer: "shop", Audience: []string{"chat"},
		Caps: []string{}, Info: []byte("0"), Watch: []string{"bob"}, Rooms: []string{"r"}, Only: []string{"help:*"},
		Guest: time.Hour, Attributes: []byte(`{"rating":7}`),
	}
	for _, key := range private {
		signer := must(backend.NewSigner(key))
		signer.Issuer, signer.Audience, signer.UserClaim = "shop", "chat", "uid"
		got := must(verifier.Verify(t.Context(), must(signer.Sign("ann", backend.Claims{
			TTL: 10 * time.Minute, ID: "j", App: "a", Device: "d", Caps: []string{}, Info: 0, Watch: want.Watch,
			Rooms: want.Rooms, Only: want.Only, Guest: time.Hour, Attributes: map[string]any{"rating": 7},
		}))))
		if want.Issued, want.Expires = got.Issued, got.Issued.Add(10*time.Minute); !reflect.DeepEqual(got, want) {
			t.Errorf("%+v", got)
		}
	}
	for _, key := range []string{public, " "} {
		if _, err := backend.NewSigner(key); err == nil {
			t.Errorf("%q signs", key)
		}
	}
}
