package watch

import (
	"sync"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/hub"
	"muster/edge/request"
	"muster/edge/transport/conn"
)

// Snapshot collects the presences for the reply to a connect, watch or query. Any hub may add to it until its Gather
// is done. After that it belongs to the socket's home hub.
type Snapshot struct {
	hub.Gather
	query   bool            // the socket does not start to watch the users
	onlyNew bool            // users whom the socket already watches are left out
	revoked bool            // the session has not asked to end the watches, so it is told of each
	visible map[string]bool // if not nil, the users on the client's screen

	mu        sync.Mutex
	rows      []snapshotRow
	pending   []string // users whose presence is not known yet
	unwatched []string // reported only to a session that watches contacts, or if revoked is set
}

type snapshotRow struct {
	term   uint64
	row    *link.Row
	always bool // include the user even if they are offline with nothing to show
}

// addViews adds a shard's reply to a request for users. The reply may be nil.
func (snap *Snapshot) addViews(users []string, d *link.Down) {
	always := snap.Socket.Is(watchesContacts) && !snap.query
	snap.mu.Lock()
	defer snap.mu.Unlock()
	if d == nil {
		snap.pending = append(snap.pending, users...)
	}
	for _, r := range d.GetViews().GetRows() {
		if r.Pending {
			snap.pending = append(snap.pending, r.User)
		} else if r.View != nil || always {
			snap.rows = append(snap.rows, snapshotRow{d.Term, r, always})
		}
	}
}

func (snap *Snapshot) addUnwatched(user string) {
	snap.mu.Lock()
	defer snap.mu.Unlock()
	snap.unwatched = append(snap.unwatched, user)
}

// ReplyPart builds part n of a reply, counting from 0. done is true for the last part.
type ReplyPart func(n int, presences []*wire.Presence, pending []string, done bool) *wire.Reply

// conversationSize is the typical length of an encoded conversation.
const conversationSize = 320

// Frames splits the snapshot into frames of bounded size.
func (snap *Snapshot) Frames(part ReplyPart) (frames [][]byte) {
	presences, pending := snap.presences(), snap.pending
	for n, done := 0, false; !done; n++ {
		size, i, j := 0, 0, 0
		for ; i < len(presences) && size < request.Chunk; i++ {
			size += presenceSize(presences[i])
		}
		for ; j < len(pending) && size < request.Chunk; j++ {
			size += len(pending[j]) + 3
		}
		done = i == len(presences) && j == len(pending)
		reply := part(n, presences[:i], pending[:j], done)
		size += conversationSize * len(reply.GetConnect().GetConversations().GetConversations())
		b := reply.AppendJSON(conn.NewFrame(make([]byte, 0, size+512)))
		frames, presences, pending = append(frames, conn.SealFrame(b)), presences[i:], pending[j:]
	}
	return frames
}

func (snap *Snapshot) write(part ReplyPart) {
	if snap.Socket.Is(conn.Sessionless) {
		snap.Socket.Send(part(0, snap.presences(), snap.pending, true))
		return
	}
	for _, frame := range snap.Frames(part) {
		snap.Socket.Write(frame)
	}
}

func (snap *Snapshot) presences() []*wire.Presence {
	list := make([]*wire.Presence, 0, len(snap.rows))
	for _, r := range snap.rows {
		if r.always || !isBlank(r.row.View) {
			list = append(list, PresenceOf(r.row.User, r.term, r.row.Version, r.row.View))
		}
	}
	for _, user := range snap.unwatched {
		list = append(list, &wire.Presence{User: user, State: wire.State_STATE_UNKNOWN})
	}
	return list
}
