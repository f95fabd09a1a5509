package bots

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"muster/actors/chat"
	"muster/actors/chat/schema"
	"muster/actors/kernel"
	"muster/clients/wire"
)

// The bounds of a task. It ends with the question that exceeds taskBytes.
const (
	taskQuestions = 32
	taskBytes     = 128 << 10
)

func init() {
	chat.Register((*wire.Command).GetBotClaim, chat.Command[*wire.BotClaim]{
		Access: chat.MembersOrBackend, Handle: handleClaim,
	})
}

// handleClaim leases one of a bot's tasks, if it has one that no worker holds.
func handleClaim(s *chat.Step, _ *schema.Member, m *wire.BotClaim) kernel.Reply {
	reply, w := &wire.BotClaimReply{}, stepOf(s)
	if bot := w.find(m.Bot); bot != nil {
		w.effects.Tried = m.Bot
		if lane := w.chooseLane(s, bot, m.PerQuestion); lane != nil {
			w.grantLease(s, lane, int64(cmp.Or(m.LeaseMs, wire.DefaultBotLeaseMs)))
			lease := w.describeLease(s, lane)
			lease.Context = w.readContext(s, lease, int(m.Context))
			reply.Leases = append(reply.Leases, lease)
		}
	}
	return kernel.Reply{Body: &wire.Reply{Body: &wire.Reply_BotClaim{BotClaim: reply}}}
}

// chooseLane returns a lane whose task can be leased now, or nil. It prefers another attempt to a new task.
func (w *Step) chooseLane(s *chat.Step, bot *schema.Bot, single bool) *schema.Bot {
	for _, lane := range w.list() {
		w.enforceRights(s, lane)
		w.expireLease(s, lane)
	}
	for _, lane := range w.busyLanes(bot.User) {
		if lane.Until != 0 || lane.Task.RetryAt > s.Now {
			continue
		}
		for _, offset := range slices.Clone(lane.Task.Questions) {
			if readQuestion(s, bot, offset) == nil {
				w.withdraw(s, lane, offset)
			}
		}
		if lane.Task != nil {
			return lane
		}
	}
	if bot.User == "" || !w.hasFreeLane(bot) {
		return nil
	}
	// While other workers answer single questions, no task can have the room to itself.
	single = single || len(w.busyLanes(bot.User)) > 0
	task := w.formTask(s, bot, single)
	for n := 1; single && task == nil && n < taskQuestions && w.nextQuestion(s, bot) != nil; n++ {
		task = w.formTask(s, bot, true) // the last question was obsolete
	}
	if task == nil {
		return nil
	}
	lane := w.addLane(bot)
	lane.Task = task
	return lane
}

// formTask moves questions, and a wake-up that is due, into a task. It returns nil if there are neither.
func (w *Step) formTask(s *chat.Step, bot *schema.Bot, single bool) *schema.BotTask {
	task := &schema.BotTask{Single: single}
	var candidates []*schema.Question
	if !single {
		candidates = s.Questions(bot, taskQuestions)
	} else if q := w.nextQuestion(s, bot); q != nil {
		candidates = append(candidates, q)
		task.Line = q
		bot.LastAsker = q.Asker
	}
	var last *wire.RoomMessage
	size := 0
	for _, q := range candidates {
		m := readQuestion(s, bot, q.Offset)
		otherThread := m != nil && last != nil && threadOf(m) != task.Thread
		if size > taskBytes || otherThread {
			break
		}
		w.removeQuestion(s, bot, q.Offset)
		if m != nil {
			task.Questions = append(task.Questions, q.Offset)
			task.Thread = threadOf(m)
			last = m
			size += proto.Size(m)
		}
	}
	if bot.WakeAt != 0 && bot.WakeAt <= s.Now {
		task.WakeAt, bot.WakeAt = bot.WakeAt, 0
	}
	if last == nil && task.WakeAt == 0 {
		return nil
	}
	// A restore can give an offset to another message, which then has another time.
	identity := fmt.Sprint(task.Questions, last.GetAt(), task.WakeAt)
	task.Key = strings.TrimPrefix(wire.RoomName("", w.app, w.room.ID(), bot.User, identity), ":")
	return task
}

// readQuestion returns a message as a bot sees it. It returns nil if the bot cannot read it any more, or its author
// has been erased or banned.
func readQuestion(s *chat.Step, bot *schema.Bot, offset uint64) *wire.RoomMessage {
	reader := s.MemberReader(bot.User)
	e := reader.Message(offset)
	if e == nil || e.Message.Deleted || e.Message.FromErased || s.Member(e.Message.From).BannedUntil > s.Now {
		return nil
	}
	return reader.Present(e)
}

// threadOf returns the parent of a reply in a room with the setting threads, or 0.
func threadOf(m *wire.RoomMessage) uint64 {
	if m.ThreadOnly || m.InRoom {
		return m.ReplyTo
	}
	return 0
}

func (w *Step) grantLease(s *chat.Step, bot *schema.Bot, leaseMs int64) {
	state := w.room.Head().Bots
	state.List = slices.DeleteFunc(state.List, func(other *schema.Bot) bool { return other.User == "" })
	state.Term = max(state.Term+1, uint64(s.Now))
	bot.Term, bot.Until, bot.LeaseMs, bot.Ended = state.Term, s.Now+leaseMs, leaseMs, ""
	bot.Task.RetryAt = 0
	s.WriteHead()
}

func (w *Step) describeLease(s *chat.Step, bot *schema.Bot) *wire.BotLease {
	task := bot.Task
	lease := &wire.BotLease{
		Room: w.room.ID(), Bot: bot.User, Term: bot.Term, Key: task.Key, Attempt: task.Failures + 1,
		LeaseMs: uint32(bot.LeaseMs), Thread: task.Thread, WakeAt: uint64(task.WakeAt),
		Checkpoints: true,
	}
	for _, offset := range task.Questions {
		if m := readQuestion(s, bot, offset); m != nil {
			lease.Messages, lease.First, lease.Last = append(lease.Messages, m), cmp.Or(lease.First, offset), offset
		}
	}
	return lease
}
