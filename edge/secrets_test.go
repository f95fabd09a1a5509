package edge_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"muster/actors"
	"muster/actors/presence"
	"muster/clients/wire"
	"muster/edge"
)

// A secret is something that Ann hides from Bob. Whatever she does of it, he must receive the same bytes.
type secret struct {
	name    string
	hide    string   // the command that hides it
	present bool     // one of her devices stays active and in the rooms, for all to see
	unknown bool     // in the history without secrets, she has never connected
	actions []string // commands of her other devices; $n is a random number
	probe   string   // a command of Dan, a stranger who must also receive the same bytes
}

var (
	textActions = []string{
		`"status":{"text":"t$n"}`, `"status":{"emoji":"$n","ttl_ms":10500}`,
		`"status.update":{"text":"u$n","ttl_ms":10500}`,
		`"claim":{"id":"c","text":"c$n"}`, `"claim.end":{"id":"c"}`,
	}
	activityActions = []string{`"claim":{"id":"g","activity":{"level":$n}}`, `"claim.end":{"id":"g"}`}
	deviceActions   = []string{`"bye":{}`, `"activity":{"away":true}`, `"activity":{}`}
	stateActions    = []string{
		`"status":{"state":"dnd"}`, `"status":{"state":"away"}`, `"status":{"state":"online"}`,
	}
	typingActions = []string{
		`"room.enter":{"room":"page"}`, `"typing":{"room":"page"}`, `"typing":{"user":"bob"}`,
	}
	roomActions = []string{
		`"room.enter":{"room":"page","info":$n}`, `"room.leave":{"room":"page"}`,
		`"room.enter":{"room":"empty"}`, `"room.leave":{"room":"empty"}`,
		`"room.enter":{"room":"team:a"}`, `"cast":{"room":"page","body":$n}`,
	}
	readActions = []string{
		`"read":{"room":"team:a","offset":$head}`, `"ack":{"rooms":[{"room":"team:a","offset":$head}]}`,
	}
	profileActions  = []string{`"profile.set":{"name":"Ann $n"}`, `"profile.set":{}`}
	presenceActions = slices.Concat(textActions, activityActions, deviceActions)
)

func hideFromStrangers(fields ...string) string {
	const rule = `":{"rule":"contacts"}`
	return `"audience":{"` + strings.Join(fields, rule+`,"`) + rule + `}`
}

var secrets = []secret{
	{name: "invisible", hide: `"status":{"state":"invisible"}`,
		actions: slices.Concat(presenceActions, typingActions, roomActions, readActions)},
	{name: "block", hide: `"block":{"add":["bob"]}`,
		actions: slices.Concat(presenceActions, stateActions, typingActions, roomActions, readActions)},
	{name: "state", hide: hideFromStrangers("state"), present: true,
		actions: slices.Concat(presenceActions, stateActions, typingActions)},
	{name: "status", hide: hideFromStrangers("status"), present: true, actions: textActions},
	{name: "activity", hide: hideFromStrangers("activity"), present: true, actions: activityActions},
	{name: "devices", hide: hideFromStrangers("devices"), present: true, actions: deviceActions},
	{name: "typing", hide: hideFromStrangers("typing"), present: true, actions: typingActions},
	{name: "receipts", hide: hideFromStrangers("receipts"), present: true, actions: readActions},
	{name: "profile", hide: hideFromStrangers("profile"), present: true, actions: profileActions},
	{name: "rules for others", hide: `"ping":{}`, present: true, actions: []string{
		`"block":{"add":["cat"]}`, `"block":{"remove":["cat"]}`, hideFromStrangers("add", "direct"),
		`"audience":{"grant":[{"to":"cat","fields":["devices"],"ttl_ms":10500}]}`,
	}},
	{name: "block behind the rule direct", hide: hideFromStrangers("state", "receipts", "direct"),
		actions: slices.Concat(presenceActions, []string{`"block":{"add":["dan"]}`, `"block":{"remove":["dan"]}`}),
		probe:   `"send":{"user":"ann",$id,"body":1}`},
	{name: "existence", hide: hideFromStrangers("state", "receipts", "profile"), unknown: true,
		actions: slices.Concat(presenceActions, stateActions, readActions, profileActions)},
}

