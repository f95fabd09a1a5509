package muster

import (
	"context"
	"time"

	"muster/clients/wire"
)

// Ticks holds the offsets up to which all other members who share receipts have received and read a room. They only
// increase.
type Ticks struct{ Delivered, Read uint64 }

func (t Ticks) risen(m *wire.Ticks) Ticks {
	return Ticks{max(t.Delivered, m.GetDelivered()), max(t.Read, m.GetRead())}
}

// Receipts lists the members who have received a message but not read it, and those who have read it.
func (c *Client) Receipts(ctx context.Context, room string, offset uint64) (delivered, read []string, err error) {
	cmd := &wire.Command{Method: &wire.Command_Receipts{Receipts: &wire.Receipts{Room: room, Offset: offset}}}
	reply, err := c.Commands().sendIdempotent(ctx, cmd)
	return reply.GetReceipts().GetDelivered(), reply.GetReceipts().GetRead(), err
}

// got notes that this device has a room up to an offset, and says so at most once a second. l.mu is held.
func (l *ConversationList) got(r *listed, offset uint64) {
	if !r.receipts {
		return
	}
	l.unacked[r.Room] = max(offset, l.unacked[r.Room])
	if l.acking {
		return
	}
	l.acking = true
	go func() {
		for l.ack() {
			select {
			case <-time.After(time.Second):
			case <-l.c.closed:
				return
			}
		}
	}()
}

// ack says what is owed; false: nothing is. It ends with the client.
func (l *ConversationList) ack() bool {
	l.mu.Lock()
	m := &wire.Ack{}
	for room, offset := range l.unacked {
		if len(m.Rooms) < wire.MaxRooms {
			m.Rooms = append(m.Rooms, &wire.RoomAck{Room: room, Offset: offset})
			delete(l.unacked, room)
		}
	}
	l.acking = len(m.Rooms) > 0
	l.mu.Unlock()
	if len(m.Rooms) > 0 {
		_, _ = l.c.Commands().sendIdempotent(context.Background(), &wire.Command{Method: &wire.Command_Ack{Ack: m}})
	}
	return len(m.Rooms) > 0
}
