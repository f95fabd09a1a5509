package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"

	sdk "muster/clients/go"
	"muster/node"
	"muster/test/testkit"
)

// fleet is a cluster with the workloads and checks that the tests of this package share.
type fleet struct{ *testkit.Cluster }

func newFleet(t *testing.T, cores ...string) *fleet { return &fleet{testkit.NewCluster(t, cores...)} }

// publish stores one message for each of 100 users, which are in most shards, through a node.
func (f *fleet) publish(m *testkit.Member, what string) {
	f.T.Helper()
	var users []string
	for i := range 100 {
		users = append(users, fmt.Sprintf("%q", fmt.Sprint("u", i)))
	}
	pending := strings.Join(users, ",")
	id := uuid.Must(uuid.NewV7()).String()
	f.Eventually("publish "+what+" through "+m.Name, func() string {
		status, text := f.Call(m, node.DevSecret, "/v1/publish",
			fmt.Sprintf(`{"users":[%s],"client_id":%q,"body":%q}`, pending, id, what))
		if status != http.StatusOK {
			return fmt.Sprint(status, " ", text)
		}
		var answer struct{ Results []testkit.PublishResult }
		if err := json.Unmarshal([]byte(text), &answer); err != nil || len(answer.Results) != 100 {
			return fmt.Sprintf("%v in %.300s", err, text)
		}
		for _, r := range answer.Results {
			if r.Error != nil {
				return fmt.Sprintf("%+v", *r.Error)
			}
		}
		return ""
	})
}

// reader reads the outbox of a user through a node.
func (f *fleet) reader(m *testkit.Member, user string) (read func(want string)) {
	client, err := sdk.Dial(f.T.Context(), m.URL, sdk.Options{
		Token: testkit.Token(f.T, user), DeviceID: "reader-" + m.Name, Outbox: new(sdk.MemoryPosition), Wait: true,
	})
	if err != nil {
		f.T.Fatal(err)
	}
	f.T.Cleanup(client.Close)
	return func(want string) {
		f.T.Helper()
		ctx, cancel := context.WithTimeout(f.T.Context(), testkit.LongTimeout)
		defer cancel()
		for d := range client.Outbox().Deliveries(ctx) {
			if d.Entry == nil {
				f.T.Fatalf("%+v", d)
			}
			if string(d.Entry.Body) == fmt.Sprintf("%q", want) {
				return
			}
		}
		f.T.Fatalf("%q was not read through %s", want, m.Name)
	}
}

// acquaint has many users, whose shards are led by different nodes, ask one to become a contact.
func (f *fleet) acquaint(m *testkit.Member, user string) {
	f.T.Helper()
	const many = 24
	client := func(name string) *sdk.Client {
		c, err := sdk.Dial(f.T.Context(), m.URL, sdk.Options{Token: testkit.Token(f.T, name), Wait: true})
		if err != nil {
			f.T.Fatal(err)
		}
		return c
	}
	for i := range many {
		c := client(fmt.Sprint(user, "-", i))
		f.Eventually("a request", func() string { // again while the shard moves
			if _, err := c.Contact(f.T.Context(), user, sdk.Subscribe); err != nil {
				return err.Error()
			}
			return ""
		})
		c.Close()
	}
	asked := client(user)
	defer asked.Close()
	f.Eventually("all that was asked of "+user, func() string {
		all, err := asked.Contacts(f.T.Context())
		if n := len(all); err != nil || n != many {
			return fmt.Sprintf("%d of %d requests, %v", n, many, err)
		}
		return ""
	})
}

// crowd are users at one node and somebody at another who watches them.
type crowd struct {
	f       *fleet
	users   []string
	devices []*testkit.Device
	watcher *testkit.Device
	said    int
}

func (f *fleet) crowd(at, watched *testkit.Member, name string) *crowd {
	f.T.Helper()
	c := &crowd{f: f}
	for i := range 12 {
		c.users = append(c.users, fmt.Sprint(name, i))
	}
	for _, u := range c.users {
		c.devices = append(c.devices, testkit.Connect(f.T, at.URL, u, "d", "web"))
	}
	list, _ := json.Marshal(c.users)
	c.watcher = testkit.Connect(f.T, watched.URL, name+"-watcher", "w", "web", `"watch":`+string(list))
	c.live()
	return c
}

// live waits until the watcher sees what each user says now.
func (c *crowd) live() {
	c.f.T.Helper()
	c.said++
	text := fmt.Sprint("said ", c.said)
	for _, d := range c.devices {
		d.Command(fmt.Sprintf(`"status":{"state":"busy","text":%q}`, text))
	}
	c.watcher.AwaitWithin(testkit.LongTimeout, text, func() bool {
		saw := map[string]bool{}
		for _, v := range c.watcher.Views {
			if v.Text == text {
				saw[v.User] = true
			}
		}
		return len(saw) == len(c.users)
	})
}

