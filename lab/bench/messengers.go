//go:build linux

package bench

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"math/rand/v2"
	"strconv"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// firstMessageID is the command ID of message 0. Lower IDs belong to the commands that set up a session.
const firstMessageID = 10

// messengers are clients in persistent rooms who send without waiting for replies. A message completes in the journal
// when all other members of its room have received it. Its number is both in its command ID and in its body, so every
// reply and delivery can be matched with it.
type messengers struct {
	journal
	f           *fleet
	firstUser   int
	size        int // members per room
	clients     []*messenger
	messages    []sentMessage // parallel to the journal's operations
	unanswered  int
	disconnects int
	lastLoss    error                   // the reason for the latest disconnect
	latency     *hdrhistogram.Histogram // of each delivery to another member
	window      int                     // messages in flight at full speed; 0 for the default
	resolved    func()                  // if set, called when a message has completed or failed
	retryAt     map[*member]int64       // when to repeat a rejected connect
	payload     []byte                  // reused by send
	frame       []byte
}

type messenger struct {
	*member
	room   int
	offset uint64 // of the last message received
	next   []int  // for each member of the room, the lowest number that their next message may have
}

type sentMessage struct {
	sender       int32 // an index into clients
	arrivals     int16 // at other members
	acknowledged bool
}

func newMessengers(f *fleet, firstUser, size int) *messengers {
	return &messengers{f: f, firstUser: firstUser, size: size, latency: newDelays(), retryAt: map[*member]int64{}}
}

// addClients creates rooms and connects their members until there are at least n. If watch is not nil, it returns the
// users whom the i-th client watches.
func (g *messengers) addClients(r *runner, n int, watch func(i int) []int) error {
	f, had := g.f, len(g.clients)
	var added []*member
	for i := had; i < n || i%g.size != 0; i++ {
		m, err := f.add(g.firstUser+i, "d1")
		if err != nil {
			return err
		}
		c := &messenger{member: m, room: g.firstUser + i/g.size, next: make([]int, g.size)}
		m.follows = true
		m.line = func(_ *client, text []byte) { g.handleLine(c, text) }
		m.gone = g.countDisconnect
		if f.t.peer {
			m.opened = func(*client) { m.subscribeOnPeer(c.room) }
		} else if f.t.jetStream {
			g.speakNATS(c)
		}
		if watch != nil {
			m.watch = watch(i)
		}
		g.clients, added = append(g.clients, c), append(added, m)
	}
	if !f.t.peer && !f.t.jetStream {
		err := r.newHall(f.t).each("creating rooms", len(added)/g.size, func(i int) error {
			first := g.clients[had+i*g.size]
			return f.t.makeRoom(first.room, g.size, func(j int) int { return first.user + j })
		})
		if err != nil {
			return err
		}
	}
	if len(added) == 0 {
		return nil
	}
	g.lastLoss = nil
	return f.connect(added, 128, 2*time.Minute, func(int) { g.superviseConnects() })
}

// superviseConnects repeats the connects that the server has rejected for now. It fails the fleet if a client is
// disconnected meanwhile, because connect would wait for them in vain.
func (g *messengers) superviseConnects() {
	if g.lastLoss != nil {
		g.f.fail(g.lastLoss)
	}
	for m, at := range g.retryAt {
		if at > g.f.e.now() {
			continue
		}
		delete(g.retryAt, m)
		m.leaving = false
		if err := g.f.e.dial(&m.client, g.f.t.entry(m.user)); err != nil {
			g.f.fail(err)
		}
	}
}

func (g *messengers) countDisconnect(c *client, err error) {
	if m := c.owner; m.ready {
		m.leaving = true // it is a figure of the run, not a reason to end it
		g.disconnects++
		g.lastLoss = fmt.Errorf("u%d was disconnected, close code %d: %w", m.user, c.code, cmp.Or(err, io.EOF))
	}
	gone(c, err)
}

// send sends a 100-byte message from a random client.
func (g *messengers) send(due int64) {
	sender := rand.IntN(len(g.clients))
	c, n := g.clients[sender], g.begin(due)
	g.messages = append(g.messages, sentMessage{sender: int32(sender)})
	if !c.ready {
		g.fail(n, g.f.e.now(), "disconnected")
		return
	}
	switch id, b := firstMessageID+n, g.payload[:0]; {
	case g.f.t.jetStream:
		g.payload = appendNATSMessage(b, c, n)
	case g.f.t.peer:
		b = fmt.Appendf(b, `{"id":%d,"publish":{"channel":"room:%d","data":`, id, c.room)
		g.payload = append(appendMessageBody(b, n), "}}"...)
	default:
		b = fmt.Appendf(b, `{"id":%d,"send":{"room":"bench:%d","client_id":"%s","body":`, id, c.room, clientID())
		g.payload = append(appendMessageBody(b, n), "}}"...)
	}
	g.frame = appendFrame(g.frame[:0], opText, g.payload)
	g.unanswered++
	g.f.e.send(&c.client, g.frame)
}

