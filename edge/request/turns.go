package request

import (
	"cmp"
	"slices"

	"muster/clients/wire"
)

// checkTurnSettings validates the settings for a game with turns.
func checkTurnSettings(m *wire.LobbySettings) *Fault {
	if m == nil {
		return nil
	}
	return cmp.Or(
		zeroOrBetween(m.GetTurnMs(), 1000, wire.MaxTurnMs).In("turn_ms"),
		zeroOrBetween(m.GetClockMs(), 1000, wire.MaxClockMs).In("clock_ms"),
		timeBetween(m.IncrementMs, 0, wire.MaxTurnMs).In("increment_ms"),
		oneOf(m.OnTimeout, "forfeit", "skip").In("on_timeout"),
		oneOf(m.TurnOrder, "seats", "random", "together").In("turn_order"),
		checkPiles(m.Piles).In("piles"),
		checkZones(m.Zones, m.Piles).In("zones"),
		checkTransferRules(m.Transfers, m.Piles).In("transfers"),
		zeroOrBetween(uint64(m.GetCalls()), 1, wire.MaxCalls).In("calls"),
		zeroOrBetween(uint64(m.GetFreshTurns()), 1, wire.MaxFreshTurns).In("fresh_turns"),
		zeroOrBetween(m.GetAbortMs(), 1000, wire.MaxTurnMs).In("abort_ms"),
		timeBetween(m.LagMs, 0, wire.MaxLagMs).In("lag_ms"),
		timeBetween(m.ResultMs, 0, wire.MaxTurnMs).In("result_ms"),
		timeBetween(m.RematchMs, 0, wire.MaxTurnMs).In("rematch_ms"),
	)
}

func zeroOrBetween(ms, least, most uint64) *Fault {
	if ms != 0 && (ms < least || ms > most) {
		return Bad("must be 0, or between %d and %d", least, most)
	}
	return nil
}

func checkPiles(piles []*wire.Pile) *Fault {
	if len(piles) > wire.MaxPiles {
		return Over("at most %d piles are allowed", wire.MaxPiles)
	}
	items, bytes := 0, 0
	for i, p := range piles {
		switch {
		case slices.ContainsFunc(piles[:i], func(other *wire.Pile) bool { return other.Name == p.Name }):
			return Bad("name: %s is listed twice", p.Name)
		case len(p.Items) == 0:
			return Bad("items: missing")
		case p.Deal > wire.MaxDraw:
			return Bad("deal: must be at most %d", wire.MaxDraw)
		case len(p.Allies) > wire.MaxPlayers:
			return Over("allies: at most %d items are allowed", wire.MaxPlayers)
		case slices.ContainsFunc(p.Allies, func(item string) bool { return !slices.Contains(p.Items, item) }):
			return Bad("allies: each must be among the pile's items")
		}
		bad := cmp.Or(checkPileName(p.Name).In("name"), oneOf(p.Refill, "never", "always", "empty").In("refill"))
		for _, item := range p.Items {
			bad, items, bytes = cmp.Or(bad, checkItem(item).In("items")), items+1, bytes+len(item)
		}
		if bad != nil {
			return bad
		}
		for _, item := range p.Allies {
			bytes += len(item)
		}
	}
	if items > wire.MaxItems || bytes > wire.MaxItemBytes {
		return Over("all piles together can have at most %d items and %d bytes", wire.MaxItems, wire.MaxItemBytes)
	}
	return nil
}

func checkPileName(name string) *Fault {
	invalid := func(c byte) bool {
		return !('a' <= c|0x20 && c|0x20 <= 'z' || '0' <= c && c <= '9' || c == '-' || c == '_')
	}
	if name == "" || len(name) > wire.MaxPileName || slices.ContainsFunc([]byte(name), invalid) {
		return Bad("must be 1 to %d letters, digits, - or _", wire.MaxPileName)
	}
	return nil
}

