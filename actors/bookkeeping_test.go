package actors

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/link"
	"muster/actors/notify"
	"muster/actors/row"
	"muster/actors/shard"
	"muster/clients/wire"
)

const sayHello = `"send":{"body":"1","preview":"hello"}`

// createRoomOf creates a room with the members u0, u1 and so on, and waits until the node is quiet.
func (e *testEdge) createRoomOf(room string, size int) {
	members := make([]string, size)
	for i := range members {
		members[i] = fmt.Sprint("u", i)
	}
	create := &wire.Command_RoomCreate{RoomCreate: &wire.RoomCreate{Members: members}}
	e.replied(e.tell(room, &wire.Command{Method: create}))
	pass(10 * time.Second)
}

// readHistory sends the command history without a client ID, so that it writes nothing.
func (e *testEdge) readHistory(user, room string) uint64 {
	act := e.roomAct(user, room, &wire.Command{Method: &wire.Command_History{History: &wire.History{}}})
	act.Id, act.Session = nil, user
	e.send(&link.Up{Shard: roomShardOf(room), Body: &link.Up_Act{Act: act}})
	return act.Call
}

// storedPushes returns the recipients of the stored events of a type that are about a message, sorted.
func (d *disk) storedPushes(t *testing.T, eventType string, offset int) (users []string) {
	t.Helper()
	span := row.EventsFrom(0)
	for id := range uint32(link.Shards) {
		_ = d.Scan(id, span.From, span.To, func(_, value []byte) bool {
			e, err := row.DecodeEvent(value)
			if err != nil {
				t.Fatal(err)
			}
			if e.Type == eventType && strings.Contains(e.Json, fmt.Sprintf(`"offset":%d,`, offset)) {
				users = append(users, e.User)
			}
			return true
		})
	}
	slices.Sort(users)
	return users
}

func (d *disk) expectOnePushEach(t *testing.T, offset, recipients int) {
	t.Helper()
	users := d.storedPushes(t, wire.EventPushRequest, offset)
	if all, distinct := len(users), len(slices.Compact(users)); all != recipients || distinct != recipients {
		t.Errorf("message %d: %d pushes to %d users, want one to each of %d", offset, all, distinct, recipients)
	}
}

func (c *cluster) proposalsDuring(work func()) uint64 {
	before := c.node.stats.Proposals.Load()
	work()
	return c.node.stats.Proposals.Load() - before
}

func TestGroupedReportsSurviveAFailover(t *testing.T) {
	onDisk(t, 1, Config{Push: true}, func(c *cluster, d *disk) {
		e := c.edges[0]
		e.createRoomOf("team:a", 50)
		e.registerPhones(50)
		e.replied(e.orders("u0", "team:a", sayHello))
		for c.node.stats.Transfers.Load() == 0 || d.count(row.Transfers()) == 0 {
			pass(time.Millisecond)
		}
		if rows := d.count(row.Transfers()); rows != 1 {
			t.Errorf("the reports take %d rows", rows)
		}
		d.lose(shardOf("u1"), true) // loses what waited there
		pass(500 * time.Millisecond)
		d.lose(roomShardOf("team:a"), true) // sends all again
		pass(15 * time.Second)
		d.expectOnePushEach(t, 2, 49)
		if rows := d.count(row.Transfers()); rows != 0 {
			t.Errorf("%d rows of transfers are left", rows)
		}
	})
}

func TestReadsShareAProposalAndDelayNoMessage(t *testing.T) {
	onDisk(t, 1, Config{}, func(c *cluster, _ *disk) {
		e := c.edges[0]
		e.createRoomOf("team:a", 10)
		e.replied(e.orders("u0", "team:a", sayHello))
		var last uint64
		proposals := c.proposalsDuring(func() {
			for i := 1; i < 9; i++ {
				last = e.orders(fmt.Sprint("u", i), "team:a", `"read":{"offset":2}`)
				synctest.Wait()
			}
			pass(100 * time.Millisecond)
		})
		if e.replied(last); proposals != 1 {
			t.Errorf("8 reads took %d proposals, want 1", proposals)
		}
		for _, command := range []func() uint64{
			func() uint64 { return e.orders("u0", "team:a", sayHello) },
			func() uint64 { return e.readHistory("u0", "team:a") },
		} {
			head := e.replied(e.orders("u0", "team:a", sayHello)).GetSend().Offset
			read := e.orders("u9", "team:a", fmt.Sprintf(`"read":{"offset":%d}`, head))
			e.replied(command()) // no time passes
			e.replied(read)
		}
	})
}

func TestReadOfAnOlderMessageDoesNotWait(t *testing.T) {
	onDisk(t, 1, Config{}, func(c *cluster, _ *disk) {
		e := c.edges[0]
		e.createRoomOf("team:a", 3)
		e.replied(e.orders("u0", "team:a", sayHello))
		pass(2 * time.Second)
		proposals := c.proposalsDuring(func() {
			e.orders("u1", "team:a", `"read":{"offset":2}`)
			synctest.Wait()
		})
		if proposals != 1 {
			t.Errorf("%d proposals before any time has passed, want 1", proposals)
		}
	})
}

