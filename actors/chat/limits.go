package chat

import (
	"cmp"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/chat/schema"
	"muster/actors/core"
	"muster/actors/kernel"
	"muster/clients/wire"
)

// Limits are the bounds of a persistent room. The bounds of a single request, such as the size of a message, are in
// package wire, because edge nodes check them.
type Limits struct {
	Members      uint32 // the default for max_members
	JoinRequests uint32 // pending
	LargeRoom    uint32 // members, above which subscribers do not receive each entry and only mentions cause pushes
	MentionAll   uint32 // members, above which only moderators can mention everyone
	Receipts     uint32 // members, above which the room has no receipts

	KeepFor   time.Duration // the default for keep_ms
	KeepBytes uint64        // the default for keep_bytes

	ReactionKeys  int           // different reactions to one message
	OwnReactions  int           // of one user to one message, above which they can only join others' reactions
	Pins          int           // pinned messages
	Deletions     int           // unfinished commands delete_all; the backend can start ten times as many
	OpenStreams   int           // streamed messages of one user, or of the backend
	UserStreams   int           // streamed messages of all users together
	StreamSilence time.Duration // without a chunk, after which a streamed message ends

	HistoryPage    uint32 // entries, if the request has no limit
	MaxHistoryPage uint32 // entries
	HistoryBytes   int    // per reply, approximately
	HistoryScan    int    // in a direct room: other entries that are read one by one for a page of messages
	MemberPage     uint32 // members, if the request has no limit
	MemberScan     int    // rows that are read for one page of members
}

// limits applies to every room. It never changes.
var limits = Limits{
	Members:      10_000,
	JoinRequests: 1000,
	LargeRoom:    1000,
	MentionAll:   100,
	Receipts:     100,

	KeepFor:   90 * 24 * time.Hour,
	KeepBytes: 1 << 30,

	ReactionKeys:  50,
	OwnReactions:  25,
	Pins:          50,
	Deletions:     100,
	OpenStreams:   32,
	UserStreams:   128,
	StreamSilence: time.Minute,

	HistoryPage:    50,
	MaxHistoryPage: 100,
	HistoryBytes:   256 << 10,
	HistoryScan:    256,
	MemberPage:     100,
	MemberScan:     1000,
}

// RejectCreation is the reply if a user has reached their quota of created "rooms" or "lobbies".
func RejectCreation(what string) kernel.Reply {
	return kernel.Reject(core.Limit, "the user has created too many %s that have not ended", what)
}

// chargeCreator records who creates the room, and counts it towards their quota if their client does. Their
// conversation list keeps the count. The charge lasts until the room ends, because the room outlives their membership.
func chargeCreator(s *Step) {
	user := cmp.Or(s.In.User, s.Env.Creator)
	m := s.Member(user)
	m.Founder = true
	if s.In.Backend || user == "" {
		return
	}
	m.Creator = true
	if s.room.IsLobby() { // they may not become a member in this step, which would store the row and notify the list
		s.RememberUser(user, m)
	}
	if s.head.Ephemeral {
		reportToCreator(s, user, listUpdate(s, m))
	}
}

// reportToCreator sends the only messages that an ephemeral lobby has for a conversation list: its creation and end.
func reportToCreator(s *Step, user string, m *schema.Message) {
	s.Out.Send(ListKind, user, m)
	s.Out.Messages[len(s.Out.Messages)-1].Background = true
}

// handleWithinQuota calls the command's handler, unless the command would add too many rows for other users. Those
// rows last as long as the room, and the users need not even exist.
func handleWithinQuota(s *Step, me *schema.Member) kernel.Reply {
	added := countNewUsers(s)
	if limit := s.Env.NamedUsers; added > 0 && limit > 0 && int(me.Named)+added > limit {
		return kernel.Reject(core.Limit, "a member can add, invite, ban or mute at most %d users in a room", limit)
	}
	r := s.command.handle(s, me)
	if added > 0 && r.OK() && me.IsMember() {
		me.Named += uint32(added)
		s.Write(schema.MemberRow(s.In.User), me)
	}
	return r
}

// countNewUsers counts the users in a client's command of whom the room knows nothing yet. It includes users who will
// be skipped, so that the quota reveals no block.
func countNewUsers(s *Step) (n int) {
	var users []string
	switch m := s.Request().(type) {
	case *wire.RoomCreate:
		if !s.room.Exists() {
			users = m.Members
		}
	case *wire.RoomAdd:
		users = m.Users
	case *wire.RoomRemove:
		if m.Ban {
			users = m.Users
		}
	case *wire.RoomMute:
		if muteEnd(m) > s.Now {
			users = m.Users
		}
	case *wire.LobbyReserve, *wire.LobbyInvite:
		if guests := m.(guestRequest); !guests.GetEnd() {
			users = guests.GetUsers()
		}
	}
	if s.In.Backend || s.In.Resumed || len(users) == 0 {
		return 0
	}
	for _, user := range SortedSet(users) {
		if user != s.In.User && proto.Size(s.Member(user)) == 0 {
			n++
		}
	}
	return n
}

type guestRequest interface {
	GetUsers() []string
	GetEnd() bool
}

// usualTimeout is the longest built-in timeout of a lobby without connected members, in ms.
const usualTimeout = 120_000

// trackTimeouts records whether a client has made a lobby outlast its members for longer than its kind does. Such a
// lobby may have been abandoned long ago, so it attracts no quick joins while nobody is connected.
func trackTimeouts(s *Step, change *wire.LobbySettings) {
	current, defaults := s.room.settings.Lobby, s.Env.Defaults.GetLobby()
	for _, timeout := range []func(*wire.LobbySettings) uint64{
		(*wire.LobbySettings).GetGraceMs, (*wire.LobbySettings).GetGameGraceMs, (*wire.LobbySettings).GetEmptyMs,
	} {
		if !s.In.Backend && timeout(change) > max(timeout(current), timeout(defaults), usualTimeout) {
			s.head.ClientTimeouts = true
		}
	}
}
