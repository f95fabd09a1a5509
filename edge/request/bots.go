package request

import (
	"cmp"

	"muster/clients/wire"
)

func checkBotClaim(_ Caller, m *wire.BotClaim) *Fault {
	switch {
	case m.Limit > wire.MaxBotLeases:
		return Over("bot.claim.limit: must be at most %d", wire.MaxBotLeases)
	case m.Context > wire.MaxBotContext:
		return Over("bot.claim.context: must be at most %d", wire.MaxBotContext)
	case m.GetWaitMs() > wire.MaxBotWaitMs:
		return Bad("bot.claim.wait_ms: must be at most %d", wire.MaxBotWaitMs)
	case m.LeaseMs != 0 && (m.LeaseMs < wire.MinBotLeaseMs || m.LeaseMs > wire.MaxBotLeaseMs):
		return Bad("bot.claim.lease_ms: must be between %d and %d", wire.MinBotLeaseMs, wire.MaxBotLeaseMs)
	case m.Room != "" && m.AllApps:
		return Bad("bot.claim.all_apps: cannot be used with room")
	case m.Room != "":
		return cmp.Or(User(m.Bot).In("bot.claim.bot"), checkPersistentID(m.Room).In("bot.claim.room"))
	}
	return User(m.Bot).In("bot.claim.bot")
}

func checkBotRenew(_ Caller, m *wire.BotRenew) *Fault { return checkTerm(m.Term).In("bot.renew.term") }

func checkBotDone(_ Caller, m *wire.BotDone) *Fault { return checkTerm(m.Term).In("bot.done.term") }

func checkTerm(term uint64) *Fault {
	if term == 0 {
		return Bad("must be the term of a lease from bot.claim")
	}
	return nil
}

func checkRoomStop(_ Caller, m *wire.RoomStop) *Fault {
	if m.Bot == "" {
		return nil
	}
	return User(m.Bot).In("room.stop.bot")
}

// checkLeased validates the fields with which a command is sent under a bot's lease, or ends one.
func checkLeased(c *wire.Command) *Fault {
	switch result := wire.BotResultOf(c); {
	case c.GetSend().GetTerm() != 0 && c.GetSend().Due != 0:
		return Bad("send.term: cannot be used with due")
	case result == nil:
	case result.Retry && result.Release:
		return Bad("%s: retry cannot be used with release", c.Name())
	case c.GetBotDone() != nil:
	case wire.TermOf(c) == 0:
		return Bad("%s.done: requires term", c.Name())
	case c.GetSend().GetOpen():
		return Bad("send.done: cannot be used with open")
	case c.GetAppend() != nil && !c.GetAppend().End:
		return Bad("append.done: requires end")
	}
	return nil
}