func TestReadOvertakesAHeldPush(t *testing.T) {
	onDisk(t, 1, Config{Push: true}, func(c *cluster, d *disk) {
		e := c.edges[0]
		e.createRoomOf("team:a", 3)
		e.registerPhones(3)
		e.replied(e.orders("u0", "team:a", sayHello)) // is pushed after 1.3 s, so the next push waits for 31.3 s
		pass(29 * time.Second)
		e.replied(e.orders("u0", "team:a", sayHello))
		pass(1500 * time.Millisecond) // the notifiers hold the message, and have not committed that
		e.orders("u1", "team:a", `"read":{"offset":3}`)
		pass(10 * time.Second)
		if users := d.storedPushes(t, wire.EventPushRequest, 3); !slices.Equal(users, []string{"u2"}) {
			t.Errorf("pushed to %v, want only the member who has not read the message", users)
		}
	})
}

// diskWithReserve is a disk that is full while it has a refusal, except for its reserve.
type diskWithReserve struct{ *disk }

func (d diskWithReserve) ProposeInReserve(id uint32, term, seq uint64, at int64, writes []row.Write) error {
	d.refuse(nil)
	defer d.refuse(shard.ErrNoRoom)
	return d.Propose(id, term, seq, at, writes)
}

func TestWaitingProposalDoesNotBlockARoomOnAFullDisk(t *testing.T) {
	d, cfg := diskWithReserve{&disk{}}, Config{}
	cfg.Store = d
	inBubble(t, 1, cfg, func(c *cluster) {
		d.node = c.node
		d.openAll()
		synctest.Wait()
		e := c.edges[0]
		e.createRoomOf("team:a", 2)
		e.replied(e.orders("u0", "team:a", sayHello))
		read := e.orders("u1", "team:a", `"read":{"offset":2}`)
		synctest.Wait()
		d.refuse(shard.ErrNoRoom)
		if code := e.code(e.orders("u0", "team:a", sayHello)); code != link.Code_UNAVAILABLE {
			t.Errorf("a message on a full disk: %v", code)
		}
		e.replied(read)
		if page := e.replied(e.readHistory("u1", "team:a")).GetHistory(); page.To != 2 {
			t.Errorf("the log ends at %d, want 2", page.To)
		}
		d.refuse(nil)
	})
}

func TestRecordsOfFewTransfersAreDeletedTogether(t *testing.T) {
	onDisk(t, 1, Config{Push: true, PushWithoutToken: true}, func(c *cluster, d *disk) {
		e := c.edges[0]
		e.createRoomOf("team:a", 2)
		for range 5 {
			e.replied(e.orders("u0", "team:a", sayHello))
			pass(time.Minute)
		}
		if floors := d.count(row.Floors()); floors != 0 {
			t.Errorf("%d floors were stored for a few transfers", floors)
		}
		pass(10 * time.Minute)
		if rows := d.count(row.AllTaken()); rows > 2 {
			t.Errorf("%d records are left, want at most the last one for each member", rows)
		}
	})
}

func TestPushServicesShareAReadOfNewEvents(t *testing.T) {
	onDisk(t, 1, Config{Push: true}, func(c *cluster, _ *disk) {
		e := c.edges[0]
		e.createRoomOf("team:a", 2)
		e.registerPhones(2)
		read := func(service string, want int) []*link.Event {
			t.Helper()
			events, _, err := c.node.PushEvents(service).ReadEvents(shardOf("u1"), 0, 100)
			if err != nil || len(events) != want {
				t.Fatalf("%s reads %v, %v; want %d events", service, events, err, want)
			}
			return events
		}
		read("apns", 0)
		e.replied(e.orders("u0", "team:a", sayHello))
		pass(2 * time.Second)
		if read("apns", 1)[0] != read("fcm", 1)[0] {
			t.Error("each service has read the event from the store")
		}
	})
}

func TestTypingSkipsAnEdgeNodeThatHasOnlyTheTypist(t *testing.T) {
	inBubble(t, 2, Config{}, func(c *cluster) {
		own := c.edges[0]
		other := c.edges[1]
		typeInRoom := func() {
			pass(5 * time.Second)
			typing := &link.Typing{App: app, User: "ann", Conn: 1, Room: "desk"}
			own.send(&link.Up{Shard: roomShardOf("desk"), Body: &link.Up_Typing{Typing: typing}})
			synctest.Wait()
		}
		heard := func(e *testEdge) bool {
			e.mu.Lock()
			defer e.mu.Unlock()
			return slices.Contains(e.told, "typing ann→desk")
		}
		own.enter("ann", "desk", 1)
		other.enter("bob", "desk", 2)
		typeInRoom()
		if heard(own) || !heard(other) {
			t.Errorf("Ann's node is told: %t; Bob's node is told: %t", heard(own), heard(other))
		}
		own.enter("cid", "desk", 3)
		typeInRoom()
		if !heard(own) {
			t.Error("Cid is not told, although he is in the room")
		}
	})
}

func TestNextLeaderRecognizesAnAppliedTransfer(t *testing.T) {
	onDisk(t, 1, Config{Push: true}, func(c *cluster, d *disk) {
		body, err := proto.Marshal(&notify.Message{What: &notify.Message_Outbox{Outbox: true}})
		if err != nil {
			t.Fatal(err)
		}
		deliver := func() {
			transfer := &link.Transfer{
				Generation: 1, Seq: 7, App: app, User: "ann", Kind: notify.NotifierKind,
				What: &link.Transfer_ActorMessage{ActorMessage: body},
			}
			c.node.Routed(&link.Up{Shard: shardOf("ann"), Body: &link.Up_Transfer{Transfer: transfer}})
			pass(time.Second)
		}
		for _, want := range []uint64{1, 0} {
			pass(10 * time.Second)
			if proposals := c.proposalsDuring(deliver); proposals != want {
				t.Errorf("the transfer took %d proposals, want %d", proposals, want)
			}
			d.lose(shardOf("ann"), true)
		}
	})
}
