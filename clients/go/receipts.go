package muster

import (
	"context"
	"time"

	"muster/clients/wire"
)

// Ticks holds the offsets up to which all other members who share receipts have received and read a room. They only
// increase.
type Ticks struct{ Delivered, Read uint64 }

func (t Ticks) merge(m *wire.Ticks) Ticks {
	return Ticks{max(t.Delivered, m.GetDelivered()), max(t.Read, m.GetRead())}
}

// Receipts lists the members who have received a message but not read it, and those who have read it.
func (c *Client) Receipts(ctx context.Context, room string, offset uint64) (delivered, read []string, err error) {
	cmd := &wire.Command{Method: &wire.Command_Receipts{Receipts: &wire.Receipts{Room: room, Offset: offset}}}
	reply, err := c.Commands().sendIdempotent(ctx, cmd)
	return reply.GetReceipts().GetDelivered(), reply.GetReceipts().GetRead(), err
}

// markDelivered records that this device has received a room's entries up to offset. Acks are sent at most once a
// second. l.mu is held.
func (l *ConversationList) markDelivered(r *listRow, offset uint64) {
	if !r.receipts {
		return
	}
	l.unacked[r.Room] = max(offset, l.unacked[r.Room])
	if l.acking {
		return
	}
	l.acking = true
	go func() {
		for l.sendAcks() {
			select {
			case <-time.After(time.Second):
			case <-l.c.closed:
				return
			}
		}
	}()
}

// sendAcks sends the pending acks, and returns false if there were none. It blocks until the server replies or the
// client stops.
func (l *ConversationList) sendAcks() bool {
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
		_, _ = l.c.Commands().sendIdempotent(l.c.ctx, &wire.Command{Method: &wire.Command_Ack{Ack: m}})
	}
	return len(m.Rooms) > 0
}
