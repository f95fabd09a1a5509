package edge_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge"
)

// follower is a client that knows whom it sees from what it is told alone.
type follower struct {
	*client
	users map[string]wire.State
}

func follows(w *world, device string, con *wire.Connect) *follower {
	w.t.Helper()
	f := &follower{w.dial(), map[string]wire.State{}}
	con.Token, con.DeviceId = "ann", device
	f.take(f.connectAs(con).Presences)
	return f
}

func (f *follower) take(list []*wire.Presence) {
	for _, p := range list {
		if f.users[p.User] = p.State; p.State == wire.State_STATE_UNKNOWN {
			delete(f.users, p.User)
		}
	}
}

// sees lists everybody whom the client has.
func (f *follower) sees() string {
	time.Sleep(2 * time.Second)
	synctest.Wait()
	for len(f.in) > 0 {
		r := <-f.in
		f.take(r.GetPush().GetPresence())
		f.take(r.GetWatch().GetPresences())
	}
	var list []string
	for _, user := range slices.Sorted(maps.Keys(f.users)) {
		list = append(list, user+":"+f.users[user].Name())
	}
	return strings.Join(list, " ")
}

// befriend lets ann see others, or no longer.
func befriend(w *world, to bool, others ...string) {
	w.t.Helper()
	in := &link.Import{}
	for _, other := range others {
		in.Rows = append(in.Rows, &link.ContactRow{User: other, To: to})
	}
	if d, err := w.edge.Call(w.t.Context(), &link.Up{Shard: shardOf("ann"), Body: &link.Up_Act{Act: &link.Act{
		App: app, User: "ann", What: &link.Act_Import{Import: in},
	}}}); err != nil || d.GetResult().GetCode() != link.Code_OK {
		w.t.Fatal(d, err)
	}
}

// A session that follows its user's contacts sees whoever is one, whatever happens to them, to it and to the cluster.
func TestFollowContacts(t *testing.T) {
	for _, hubs := range []int{1, 4} {
		t.Run(fmt.Sprint(hubs), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := bubble(t, func(c *edge.Config) { c.Hubs = hubs })
				expect := func(what string, f *follower, want string) {
					t.Helper()
					if got := f.sees(); got != want {
						t.Errorf("%s: sees %s; want %s", what, got, want)
					}
				}
				for _, other := range []string{"bob", "dan", "eve"} {
					user(w, other)
				}
				befriend(w, true, "bob", "carl")
				phone := follows(w, "phone", &wire.Connect{Contacts: true, Watch: []string{"bob", "dan"}})
				desk := follows(w, "desk", &wire.Connect{Contacts: true})
				other := follows(w, "tv", &wire.Connect{Watch: []string{"dan"}})
				expect("connect", phone, "bob:online carl:offline dan:online")
				expect("connect", desk, "bob:online carl:offline")

				befriend(w, true, "eve")
				expect("a new contact", phone, "bob:online carl:offline dan:online eve:online")
				expect("a new contact", desk, "bob:online carl:offline eve:online")
				befriend(w, false, "bob", "eve")
				expect("two are none any more, one is watched by name", phone, "bob:online carl:offline dan:online")
				expect("two are none any more", desk, "carl:offline")

				user(w, "carl")
				expect("a contact comes", desk, "carl:online")
				desk.raw(`{"block":{"add":["carl"]}}`)
				expect("blocked", desk, "")
				expect("blocked on another device", phone, "bob:online dan:online")
				desk.raw(`{"block":{"remove":["carl"]}}`)
				expect("unblocked", desk, "carl:online")

				w.rows.Open(w.node, uint64(time.Now().Unix())+1)
				expect("another leader", desk, "carl:online")
				befriend(w, true, "eve")
				expect("a new contact after it", desk, "carl:online eve:online")
				phone.raw(`{"id":90,"watch":{"add":["carl"],"replace":true}}`)
				// a client knows whom it does not want any more
				phone.users = map[string]wire.State{"eve": wire.State_STATE_ONLINE}
				expect("another list", phone, "carl:online eve:online")
				phone.raw(`{"id":91,"watch":{"contacts":false}}`)
				expect("no longer", phone, "carl:online")
				phone.raw(`{"id":92,"watch":{"contacts":true}}`)
				expect("again", phone, "carl:online eve:online")
				befriend(w, false, "carl", "eve")
				expect("none left, one is watched by name", phone, "carl:online")
				expect("a device that did not ask", other, "dan:online")
			})
		})
	}
}
