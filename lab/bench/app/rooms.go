package app

import (
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"

	"muster/clients/wire"
)

// The constants of clients/js/src.
const (
	receiptInterval = time.Second // between two acks, and between two reads of one room
	readerIdle      = time.Minute // without input, after which the user no longer reads the open room
	namedMembers    = 10          // in the notice of a change of members
)

// room is what a client knows about one of its rooms.
type room struct {
	id, epoch string
	partner   string // the other user of a direct room
	author    string // of the last message, when the list last had the room
	receipts  bool
	head      uint64 // the last entry received; 0 if unknown
	latest    uint64 // the last entry that is known to exist
	read      uint64
	oldest    uint64 // the first entry loaded, while the room is open; otherwise 0

	catchingUp bool
	reading    bool          // the next read must wait
	typedAt    time.Duration // 0 unless an indicator was sent for the current draft
}

func (u *User) room(id string) *room {
	if u.rooms[id] == nil {
		u.rooms[id] = &room{id: id}
	}
	return u.rooms[id]
}

func (u *User) partners() (users []string) {
	for _, r := range u.list {
		if r.partner != "" {
			users = append(users, r.partner)
		}
	}
	return users
}

func (u *User) watch(change *wire.Watch) {
	if len(change.Add)+len(change.Remove) > 0 {
		u.call(&wire.Command{Method: &wire.Command_Watch{Watch: change}},
			func(reply *wire.Reply) { u.world.Audit.checkWatch(u, change.Add, reply.GetWatch()) })
	}
}

// showProfiles requests the profiles that the kit has not displayed before.
func (u *User) showProfiles(users ...string) {
	if u.client < Kit {
		return
	}
	var unknown []string
	for _, user := range users {
		if user != "" && !u.profiles[user] {
			u.profiles[user] = true
			unknown = append(unknown, user)
		}
	}
	if len(unknown) > 0 {
		query := &wire.Profiles{Users: unknown, Watch: true}
		u.call(&wire.Command{Method: &wire.Command_Profiles{Profiles: query}}, nil)
	}
}

// showEntries requests the profiles of the users whom some entries name.
func (u *User) showEntries(entries ...*wire.RoomMessage) {
	var users []string
	for _, entry := range entries {
		users = append(users, entry.From)
		for _, member := range entry.Members[:min(len(entry.Members), namedMembers)] {
			users = append(users, member.User)
		}
	}
	u.showProfiles(users...)
}

// update applies the server's description of a conversation.
func (u *User) update(c *wire.Conversation) {
	if c.GetEpoch() == "" {
		return
	}
	r := u.room(c.Room)
	r.epoch = c.Epoch
	r.partner = c.User
	r.receipts = c.Ticks != nil
	r.read = max(r.read, c.Read)
	if r.head == 0 {
		r.head = c.Head
	}
	if c.Head > r.head {
		u.catchUp(r, c.Head)
	}
	if c.Head > c.Acked {
		u.acknowledge(r, c.Head)
	}
}

// deliver handles a new entry of a room.
func (u *User) deliver(entry *wire.RoomMessage) {
	r := u.room(entry.Room)
	if entry.Offset <= r.head {
		return
	}
	if r.head != 0 && entry.Offset > r.head+1 {
		u.catchUp(r, entry.Offset)
		return
	}
	r.head = entry.Offset
	if due := dueOf(entry.Body); due != 0 && entry.From != u.Name {
		_ = u.world.Stats.Delivery.RecordValue(int64(u.world.Now() - due))
	}
	u.markRead(r)
	u.acknowledge(r, entry.Offset)
	u.showEntries(entry)
}

// catchUp fetches the entries that the client has missed, at least up to an offset.
func (u *User) catchUp(r *room, offset uint64) {
	r.latest = max(r.latest, offset)
	if r.catchingUp || !u.online {
		return
	}
	r.catchingUp = true
	u.history(&wire.History{Room: r.id, After: new(r.head)}, func(page *wire.HistoryReply) {
		for _, entry := range page.Messages {
			u.deliver(entry)
		}
		r.catchingUp = false
		if r.head < r.latest && len(page.Messages) > 0 {
			u.catchUp(r, r.latest)
		}
	})
}

func (u *User) history(query *wire.History, then func(*wire.HistoryReply)) {
	u.call(&wire.Command{Method: &wire.Command_History{History: query}}, func(reply *wire.Reply) {
		if then != nil {
			then(reply.GetHistory())
		}
	})
}

// acknowledge reports a delivery. The first ack leaves at once, and later ones are combined.
func (u *User) acknowledge(r *room, offset uint64) {
	if !r.receipts {
		return
	}
	u.owedAcks[r.id] = max(u.owedAcks[r.id], offset)
	if !u.acking {
		u.acking = true
		u.after(0, u.sendAcks)
	}
}

func (u *User) sendAcks() {
	u.acking = len(u.owedAcks) > 0
	if !u.acking {
		return
	}
	ack := &wire.Ack{}
	for _, id := range slices.Sorted(maps.Keys(u.owedAcks)) {
		ack.Rooms = append(ack.Rooms, &wire.RoomAck{Room: id, Offset: u.owedAcks[id]})
	}
	clear(u.owedAcks)
	u.call(&wire.Command{Method: &wire.Command_Ack{Ack: ack}}, nil)
	u.after(receiptInterval, u.sendAcks)
}

// markRead marks a room as read if the user is looking at it.
func (u *User) markRead(r *room) {
	away := u.client == Kit && u.world.Now()-u.inputAt >= readerIdle
	if r == nil || r.oldest == 0 || r.head <= r.read || r.reading || away {
		return
	}
	r.read = r.head
	r.reading = true
	read := &wire.Read{Room: r.id, Offset: r.read, ClientId: clientID()}
	u.call(&wire.Command{Epoch: r.epoch, Method: &wire.Command_Read{Read: read}},
		func(reply *wire.Reply) { u.update(reply.GetRead()) })
	u.after(receiptInterval, func() {
		r.reading = false
		u.markRead(r)
	})
}

func clientID() string { return uuid.Must(uuid.NewV7()).String() }