// probes are all the ways in which Bob can ask about Ann.
var probes = []string{
	`"query":{"users":["ann"]}`, `"watch":{"remove":["ann"]}`, `"watch":{"add":["ann"]}`,
	`"room.window":{"room":"page"}`, `"room.window":{"room":"empty"}`, `"room.window":{"room":"team:a"}`,
	`"room.enter":{"room":"page"}`, `"room.members":{"room":"team:a"}`, `"room.get":{"room":"team:a"}`,
	`"receipts":{"room":"team:a","offset":2}`, `"conversations":{}`, `"contacts":{}`,
	`"profiles":{"users":["ann"]}`, `"room.join":{"friend":"ann"}`,
	`"room.online":{"watch":"p","room":"page","start":1}`, `"room.online":{"watch":"m","room":"team:a","members":true}`,
	`"contact":{"user":"ann","action":"subscribe"}`, `"contact":{"user":"ann","action":"unsubscribe"}`,
}

//muster:tier more
func TestSecretsChangeNoByte(t *testing.T) {
	seeds := uint64(10)
	if testing.Short() {
		seeds = 2
	}
	for _, s := range secrets {
		t.Run(s.name, func(t *testing.T) {
			without := s.observe(t, 0)
			for seed := uint64(1); seed <= seeds; seed++ {
				if diff := firstDifference(without, s.observe(t, seed)); diff != "" {
					t.Fatalf("seed %d: %s", seed, diff)
				}
			}
			if testing.Short() {
				return // the rest checks this test, and not the server
			}
			s.hide = `"audience":{"devices":{"rule":"everyone"}}`
			if s.name != "rules for others" && slices.Equal(s.observe(t, 0), s.observe(t, 1)) {
				t.Error("Bob notices nothing even without the rule, so this proves nothing")
			}
		})
	}
}

func firstDifference(a, b []string) string {
	a = append(slices.Clip(a), "nothing")
	b = append(slices.Clip(b), "nothing")
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] {
			return fmt.Sprintf("an observer received\n%s\ninstead of\n%s", b[i], a[i])
		}
	}
	return ""
}

// observe plays a history, and returns all that Bob receives. With the seed 0, Ann does nothing in secret.
func (s secret) observe(t *testing.T, seed uint64) []string {
	h := &secretHistory{secret: s, random: rand.New(rand.NewPCG(seed, 0))}
	inBubble(t, func(_ *testing.T, w *world) {
		h.start(w, seed != 0 || !s.unknown)
		for step := range 12 {
			h.actInPublic(step)
			for range 4 {
				if seed != 0 {
					h.actInSecret()
				}
				h.record(time.Second)
			}
			if s.probe != "" {
				h.stranger.send(commandOf(t, s.probe))
			}
			for _, probe := range probes {
				h.prober.send(commandOf(t, probe))
				h.record(70 * time.Millisecond)
			}
		}
	}, openToRooms)
	return h.received
}

type secretHistory struct {
	secret
	w               *world
	random          *rand.Rand
	watcher, prober *client    // Bob's devices
	stranger        *client    // Dan
	neighbor        *client    // a user of Ann's shard, whose versions could count her changes
	ann             *client    // the device that is present
	devices         [2]*client // Ann's others
	head            uint64
	epoch           string // random in each history
	received        []string
}

func (h *secretHistory) connect(user, device string, class wire.DeviceClass, watch ...string) *client {
	c := h.w.dial()
	token := user + "|caps=*,cast,profile.set"
	c.connectAs(&wire.Connect{Token: token, DeviceId: device, Class: class, Watch: watch, Conversations: true})
	return c
}

