package bots

import (
	"slices"

	"muster/actors/chat"
	"muster/actors/chat/schema"
	"muster/clients/wire"
)

// MessagePosted implements chat.Bots.
func (w *Step) MessagePosted(s *chat.Step, m *wire.RoomMessage) {
	if w.holder != nil && m.Open {
		w.holder.Answer = m.Offset
	}
	// The answer to a private message would be public, unless every worker took care.
	if w.holder != nil || w.IsBot(m.From) || m.Only != nil {
		return
	}
	wakesAll := w.room.Head().Members == 2 || w.room.Settings().GetWake() == "all"
	isFollowUp := m.ReplyTo != 0 && w.room.Settings().GetWakeOnReply()
	candidates := m.Mentions
	if wakesAll || isFollowUp {
		candidates = w.users
	}
	for _, user := range candidates {
		if !w.IsBot(user) || !s.Member(user).IsMember() || s.IsSeparatedFrom(user) {
			continue
		}
		if !wakesAll && !slices.Contains(m.Mentions, user) && !s.RepliesTo(m, user) {
			continue
		}
		if _, canSend := s.MemberCanSend(user); !canSend {
			continue
		}
		bot := w.find(user)
		if bot == nil {
			bot = s.AddBot(user)
		}
		if m.Open {
			bot.Streaming = append(bot.Streaming, m.Offset)
		} else {
			w.addQuestion(s, bot, m)
		}
	}
}

// queueEndedStreams turns the streamed messages that wake a bot into questions, once they have all their text.
func (w *Step) queueEndedStreams(s *chat.Step, bot *schema.Bot) {
	bot.Streaming = slices.DeleteFunc(bot.Streaming, func(offset uint64) bool {
		ended := w.openStream(offset) == nil
		if ended {
			w.addQuestion(s, bot, s.MessageAt(offset))
		}
		return ended
	})
}

// openStream returns the state of a streamed message that can still receive text, or nil.
func (w *Step) openStream(offset uint64) *schema.Stream {
	for _, stream := range w.room.Head().Streams {
		if stream.Offset == offset && stream.Outcome == "" {
			return stream
		}
	}
	return nil
}

func (w *Step) addQuestion(s *chat.Step, bot *schema.Bot, m *wire.RoomMessage) {
	q := &schema.Question{Offset: m.Offset, Asker: hashAsker(m.From), Thread: threadOf(m)}
	s.Write(schema.QuestionRow(bot.Number, m.Offset), q)
	if bot.Next == 0 || m.Offset < bot.Next {
		bot.Next = m.Offset
	}
	w.turnsChanged = w.turnsChanged || bot.NextAsker == 0
	notifyAsker(s, m)
	s.WriteHead()
}

// removeQuestion deletes the row of a waiting question.
func (w *Step) removeQuestion(s *chat.Step, bot *schema.Bot, offset uint64) {
	s.Write(schema.QuestionRow(bot.Number, offset), nil)
	if offset == bot.Next {
		skipQuestions(s, bot, offset)
	}
	w.turnsChanged = true
	s.WriteHead()
}

// skipQuestions moves Bot.Next past an offset. The caller deletes the rows up to there.
func skipQuestions(s *chat.Step, bot *schema.Bot, through uint64) {
	bot.Next = through + 1
	rest := s.Questions(bot, 1)
	bot.Next = 0
	if len(rest) > 0 {
		bot.Next = rest[0].Offset
	}
	s.WriteHead()
}

// QuestionsOf implements chat.Bots.
func (w *Step) QuestionsOf(s *chat.Step, user string) (offsets []uint64) {
	if user == "" {
		return nil
	}
	asker := hashAsker(user)
	for _, bot := range w.list() {
		for _, offset := range bot.Task.GetQuestions() {
			if s.MessageAt(offset).GetFrom() == user {
				offsets = append(offsets, offset)
			}
		}
		for _, q := range s.Questions(bot, lookAhead) {
			if q.Asker == asker {
				offsets = append(offsets, q.Offset)
			}
		}
	}
	slices.Sort(offsets)
	return slices.Compact(offsets)
}

// notifyAsker reports a change of QuestionsOf to the author of a message, which may be nil.
func notifyAsker(s *chat.Step, m *wire.RoomMessage) {
	if m.GetFrom() != "" {
		s.PublishStale("room.get", m.From)
	}
}

// MessageRemoved implements chat.Bots.
func (w *Step) MessageRemoved(s *chat.Step, e *schema.Entry) {
	for _, bot := range w.list() {
		w.withdraw(s, bot, e.Message.Offset)
	}
}

// withdraw takes a question or an open answer from a lane, if it has that. A task stops when it loses its last
// question or, unless its worker has deleted that, its answer.
func (w *Step) withdraw(s *chat.Step, bot *schema.Bot, offset uint64) {
	switch {
	case offset == bot.Answer && bot == w.holder:
		bot.Answer = 0
	case offset == bot.Answer:
		w.stopTask(s, bot, reasonStopped)
	case slices.Contains(bot.Task.GetQuestions(), offset):
		bot.Task.Questions = without(bot.Task.Questions, offset)
		if len(bot.Task.Questions) == 0 && bot.Task.WakeAt == 0 {
			w.stopTask(s, bot, reasonStopped)
		}
	case slices.Contains(bot.Streaming, offset):
		bot.Streaming = without(bot.Streaming, offset)
	case bot.Next != 0 && offset >= bot.Next && s.Rows.Get(schema.QuestionRow(bot.Number, offset), &schema.Question{}):
		w.removeQuestion(s, bot, offset)
	default:
		return
	}
	notifyAsker(s, s.MessageAt(offset))
	s.WriteHead()
}

func without(offsets []uint64, offset uint64) []uint64 {
	return slices.DeleteFunc(offsets, func(other uint64) bool { return other == offset })
}
