package muster

import (
	"context"
	"encoding/json"
	"iter"
	"slices"
	"sync"
	"time"

	"muster/clients/wire"
)

// RoomMessage is an entry of the log of a room that lasts: something that was said, or what has happened to the
// members.
type RoomMessage struct {
	Room string
	// Position is its place in the log. Offsets have no gaps, but for what is older than the room keeps. The epoch
	// changes only if the servers have lost a part of the log: then what was read at this offset, or behind it, in an
	// earlier epoch is void.
	Position
	From    string // "": the application
	At      time.Time
	ID      string          // of the Draft
	Body    json.RawMessage // as it is now; nil: Deleted, Members or Edits says what has happened
	ReplyTo uint64          // the offset of the message that this one answers
	// Mentions are members whom it is for above all; "room" stands for all.
	Mentions []string
	Preview  string    // what lists show of it
	Edited   time.Time // when it was edited or deleted last
	Deleted  bool
	// Edits says that this is no message: the one at that offset was edited or deleted. Body and Deleted are what it
	// has now.
	Edits uint64
	// Members is what somebody is to the room from then on: member, moderator, owner or, with "", nothing any more.
	Members map[string]string
	Asks    bool // no message: From asks to join
	Changed bool // no message: settings or document have changed; see Client.GetRoom

	Replies   int // see Client.Thread
	Reactions []Reaction
	Reacted   map[uint64][]Reaction // no message: those at these offsets have these reactions now
	Text      string                // what has grown so far; the entry with Edits that ends it has all
	Open      bool                  // it still grows

	entry *wire.RoomMessage
}

func roomMessage(m *wire.RoomMessage, epoch string) RoomMessage {
	out := RoomMessage{
		Room: m.Room, Position: Position{epoch, m.Offset}, From: m.From, At: instant(m.At), ID: m.ClientId,
		ReplyTo:  m.ReplyTo,
		Mentions: m.Mentions, Preview: m.Preview, Edited: instant(m.EditedAt), Deleted: m.Deleted, Edits: m.Edits,
		Asks: m.Asks, Changed: m.RoomChange != nil,
		Replies: int(m.Replies), Reactions: reactions(m.Reactions), Text: m.Text, Open: m.Open, entry: m,
	}
	for _, r := range m.Reacted {
		if out.Reacted == nil {
			out.Reacted = map[uint64][]Reaction{}
		}
		out.Reacted[r.Offset] = reactions(r.Reactions)
	}
	if m.Body != "" {
		out.Body = json.RawMessage(m.Body)
	}
	for _, c := range m.Members {
		if out.Members == nil {
			out.Members = map[string]string{}
		}
		out.Members[c.User] = c.Role
	}
	return out
}

// What a room keeps of the latest messages for those who read along. Who is further behind asks the server.
const (
	tailMost  = 256
	tailBytes = 256 << 10
)

// tail has the latest messages of a room as the server pushes them, without gaps. It is not the truth, which is
// the log: whoever finds that something is missing here asks for that.
type tail struct {
	mu      sync.Mutex
	list    []*wire.RoomMessage
	bytes   int
	readers int
	epoch   string        // as heard last
	missed  uint64        // raised when there may be messages that no push tells of
	news    chan struct{} // closed when something of this has changed
}

// take adds what was pushed. It may be behind what is here, as when history was lost, and then the log has to say
// what holds.
func (t *tail) take(m *wire.RoomMessage) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.readers == 0 {
		return
	}
	if n := len(t.list); n > 0 && m.Offset != t.list[n-1].Offset+1 {
		if m.Offset <= t.list[n-1].Offset {
			t.missed++
		}
		t.list, t.bytes = nil, 0
	}
	t.list = append(t.list, m)
	t.bytes += len(m.Body)
	for len(t.list) > tailMost || t.bytes > tailBytes {
		t.bytes -= len(t.list[0].Body)
		t.list[0] = nil
		t.list = t.list[1:]
	}
	t.tell()
}

// heard takes how far the log goes. That is all the server says of it to a client that does not keep up.
func (t *tail) heard(epoch string, head uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if n := len(t.list); epoch != t.epoch || n == 0 || t.list[n-1].Offset != head {
		t.epoch = epoch
		t.missed++
		t.tell()
	}
}