func (h *secretHistory) start(w *world, annExists bool) {
	const web = wire.DeviceClass_DEVICE_CLASS_WEB
	h.w = w
	time.Sleep(5*time.Second - time.Since(time.Now().Truncate(time.Minute)))
	neighbor := "n"
	for i := 0; shardOf(neighbor) != shardOf("ann"); i++ {
		neighbor = fmt.Sprint("n", i)
	}
	h.epoch = w.backend(`"room.create":{"room":"team:a","members":["ann","bob"]}`).GetRoomCreate().Epoch
	if annExists {
		h.ann = h.connect("ann", "main", web)
		h.ann.send(commandOf(w.t, h.hide))
	}
	time.Sleep(time.Second)
	if annExists && !h.present {
		h.ann.raw(`{"bye":{}}`)
	}
	time.Sleep(time.Second)
	h.connect("cat", "d", web, "ann")
	h.neighbor = h.connect(neighbor, "d", web)
	h.stranger = user(w, "dan")
	h.prober = h.connect("bob", "prober", web)
	h.watcher = h.connect("bob", "watcher", web, "ann", neighbor)
	h.watcher.asks(`"profiles":{"users":["ann"],"watch":true}`)
	for _, enter := range []string{`"room.enter":{"room":"page"}`, `"room.enter":{"room":"team:a"}`} {
		h.watcher.asks(enter)
		if h.present {
			h.ann.asks(enter)
		}
	}
	for i, list := range []string{`"room":"page"`, `"room":"empty"`, teamOccupants, teamMembers} {
		h.watcher.asks(fmt.Sprintf(`"room.online":{"watch":"%d",%s}`, i, list))
	}
	time.Sleep(time.Second)
	h.watcher.frames()
	h.prober.frames()
}

func (h *secretHistory) actInPublic(step int) {
	h.neighbor.asks(fmt.Sprintf(`"status":{"text":"%d"}`, step))
	h.neighbor.asks(fmt.Sprintf(`"room.enter":{"room":"page","info":%d}`, step))
	h.record(time.Second)
	id := fmt.Sprintf("%012x", time.Now().UnixMilli())
	send := `"send":{"room":"team:a","body":1,"client_id":"` + id[:8] + "-" + id[8:] + `-7000-8000-000000000000"}`
	h.head = h.w.backend("%s", send).GetSend().Offset
	h.record(time.Second)
}

func (h *secretHistory) actInSecret() {
	i := h.random.IntN(len(h.devices))
	if h.devices[i] == nil {
		h.devices[i] = h.connect("ann", fmt.Sprint(i), wire.DeviceClass(1+h.random.IntN(4)), "bob")
	}
	action := h.actions[h.random.IntN(len(h.actions))]
	values := strings.NewReplacer("$n", fmt.Sprint(h.random.IntN(100)), "$head", fmt.Sprint(h.head))
	h.devices[i].send(commandOf(h.w.t, values.Replace(action)))
	if strings.HasPrefix(action, `"bye"`) {
		h.devices[i] = nil
	}
}

// record lets virtual time pass, and notes what has arrived. It sorts that, because shards run concurrently.
func (h *secretHistory) record(d time.Duration) {
	time.Sleep(d)
	first := len(h.received)
	for _, frame := range slices.Concat(h.watcher.frames(), h.prober.frames(), h.stranger.frames()) {
		text := strings.ReplaceAll(asJSON(frame), h.epoch, "EPOCH")
		h.received = append(h.received, time.Now().Format("04:05.000 ")+text)
	}
	slices.Sort(h.received[first:])
}

// Bob looks only after Ann has stopped, because a watcher sees when she becomes away or offline.
func TestHiddenLastSeenChangesNoByte(t *testing.T) {
	for _, end := range []string{`"activity":{}`, `"bye":{}`, `"status":{"state":"invisible"}`} {
		observe := func(seed uint64) (received []string) {
			synctest.Test(t, func(t *testing.T) {
				cfg := presence.DefaultConfig()
				cfg.Buckets = true
				w := newWorldOn(t, actors.Config{Presence: &cfg}, func(c *edge.Config) {
					c.NoPoller = true
					c.IdleAfter = 10 * time.Second
				})
				later := time.Now().Truncate(time.Minute).Add(3 * time.Minute)
				ann := user(w, "ann")
				ann.asks(`"status":{"text":"hello"}`)
				time.Sleep(time.Duration(rand.New(rand.NewPCG(seed, 0)).IntN(150)) * time.Second)
				ann.asks(end)
				time.Sleep(time.Until(later))
				bob := user(w, "bob")
				for _, probe := range []string{`"query":{"users":["ann"]}`, `"watch":{"add":["ann"]}`} {
					received = append(received, asJSON(bob.asks(probe, "hello")))
				}
			})
			return received
		}
		first := observe(0)
		for seed := range uint64(3) {
			if diff := firstDifference(first, observe(seed+1)); diff != "" {
				t.Errorf("after %s: %s", end, diff)
			}
		}
	}
}