// appendMessageBody appends a JSON string of sendBody bytes that begins with n.
func appendMessageBody(b []byte, n int) []byte {
	end := len(b) + sendBody - 1
	b = strconv.AppendInt(append(b, '"'), int64(n), 10)
	b = append(append(b, '.'), filler...)
	return append(b[:end], '"')
}

var idPrefix = []byte(`{"id":`)

func (g *messengers) handleLine(c *messenger, text []byte) {
	switch id, isReply := bytes.CutPrefix(text, idPrefix); {
	case isReply && number(id) >= firstMessageID:
		g.handleReply(int(number(id))-firstMessageID, text)
	case bytes.HasPrefix(text, messagesPrefix):
		for {
			_, offset, more := bytes.Cut(text, offsetField)
			if !more {
				return
			}
			_, text, _ = bytes.Cut(offset, bodyField)
			g.handleDelivery(c, number(offset), int(number(text)))
		}
	case bytes.HasPrefix(text, roomPrefix):
		_, offset, _ := bytes.Cut(text, offsetField)
		_, body, _ := bytes.Cut(text, dataField)
		g.handleDelivery(c, number(offset), int(number(body)))
	case !c.ready && bytes.Contains(text, retryKey):
		g.f.cut([]*member{c.member})
		g.retryAt[c.member] = g.f.e.now() + int64(200*time.Millisecond)
	case g.f.t.peer:
		peerLine(&c.client, text)
	default:
		line(&c.client, text)
	}
}

func (g *messengers) handleReply(n int, text []byte) {
	g.unanswered--
	if !bytes.Contains(text, errorKey) {
		g.messages[n].acknowledged = true
		return
	}
	g.fail(n, g.f.e.now(), errorName(text))
	if g.resolved != nil {
		g.resolved()
	}
}

func errorName(reply []byte) string { return cmp.Or(stringField(reply, "name"), "unnamed") }

func (g *messengers) handleDelivery(c *messenger, offset uint64, n int) {
	if n >= len(g.messages) {
		g.f.fail(fmt.Errorf("u%d received message %d, which nobody sent", c.user, n))
		return
	}
	message := &g.messages[n]
	sender, next := g.clients[message.sender], &c.next[int(message.sender)%g.size]
	switch {
	case sender.room != c.room:
		g.f.fail(fmt.Errorf("u%d received message %d of another room", c.user, n))
	case c.offset != 0 && offset != c.offset+1:
		g.f.fail(fmt.Errorf("u%d received offset %d after offset %d", c.user, offset, c.offset))
	case n < *next:
		g.f.fail(fmt.Errorf("u%d received message %d of u%d after message %d", c.user, n, sender.user, *next-1))
	}
	c.offset, *next = offset, n+1
	if sender == c {
		return
	}
	now := g.f.e.now()
	_ = g.latency.RecordValue(now - g.operations[n].due)
	message.arrivals++
	if int(message.arrivals) == g.size-1 {
		g.complete(n, now)
		if g.resolved != nil {
			g.resolved()
		}
	}
}

// settled reports whether every message has been answered, and has either arrived or failed.
func (g *messengers) settled() bool { return g.open == 0 && g.unanswered == 0 }

// verify checks that every acknowledged message arrived and that no rejected one did. Other errors than BUSY and
// RATE_LIMITED leave open whether a message was stored.
func (g *messengers) verify() error {
	deaf := map[int]bool{} // rooms with a member who was disconnected
	for _, c := range g.clients {
		deaf[c.room] = deaf[c.room] || !c.ready
	}
	var missing, unwanted int
	for n, message := range g.messages {
		switch op := g.operations[n]; {
		case message.acknowledged && op.done == 0 && !deaf[g.clients[message.sender].room]:
			missing++
		case op.failed != 0 && message.arrivals > 0:
			if reason := g.reasons[op.reason]; reason == "BUSY" || reason == "RATE_LIMITED" {
				unwanted++
			}
		}
	}
	if missing+unwanted > 0 {
		return fmt.Errorf("%d acknowledged messages did not arrive, and %d rejected ones did", missing, unwanted)
	}
	return nil
}
