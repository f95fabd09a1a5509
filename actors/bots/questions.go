package bots

import (
	"iter"
	"math"
	"slices"

	"muster/actors/chat"
	"muster/actors/chat/schema"
	"muster/actors/core"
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
	candidates := m.Mentions
	if w.room.Head().Members == 2 || w.room.Settings().GetWake() == "all" {
		candidates = w.users
	}
	for _, user := range candidates {
		if !w.IsBot(user) || !s.Member(user).IsMember() || s.IsSeparatedFrom(user) {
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
			addQuestion(s, bot, m.Offset)
		}
	}
}

// queueEndedStreams turns the streamed messages that wake a bot into questions, once they have all their text.
func (w *Step) queueEndedStreams(s *chat.Step, bot *schema.Bot) {
	bot.Streaming = slices.DeleteFunc(bot.Streaming, func(offset uint64) bool {
		ended := w.openStream(offset) == nil
		if ended {
			addQuestion(s, bot, offset)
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

// addQuestion must follow the step's calls of skipQuestions, which cannot see the new row.
func addQuestion(s *chat.Step, bot *schema.Bot, offset uint64) {
	s.Write(schema.QuestionRow(bot.Number, offset), &schema.Question{Offset: offset})
	if bot.Next == 0 || offset < bot.Next {
		bot.Next = offset
	}
	s.WriteHead()
}

// questionsAfter yields the offsets of a bot's stored questions after an offset, without those that the step has
// deleted singly.
func questionsAfter(s *chat.Step, bot *schema.Bot, after uint64) iter.Seq[uint64] {
	return func(yield func(uint64) bool) {
		from, to := schema.QuestionRow(bot.Number, after+1), schema.QuestionRow(bot.Number, math.MaxUint64)
		for at, q := range core.Scan[schema.Question](s.Rows, from, to) {
			if s.ReadRow(at, &schema.Question{}) && !yield(q.Offset) {
				return
			}
		}
	}
}

// skipQuestions moves Bot.Next past an offset. The caller deletes the rows up to there.
func skipQuestions(s *chat.Step, bot *schema.Bot, through uint64) {
	bot.Next = 0
	for offset := range questionsAfter(s, bot, through) {
		bot.Next = offset
		break
	}
	s.WriteHead()
}

// MessageRemoved implements chat.Bots. A task stops when it loses its last question or, unless its worker has deleted
// that, its open answer.
func (w *Step) MessageRemoved(s *chat.Step, e *schema.Entry) {
	offset := e.Message.Offset
	for _, bot := range w.list() {
		switch at := schema.QuestionRow(bot.Number, offset); {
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
		case bot.Next != 0 && offset >= bot.Next && s.ReadRow(at, &schema.Question{}):
			s.Write(at, nil)
			if offset == bot.Next {
				skipQuestions(s, bot, offset)
			}
		default:
			continue
		}
		s.WriteHead()
	}
}

func without(offsets []uint64, offset uint64) []uint64 {
	return slices.DeleteFunc(offsets, func(other uint64) bool { return other == offset })
}