// steady fails if the watcher has seen a user offline since it saw it first.
func (c *crowd) steady() {
	c.f.T.Helper()
	c.watcher.Lock()
	defer c.watcher.Unlock()
	if c.watcher.Closed != nil {
		c.f.T.Error("the watcher's socket:", c.watcher.Closed)
	}
	on := map[string]bool{}
	for _, v := range c.watcher.Views {
		if v.State == "offline" && on[v.User] {
			c.f.T.Errorf("%s was seen %s", v.User, v)
		}
		on[v.User] = on[v.User] || v.State != "offline"
	}
}

// move connects the users again elsewhere, as the server told them.
func (c *crowd) move(to *testkit.Member) {
	c.f.T.Helper()
	for i, u := range c.users {
		old := c.devices[i]
		old.AwaitWithin(testkit.LongTimeout, "word to go elsewhere", func() bool {
			return old.Closed != nil || slices.ContainsFunc(old.Frames, func(r testkit.Frame) bool {
				return r.Push != nil && (r.Push.Reconnect != nil || r.Push.Disconnect != nil)
			})
		})
		old.Drop()
		c.devices[i] = testkit.Connect(c.f.T, to.URL, u, "d", "web", fmt.Sprintf(`"session_id":%q`, old.Session))
	}
}

// storing is somebody who stores numbers for users, and users who read them.
type storing struct {
	f     *fleet
	users []string
	stop  context.CancelFunc
	wait  sync.WaitGroup
	last  int // the last number that was acknowledged for all users
	retry int

	mu   sync.Mutex
	read map[string][]string
}

// store begins to store through a node, one number after the other, each until it is acknowledged.
func (f *fleet) store(m *testkit.Member, users ...string) *storing {
	ctx, stop := context.WithCancel(f.T.Context())
	s := &storing{f: f, users: users, stop: stop, read: map[string][]string{}}
	f.T.Cleanup(func() { stop(); s.wait.Wait() })
	for _, u := range users {
		client, err := sdk.Dial(ctx, m.URL,
			sdk.Options{Token: testkit.Token(f.T, u), DeviceID: "d", Outbox: new(sdk.MemoryPosition), Wait: true})
		if err != nil {
			f.T.Fatal(err)
		}
		f.T.Cleanup(client.Close)
		s.wait.Go(func() {
			for d := range client.Outbox().Deliveries(f.T.Context()) {
				s.mu.Lock()
				switch {
				case d.Entry == nil:
					s.read[u] = append(s.read[u], fmt.Sprintf("%+v", d))
				default:
					s.read[u] = append(s.read[u], string(d.Entry.Body))
				}
				s.mu.Unlock()
			}
		})
	}
	s.wait.Go(func() {
		for tick := time.NewTicker(50 * time.Millisecond); ctx.Err() == nil; <-tick.C {
			s.number(ctx, m, s.last+1)
		}
	})
	return s
}

// number stores one number for all users, as often as it takes.
func (s *storing) number(ctx context.Context, m *testkit.Member, n int) {
	list, _ := json.Marshal(s.users)
	body := fmt.Sprintf(`{"users":%s,"client_id":%q,"body":%d}`, list, uuid.Must(uuid.NewV7()), n)
	for again := false; ctx.Err() == nil; again = true {
		if again {
			s.retry++
		}
		status, text := s.f.Call(m, node.DevSecret, "/v1/publish", body)
		var answer struct{ Results []testkit.PublishResult }
		if status != http.StatusOK || json.Unmarshal([]byte(text), &answer) != nil ||
			len(answer.Results) != len(s.users) {
			continue
		}
		stored := 0
		for _, r := range answer.Results {
			if r.Error == nil {
				stored++
			}
		}
		if stored == len(s.users) {
			s.last = n
			return
		}
	}
}

// awaitMore waits until the first user has read n more numbers. At most 20 are stored per second.
func (s *storing) awaitMore(n int) {
	s.f.T.Helper()
	count := func() int {
		s.mu.Lock()
		defer s.mu.Unlock()
		return len(s.read[s.users[0]])
	}
	want := count() + n
	s.f.Eventually("more numbers", func() string {
		if got := count(); got < want {
			return fmt.Sprintf("%d of %d are read", got, want)
		}
		return ""
	})
}

// finish ends the storing: each user has read every number that was acknowledged, once and in order.
func (s *storing) finish() {
	s.f.T.Helper()
	s.stop()
	var last string
	s.f.Eventually("what was stored is read", func() string {
		s.mu.Lock()
		defer s.mu.Unlock()
		for _, u := range s.users {
			if len(s.read[u]) < s.last {
				return fmt.Sprintf("%s has read %d of %d", u, len(s.read[u]), s.last)
			}
		}
		return ""
	})
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, u := range s.users {
		for i, n := range s.read[u] {
			if n != fmt.Sprint(i+1) {
				s.f.T.Fatalf("%s read %s as number %d, after %s", u, n, i+1, last)
			}
			last = n
		}
	}
	s.f.T.Logf("%d messages for %d users, %d attempts were repeated", s.last, len(s.users), s.retry)
	if s.last < 50 {
		s.f.T.Errorf("only %d messages were stored", s.last)
	}
}
