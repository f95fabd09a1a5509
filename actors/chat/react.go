package chat

import (
	"math"
	"slices"

	"muster/actors/chat/history"
	"muster/actors/chat/schema"
	"muster/actors/core"
	"muster/actors/kernel"
	"muster/clients/wire"
)

// A message stores the count of each reaction, and a row per member stores that member's keys. A reaction is stored at
// once, but announced in a batch.
const (
	reactionsEvery   = 1000 // minimum ms between two entries that announce reactions
	messagesPerBatch = 100  // a batch with this many messages is announced at once
)

func init() {
	Register((*wire.Command).GetReact, Command[*wire.React]{
		Access: OwnMembership, Handle: handleReact, Retry: retryReact,
	})
	messageCleanups = append(messageCleanups, deleteReactions)
}

// handleReact adds or removes one of the caller's reactions. A caller who is blocked only appears to succeed.
func handleReact(s *Step, me *schema.Member, m *wire.React) kernel.Reply {
	reader := s.reader(me)
	target := reader.Message(m.Offset)
	switch {
	case target == nil || target.Message.Deleted:
		return rejectNoMessage("react.offset")
	case s.room.settings.GetClosed() || me.MutedUntil > s.Now:
		return CanSend(s, me)
	}
	message, keys := target.Message, reader.OwnReactions(m.Offset)
	changes := slices.Contains(keys, m.Key) == m.End
	if changes {
		if keys = slices.DeleteFunc(keys, func(key string) bool { return key == m.Key }); !m.End {
			keys = append(keys, m.Key)
		}
		if message.Reactions = countReaction(message.Reactions, m); len(message.Reactions) > limits.ReactionKeys {
			return kernel.Reject(core.Limit, "a message can have at most %d different reactions", limits.ReactionKeys)
		}
	}
	result := &wire.Reacted{Room: s.room.id, Offset: m.Offset, Reactions: history.MarkOwn(message.Reactions, keys)}
	if blocked, _ := s.isBlocked(me); changes && !blocked && target.OnlyFor == "" {
		s.storeReactions(target, keys)
	}
	s.publish(&wire.Push{Reacted: []*wire.Reacted{result}}, s.In.User)
	return kernel.Reply{Body: &wire.Reply{Body: &wire.Reply_React{React: result}}}
}

func retryReact(s *Step, me *schema.Member, m *wire.React, _ *kernel.DedupeRecord) kernel.Reply {
	reader := s.reader(me)
	reactions := history.MarkOwn(reader.Message(m.Offset).GetMessage().GetReactions(), reader.OwnReactions(m.Offset))
	result := &wire.Reacted{Room: s.room.id, Offset: m.Offset, Reactions: reactions}
	return kernel.Reply{Body: &wire.Reply{Body: &wire.Reply_React{React: result}}}
}

// countReaction returns a message's reactions with one added or removed.
func countReaction(reactions []*wire.Reaction, m *wire.React) []*wire.Reaction {
	i := slices.IndexFunc(reactions, func(r *wire.Reaction) bool { return r.Key == m.Key })
	switch {
	case i < 0:
		return append(reactions, &wire.Reaction{Key: m.Key, Count: 1})
	case !m.End:
		reactions[i].Count++
	case reactions[i].Count == 1:
		return slices.Delete(reactions, i, i+1)
	default:
		reactions[i].Count--
	}
	return reactions
}

// storeReactions stores a message's new counts and the caller's keys, and adds the message to the next batch.
func (s *Step) storeReactions(target *schema.Entry, keys []string) {
	offset := target.Message.Offset
	if at := schema.ReactionsRow(offset, s.memberNumber(s.In.User)); len(keys) > 0 {
		s.Write(at, &schema.ReactionKeys{Keys: keys})
	} else {
		s.Write(at, nil)
	}
	s.Write(schema.EntryRow(offset), target)
	if !slices.Contains(s.head.Reacted, offset) {
		s.head.Reacted = append(s.head.Reacted, offset)
		s.WriteHead()
	}
	s.announceReactions(target)
}

// reactionsDue returns when the pending batch is announced, or 0 if there is none.
func (r *Room) reactionsDue() int64 {
	if len(r.head.Reacted) == 0 {
		return 0
	}
	return r.head.ReactedAt + reactionsEvery
}

// announceReactions appends the entry for the pending batch, if it is due. The stored entry has only offsets, and the
// published one also has the counts. changed is a message that this step has written, or nil.
func (s *Step) announceReactions(changed *schema.Entry) {
	h := s.head
	if n := len(h.Reacted); n == 0 || n < messagesPerBatch && s.Now < s.room.reactionsDue() {
		return
	}
	stored := &wire.RoomMessage{}
	s.appendAnonymous(stored)
	published := schema.Placeholder(stored)
	for _, offset := range h.Reacted {
		e := changed
		if offset != e.GetMessage().GetOffset() {
			e = schema.ReadEntry(s.Rows, offset)
		}
		stored.Reacted = append(stored.Reacted, &wire.Reacted{Offset: offset})
		counts := &wire.Reacted{Offset: offset, Reactions: e.GetMessage().GetReactions()}
		published.Reacted = append(published.Reacted, counts)
		s.fetchRequired = s.fetchRequired || s.room.isRestricted(offset)
	}
	s.publishInstead(published)
	h.Reacted, h.ReactedAt = nil, s.Now
}

func deleteReactions(s *Step, e *schema.Entry) {
	if m := e.Message; len(m.Reactions) > 0 {
		m.Reactions = nil
		s.deleteRange(schema.ReactionsRow(m.Offset, 0), schema.ReactionsRow(m.Offset, math.MaxUint32))
	}
}
