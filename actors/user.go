package actors

import (
	"errors"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"muster/actors/link"
	"muster/actors/presence"
	"muster/actors/row"
)

// userActor is a user in its activation.
type userActor struct{ *presence.User }

func (userActor) kind() string { return "" }

func (u userActor) step(a *activation, ctx actor.Context, now time.Time, m any) {
	switch m := m.(type) {
	case *userInput:
		a.stepUser(ctx, now, m.in, m.up)
	case tick:
		a.stepUser(ctx, now, presence.Tick{}, nil)
	case *stateQuery:
		answer := &link.Down{Body: &link.Down_Answer{Answer: m.rest(a)}}
		a.emit(ctx, &stepResult{of: a, tick: true, seen: u.Seen(), reply: answer, to: m.edge})
	}
}

func (userActor) books(a *activation, in bool) {
	book(a.out.actor.users, &a.out.node.stats.Users, a.key, a, in)
}

// stepUser is the order of effects: records, shard actor, sends, reply. All that is not
// records waits until they, and those of the steps before, are durable.
func (a *activation) stepUser(ctx actor.Context, now time.Time, in presence.Input, up *link.Up) {
	s, active := a.out.actor, a.user().ActiveUntil()
	out := a.user().Step(now, in)
	out.Records = row.ForVersion(out.Records, s.node.cfg.Records())
	owed := len(s.transfers.order)
	seq, err := s.keep(a, out.Records, now)
	if err != nil && isReport(in) {
		s.addLazy(s.queueOf(a), out.Records)
		err = nil
	}
	if err != nil {
		why := noRoom
		if errors.Is(err, errNotUpgraded) {
			why = err.Error()
		}
		d := userReply(a.key, up, presence.Reply{Code: presence.Code(link.Code_UNAVAILABLE), Message: why})
		if d != nil {
			a.out.send(sender(up), d)
		}
		panic(&crash{of: a, why: err, refused: d != nil}) // what nobody asked for would be refused again and again
	}
	_, ticked := in.(presence.Tick)
	result := &stepResult{of: a, publish: out.Publish, tick: ticked && out.Publish == nil, seen: a.user().Seen(),
		idle: a.user().Idle(), seq: seq}
	if result.reply = userReply(a.key, up, out.Reply); result.reply != nil {
		result.to = sender(up)
	}
	if out.Reply.AwaitsTransfers && result.reply != nil && len(s.transfers.order) > owed {
		s.hold(up, result.reply, owed, now)
		result.reply = nil
	}
	result.effects = effectsOf(&out, up)
	a.setDeadline()
	if a.emit(ctx, result); s.node.cfg.Push {
		s.wakePusher(a, active, out.Records, now)
	}
}

func (userActor) stepped(a *activation, m *stepResult, now time.Time) {
	s := a.out.actor
	if !m.tick {
		s.step(presence.StepReport{Key: a.key, Seen: m.seen, Publish: m.publish}, nil, now)
	}
	if m.idle && a.commitQueue == nil && s.users[a.key] == a {
		if (!m.tick || m.durable) && s.linger(a, now) {
			return
		}
		s.step(presence.Passivate{Key: a.key, Seen: m.seen}, nil, now)
	}
}

// maxLingering is with how many users resident in a shard one more may linger.
const maxLingering = 1024

// linger keeps an idle activation for a while if reading it back takes more than its
// profile: who was sent one message often gets another.
func (s *shardActor) linger(a *activation, now time.Time) bool {
	stay := s.node.cfg.Linger
	if !a.moreRows || stay < 0 || len(s.users) > maxLingering {
		return false
	}
	if at := now.Add(stay).UnixNano(); a.heapIndex == 0 || at < a.due {
		s.due.set(a, at)
	}
	return true
}
