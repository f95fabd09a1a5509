package node_test

import (
	"bytes"
	"flag"
	"fmt"
	"testing"
	"time"

	"muster/node"
)

var pusherMembers = flag.Int("members", 450, "of the presence channel in TestPusherPresenceOfMany")

// Pusher's own channels end at 100 members, and Muster's other rooms at 200.
//
//muster:race release handles large amounts of data
func TestPusherPresenceOfMany(t *testing.T) {
	t.Parallel()
	members := *pusherMembers
	cfg := pusherConfig()
	cfg.Ping = 4 * time.Minute // a socket that is not read answers none
	nodes := must(node.StartCluster(t.Context(), 3, cfg))
	defer nodes.Stop()
	at := func(i int) pusherApp { return pusherApp{t, nodes[i%len(nodes)], cfg.PusherKey, cfg.PusherSecret} }
	var sockets []*pusherSocket
	for i := range members {
		sockets = append(sockets, at(i).connect())
	}
	for i, s := range sockets {
		s.subscribe("presence-a", fmt.Sprintf(`{"user_id":%d,"user_info":{"name":"User %[1]d"}}`, i))
	}
	for _, s := range sockets { // one at a time: thousands of readers would keep the nodes from their processors
		s.counts(members)
	}
	all := fmt.Sprintf(`{"occupied":true,"user_count":%d}`, members)
	for i := range nodes {
		at(i).until("/channels/presence-a", "info=user_count", all)
	}
}

// counts reads until the list and the members added since are so many.
func (s *pusherSocket) counts(want int) {
	for n := 0; n < want; {
		_, line, err := s.ws.Read(s.ctx)
		_, list, listed := bytes.Cut(line, []byte(`{\"count\":`))
		switch {
		case listed && n == 0:
			fmt.Sscanf(string(list[:10]), "%d", &n)
		case n > 0 && bytes.Contains(line, []byte("member_added")):
			n++
		default:
			s.t.Fatalf("after %d members: %.200s (%v)", n, line, err)
		}
	}
}

// A member need not have signed in, and may be in its grace.
func TestPusherMembersAreErased(t *testing.T) {
	t.Parallel()
	cfg := pusherConfig()
	cfg.APIKey = []string{backendKey}
	cfg.Data, cfg.GraceGone, cfg.GraceSilence = t.TempDir(), 2*time.Minute, 2*time.Minute
	a := startPusher(t, cfg)
	bob, live, lost := a.connect(), a.connect(), a.connect()
	for channel, ann := range map[string]*pusherSocket{"presence-a": live, "presence-b": lost} {
		bob.join(channel, `{"user_id":"bob"}`)
		ann.join(channel, `{"user_id":"ann"}`)
		bob.next("pusher_internal:member_added")
	}
	lost.ws.CloseNow()

	untilAnswered(patient(t), t, a.node, "DELETE", "/v1/users/ann", "^{}$")
	live.closes(4009)
	for range 2 {
		if who := bob.next("pusher_internal:member_removed"); who != `{"user_id":"ann"}` {
			t.Errorf("removed: %s", who)
		}
	}
	a.node.Stop()
	a = startPusher(t, cfg) // which presumes the members that have rows
	for _, channel := range []string{"presence-a", "presence-b"} {
		a.until("/channels/"+channel+"/users", "", `{"users":[{"id":"bob"}]}`)
	}
}