// removes tells whether an entry says that a user does not belong to the room any more.
func removes(m *wire.RoomMessage, user string) bool {
	return m.Ended ||
		slices.ContainsFunc(m.Members, func(c *wire.MemberChange) bool { return c.User == user && c.Role == "" })
}

// miss has all readers ask the log.
func (t *tail) miss() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.missed++
	t.list, t.bytes = nil, 0
	t.tell()
}

// doubt drops what was pushed behind an offset, as it may be of a log that is lost.
func (t *tail) doubt(after uint64) {
	t.mu.Lock()
	some := len(t.list) > 0 && t.list[len(t.list)-1].Offset > after
	t.mu.Unlock()
	if some {
		t.miss()
	}
}

func (t *tail) tell() {
	if t.news != nil {
		close(t.news)
		t.news = nil
	}
}

func (t *tail) join(n int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.readers += n; t.readers == 0 {
		t.list, t.bytes = nil, 0
	}
}

// after is what a reader does next that has read up to offset and asked the log when missed was this: it takes the
// message that follows, or waits for news, or, if both are nil, asks the log.
func (t *tail) after(offset uint64, missed *uint64) (*wire.RoomMessage, <-chan struct{}) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if *missed != t.missed {
		*missed = t.missed
		return nil, nil
	}
	if n := len(t.list); n > 0 && t.list[n-1].Offset > offset {
		if i := offset + 1 - t.list[0].Offset; offset+1 >= t.list[0].Offset {
			return t.list[i], nil
		}
		return nil, nil
	}
	if t.news == nil {
		t.news = make(chan struct{})
	}
	return nil, t.news
}

// Messages goes over all that is said in a room that lasts, from what follows after on; the zero Position is
// before the beginning. Each message comes once and in order, across reconnects: what the connection has lost, and
// what came while the loop was busy, is read from the room's log. So a slow reader costs no memory.
//
// The loop ends with an error: that of ctx, that of the client, or the server's if this user may not read the room
// any more. Without one it ends after Leave. It waits for ever in a room entered with EnterOnly, which the server
// tells nothing.
func (r *Room) Messages(ctx context.Context, after Position) iter.Seq2[RoomMessage, error] {
	return func(yield func(RoomMessage, error) bool) {
		r.tail.join(1)
		defer r.tail.join(-1)
		for asked := ^uint64(0); !r.isLeft(); {
			m, news := r.tail.after(after.Offset, &asked)
			if m != nil {
				if after.Offset = m.Offset; !yield(roomMessage(m, after.Epoch), nil) {
					return
				}
				continue
			}
			if epoch := after.Epoch; news == nil {
				for m, err := range r.c.log(ctx, r.name, &after) {
					if r.isLeft() || !yield(m, err) || err != nil {
						return
					}
				}
				if epoch != "" && epoch != after.Epoch {
					r.tail.doubt(after.Offset)
				}
				continue
			}
			var err error
			select {
			case <-news:
				continue
			case <-ctx.Done():
				err = ctx.Err()
			case <-r.c.closed:
				err = r.c.Err()
			}
			yield(RoomMessage{}, err)
			return
		}
	}
}

// log goes over what a room's log has after a position, which moves along. It ends at the end of the log, or with an
// error.
func (c *Client) log(ctx context.Context, room string, after *Position) iter.Seq2[RoomMessage, error] {
	return func(yield func(RoomMessage, error) bool) {
		for more := true; more; {
			page, err := c.page(ctx, &wire.History{Room: room, After: &after.Offset, Limit: pageMost})
			if err != nil {
				yield(RoomMessage{}, err)
				return
			}
			if after.Epoch != "" && after.Epoch != page.Epoch && after.Offset > page.Began { // what came then is lost
				*after = Position{page.Epoch, page.Began}
				continue
			}
			after.Epoch, more = page.Epoch, page.More
			for _, m := range page.Messages {
				if after.Offset = m.Offset; !yield(roomMessage(m, after.Epoch), nil) {
					return
				}
			}
			after.Offset = max(after.Offset, page.To)
		}
	}
}

// pageMost is the largest page of a log that the server gives.
const pageMost = 100

// page reads a part of a room's log. It goes on until there is an answer.
func (c *Client) page(ctx context.Context, h *wire.History) (page *wire.HistoryReply, err error) {
	cmd := &wire.Command{Method: &wire.Command_History{History: h}}
	err = c.persist(ctx, cmd, func(r *wire.Reply) { page = r.GetHistory() })
	return page, err
}
