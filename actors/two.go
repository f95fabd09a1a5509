package actors

import (
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/chat"
	"muster/actors/chat/schema"
	"muster/actors/conversations"
	"muster/actors/core"
	"muster/actors/link"
	"muster/actors/presence"
	"muster/actors/row"
	"muster/clients/wire"
)

// What a user's relations and its erasure mean for the rooms that it belongs to.

// lookAt is a user as it is now, with or without an activation. It must not be stepped.
func (s *shardActor) lookAt(k core.Key, now time.Time) *presence.User {
	if a := s.users[k]; a != nil {
		return a.user()
	}
	records, _, err := s.load(k)
	s.must(err)
	u := s.restored(records)
	if graph := s.graphOf(k); graph != nil {
		u.Step(now, *graph)
	}
	return u
}

// askConsent answers who is not to be made a member of a room by somebody.
func (s *shardActor) askConsent(answer *link.Answer, app string, c *link.Consent, now time.Time) {
	for _, user := range s.ours(app, c.GetUsers()) {
		k := core.Key{App: app, User: user}
		u := s.lookAt(k, now)
		lets, byContact := u.LetsAdd(c.By)
		if user == c.By {
			if lets, byContact = true, c.Friends; c.Friends {
				answer.Friends = u.Friends()
			}
		}
		if byContact && s.node.cfg.Graph != nil && s.graphOf(k) == nil {
			s.wantGraph(k, now)
			answer.Code, answer.Message = link.Code_BUSY, "still fetching contacts from the backend"
		}
		if !lets || conversations.IsFull(ownRows{s, listOf(k)}) {
			answer.Unwilling = append(answer.Unwilling, user)
		}
	}
}

// askViewers answers who may see a user's receipts.
func (s *shardActor) askViewers(answer *link.Answer, k core.Key, now time.Time) {
	if v := new(link.Viewers); s.holds(k, link.KindUser) {
		v.Everyone, v.But, v.Invisible = s.lookAt(k, now).Viewers(presence.FieldReceipts)
		answer.Viewers = v
	}
}

func listOf(k core.Key) core.Actor { return core.Actor{Kind: chat.ListKind, Key: k} }

// tellBlock tells the room that a user shares with another, if there is one, whether the user has blocked that one.
func (s *shardActor) tellBlock(p *proposal, k core.Key, other string, on bool, now time.Time) {
	room := wire.DirectRoom(k.User, other)
	if conversations.Find(ownRows{s, listOf(k)}, room) != nil {
		s.tellRoom(p, k, room, &schema.Message{What: &schema.Message_Blocks{Blocks: on}}, now)
	}
}

// forgetRooms takes a user who is erased out of all rooms that name it, with messages also all that it has said there,
// and removes its list of conversations.
func (s *shardActor) forgetRooms(p *proposal, k core.Key, messages bool, now time.Time) {
	list := listOf(k)
	for _, kind := range []byte{conversations.OfConversation, conversations.OfLeft, conversations.OfScheduled} {
		from, to, some := core.Row{Kind: kind}, core.Row{Kind: kind, ID: "\xff"}, false
		ownRows{s, list}.Each(from, to, func(at core.Row, _ func(proto.Message)) bool {
			if kind != conversations.OfScheduled {
				s.tellRoom(p, k, at.ID, &schema.Message{
					What: &schema.Message_Erased{Erased: true}, Bodies: messages,
				}, now)
			}
			some = true
			return true
		})
		if some {
			p.writes = append(p.writes, row.OwnRange(list, from, to).Delete())
		}
	}
}

func (s *shardActor) tellRoom(p *proposal, k core.Key, room string, what *schema.Message, now time.Time) {
	s.proposeTold(p, listOf(k), roomOf(core.Key{App: k.App, User: room}), what, now)
}
