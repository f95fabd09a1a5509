//go:build history

package history

import (
	"context"
	"fmt"
	"hash/crc32"
	"maps"
	"net/http"
	"sync"
	"sync/atomic"

	"github.com/google/uuid"
	"golang.org/x/sync/errgroup"
)

// maxWrongRooms ends a comparison early, because each room that cannot be read takes minutes of retries.
const maxWrongRooms = 20

// ledger records the messages that the cluster has acknowledged.
type ledger struct {
	mu    sync.Mutex
	rooms map[string]map[uint64]uint32 // room → offset → checksum of the text
}

func roomName(i int) string { return fmt.Sprint("history:", i) }

func checksum(text string) uint32 { return crc32.ChecksumIEEE([]byte(text)) }

// newLedger returns a ledger of empty rooms.
func newLedger(rooms int) *ledger {
	l := &ledger{rooms: map[string]map[uint64]uint32{}}
	for i := range rooms {
		l.rooms[roomName(i)] = map[uint64]uint32{}
	}
	return l
}

// send sends a new message to a room and records it.
func (l *ledger) send(ctx context.Context, c *client, room string) error {
	text := newText()
	body := `{"client_id":"` + uuid.Must(uuid.NewV7()).String() + `","body":{"text":"` + text + `"}}`
	var ack struct{ Offset uint64 }
	if err := c.call(ctx, http.MethodPost, "/v1/rooms/"+room+"/messages?user=ann", body, &ack); err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if _, taken := l.rooms[room][ack.Offset]; taken {
		return fmt.Errorf("%s: two messages were acknowledged with offset %d", room, ack.Offset)
	}
	l.rooms[room][ack.Offset] = checksum(text)
	return nil
}

// The methods below must not run concurrently with send.

func (l *ledger) clone() *ledger {
	copied := &ledger{rooms: map[string]map[uint64]uint32{}}
	for room, messages := range l.rooms {
		copied.rooms[room] = maps.Clone(messages)
	}
	return copied
}

// textBytes returns the size of all recorded texts.
func (l *ledger) textBytes() (n int64) {
	for _, messages := range l.rooms {
		n += int64(len(messages)) * messageBytes
	}
	return n
}

// compare reads the history of every room and returns an error unless it has exactly the recorded messages.
func (l *ledger) compare(ctx context.Context, c *client) error {
	var group errgroup.Group
	group.SetLimit(readers)
	var wrong atomic.Int64
	for room, want := range l.rooms {
		group.Go(func() error {
			if wrong.Load() >= maxWrongRooms {
				return nil
			}
			err := compareRoom(ctx, c, room, want)
			if err != nil {
				wrong.Add(1)
			}
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return fmt.Errorf("at least %d rooms are wrong, such as %w", wrong.Load(), err)
	}
	return nil
}

func compareRoom(ctx context.Context, c *client, room string, want map[uint64]uint32) error {
	missing := maps.Clone(want)
	for after := uint64(1); ; { // the first entry records the room's creation
		var page struct {
			To, Head uint64
			Messages []struct {
				Offset uint64
				Body   struct{ Text string }
			}
		}
		path := fmt.Sprintf("/v1/rooms/%s/messages?limit=100&after=%d", room, after)
		if err := c.call(ctx, http.MethodGet, path, "", &page); err != nil {
			return err
		}
		for _, m := range page.Messages {
			if sum, ok := missing[m.Offset]; !ok || sum != checksum(m.Body.Text) {
				return fmt.Errorf("%s: the message at offset %d is not one that was acknowledged", room, m.Offset)
			}
			delete(missing, m.Offset)
		}
		if page.To >= page.Head || page.To <= after {
			break
		}
		after = page.To
	}
	if len(missing) > 0 {
		return fmt.Errorf("%s: %d of %d acknowledged messages are missing", room, len(missing), len(want))
	}
	return nil
}
