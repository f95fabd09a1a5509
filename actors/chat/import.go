package chat

import (
	"math"
	"slices"

	"google.golang.org/protobuf/proto"

	"muster/actors/chat/archive"
	"muster/actors/chat/schema"
	"muster/actors/domain"
	"muster/actors/files"
	"muster/actors/kernel"
	"muster/clients/wire"
)

// importBatch applies a part of an archive. It causes no push notifications or events.
func (s *Step) importBatch(batch []byte) kernel.Reply {
	r := archive.Import(importTarget{s}, &s.Step, &s.threads, batch)
	if entries := s.Effects.Entries; len(entries) > 0 { // those of an update, apart from its messages
		if s.fetchRequired = s.fetchRequired || len(s.head.Private) > 0; !s.fetchRequired {
			s.publish(&wire.Push{Messages: entries})
		}
	}
	s.Effects.Entries = nil
	return r
}

// importTarget implements archive.Target.
type importTarget struct{ *Step }

func (t importTarget) Limits() (keepMs int64, keepBytes uint64, pins, reactionKeys int) {
	return t.room.keepMs(), t.room.keepBytes(), limits.Pins, limits.ReactionKeys
}

// importedIDAge is how long before a room's import a client ID may have been created, in ms. An archive has no dedupe
// rows, so the room cannot recognize a retry of what its source has applied.
const importedIDAge = 24 * 3_600_000

// reuseSlack is how old a client ID may be when the ID of an ended room is reused, in ms. It allows for slow clocks.
const reuseSlack = 10_000

// Reuse ends the reservation of the ID. The room instead rejects the client IDs of commands that were meant for its
// predecessor, whose offsets were different.
func (t importTarget) Reuse() bool {
	for range schema.ScanMembers(t.Rows, "") {
		return false
	}
	for range domain.Scan[files.Objects](t.Rows, files.SentRow(0), files.SentRow(math.MaxUint64)) {
		return false
	}
	idsFrom := max(t.head.EndedAt+1, t.Now-reuseSlack)
	t.room.reset()
	t.head.IdsFrom = idsFrom
	t.Write(kernel.HeadRow(), nil)
	return true
}

// precedesRestore reports whether a client ID, which may be zero, is one that an import has excluded.
func (s *Step) precedesRestore(id kernel.ClientID) bool {
	return !s.head.Ephemeral && !id.IsZero() && id.Time() < s.head.IdsFrom
}

func rejectPrecedesRestore() kernel.Reply {
	return kernel.Reject(domain.IDExpired, "client_id is from before the room was restored")
}

func (t importTarget) Configure(settings *wire.RoomSettings, d *wire.RoomDocument, exact bool) kernel.Reply {
	switch {
	case t.Env.Defaults.GetLobby() != nil:
		return kernel.Reject(domain.BadRequest, "rooms of this kind are lobbies, which cannot be imported")
	case !t.room.Exists():
		t.initialize(settings)
		t.head.IdsFrom = max(t.head.IdsFrom, t.Now-importedIDAge)
		if exact {
			proto.Reset(t.room.settings)
			t.applySettings(settings)
		}
	case settings != nil:
		t.changeSettings(settings)
		t.reload = nil // nobody has read the log yet, and an entry would end the import
	}
	if proto.Size(d) == 0 {
		return kernel.Reply{}
	}
	return t.patchDocument(d, schema.Backend)
}

func (t importTarget) Append(m *wire.RoomMessage, parent *schema.Entry, hidden bool) *schema.Entry {
	now, in := t.Now, t.In
	t.Now, t.In = int64(m.At), &kernel.Input{Caller: kernel.Caller{User: m.From, Backend: true}}
	m.Offset = t.head.Offset + 1
	m.InRoom = m.InRoom && parent != nil
	m.ThreadOnly = parent != nil && !m.InRoom && t.threads.Enabled()
	if hidden {
		t.privateLog(m.From).AddMessage(m.Offset, t.Now, m.ThreadOnly)
	} else if t.head.LastMessage == m.Offset { // neither private, nor the entry of the room's creation
		t.head.SortLastMessage(t.Member(m.From), m.ThreadOnly)
	}
	e := t.appendEntry(m, t.Member(m.From))
	if hidden {
		e.OnlyFor = m.From
		t.markHidden(e, t.Member(m.From).Number)
	}
	t.Now, t.In, t.restricted = now, in, nil // the entry is not published
	t.keepLogTime(e)
	t.Effects.Entries = t.Effects.Entries[:len(t.Effects.Entries)-1]
	if e.IsMessage() {
		t.threads.Imported(e, parent)
	}
	if m.Deleted {
		t.indexDeletion(e)
	}
	return e
}

func (t importTarget) Remember(user string) *schema.Member {
	m := t.Member(user)
	if m.EraseFrom == 0 { // no entry about members tells an erasure where to start its search
		m.EraseFrom = 1
		t.updateList(user, m)
	}
	t.Write(schema.MemberRow(user), m)
	return m
}

func (t importTarget) KeepRestrictions(at domain.Row, m *schema.Member) { t.keepRestrictions(at, m) }

func (t importTarget) Number(user string) uint32 { return t.memberNumber(user) }

func (t importTarget) SetReactions(offset uint64, user string, keys []string) uint32 {
	number := t.indexReactor(user)
	t.Write(schema.ReactionsRow(offset, number), &schema.ReactionKeys{Keys: keys})
	return number
}

func (t importTarget) Admit(user string, role schema.Role) kernel.Reply {
	r := t.CheckAdmission([]string{user})
	if !r.OK() {
		return r
	}
	if t.room.isDirect() && t.head.Members >= 2 {
		return kernel.Reject(domain.Limit, "a direct room has only two members")
	}
	m := t.Member(user)
	m.EraseFrom = 1
	t.assignRole(user, m, role)
	t.syncReceipt(user, m)
	if !t.room.isDirect() { // which keeps a member whose list rejects it, and sends that list nothing further
		t.dropNaming(user)
	}
	t.updateList(user, m)
	return r
}

// dropNaming withdraws the message that Remember has sent to a user's list in this step, because their membership
// replaces it. Members follow messages in a batch, so most authors would otherwise cost two transfers.
func (t importTarget) dropNaming(user string) {
	t.Out.Messages = slices.DeleteFunc(t.Out.Messages, func(sent kernel.Message) bool {
		if sent.To.ID != user || sent.To.Kind != ListKind {
			return false
		}
		update, ok := sent.Body.(*schema.Message).What.(*schema.Message_Member)
		return ok && !update.Member
	})
}