func checkItem(item string) *Fault {
	if item == "" || len(item) > wire.MaxItem {
		return Bad("an item must be 1 to %d bytes", wire.MaxItem)
	}
	return nil
}

// maxMoveDepth is how deeply the JSON of a move may nest. In an entry, it lies deeper than the body of a message.
const maxMoveDepth = wire.MaxRawDepth - 2

func checkLobbyMove(from Caller, m *wire.LobbyMove) *Fault {
	usesTurn := m.State != "" || len(m.Next)+len(m.Admit) > 0 || m.Reverse || m.ProposalKind != ""
	plays := usesTurn || m.Body != "" || len(m.Draw)+len(m.Show)+len(m.Transfer) > 0 || m.Call
	switch {
	case m.Turn == 0:
		return Bad("lobby.move.turn: missing")
	case m.Resign && (plays || m.Result != nil):
		return Bad("lobby.move.resign: cannot be combined with a move")
	case from.User == "" && (plays || m.Result == nil):
		return Bad("lobby.move: without a user, it requires result and allows nothing else")
	case m.Correct && from.User != "":
		return Bad("lobby.move.correct: only the backend can set it, without a user")
	case m.Call && (usesTurn || m.Result != nil):
		return Bad("lobby.move.call: a call can have only body, show, draw and transfer")
	case m.ProposalKind != "" && m.Result == nil:
		return Bad("lobby.move.proposal_kind: requires result")
	case len(m.Show) > wire.MaxDraw:
		return Over("lobby.move.show: at most %d items are allowed", wire.MaxDraw)
	case len(m.Result.GetData()) > wire.MaxResultData:
		return Bad("lobby.move.result.data: must be at most %d bytes", wire.MaxResultData)
	}
	return cmp.Or(
		checkGameItems(m.Show).In("lobby.move.show"),
		checkTransfers(m.Transfer).In("lobby.move.transfer"),
		checkSeatNumbers(m.Admit).In("lobby.move.admit"),
		oneOf(m.ProposalKind, "claim", "offer").In("lobby.move.proposal_kind"),
		checkMoveJSON(from, m.Body).In("lobby.move.body"),
		checkMergePatch(from, m.State, maxMoveDepth).In("lobby.move.state"),
		checkSeatNumbers(m.Next).In("lobby.move.next"),
		checkDraws(m.Draw).In("lobby.move.draw"),
		checkSeatNumbers(m.Result.GetWinners()).In("lobby.move.result.winners"),
		checkMoveJSON(from, m.Result.GetData()).In("lobby.move.result.data"),
	)
}

// checkMoveJSON validates a JSON value of a move, which may be absent.
func checkMoveJSON(from Caller, text string) *Fault {
	if text == "" {
		return nil
	}
	if bad := checkBody(from, text); bad != nil || wire.Nested([]byte(text)) <= maxMoveDepth {
		return bad
	}
	return Bad("must be nested at most %d levels deep", maxMoveDepth)
}

func checkSeatNumbers(seats []uint64) *Fault {
	if len(seats) > wire.MaxPlayers {
		return Over("at most %d seats are allowed", wire.MaxPlayers)
	}
	for i, seat := range seats {
		if slices.Contains(seats[:i], seat) {
			return Bad("seat %d is listed twice", seat)
		}
	}
	return nil
}

func checkDraws(draws []*wire.Draw) *Fault {
	items := uint64(0)
	for _, d := range draws {
		if bad := checkPileName(d.Pile); bad != nil {
			return bad.In("pile")
		}
		if d.Open && d.To != 0 {
			return Bad("open: cannot be combined with to")
		}
		items += uint64(max(d.Count, 1))
	}
	if len(draws) > wire.MaxDraws || items > wire.MaxDraw {
		return Over("at most %d draws of %d items in total are allowed", wire.MaxDraws, wire.MaxDraw)
	}
	return nil
}
