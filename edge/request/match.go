package request

import (
	"cmp"
	"encoding/json"

	"muster/actors/link"
	"muster/clients/wire"
)

const wantPool = "must be a pool name: 1 to 32 characters from A-Z a-z 0-9 . _ @ + = -"

func checkGroupSettings(m *wire.LobbySettings) *Fault {
	if m.GetGroup() != "" && !wire.ValidPool(m.Group) {
		return Bad("group: " + wantKind)
	}
	if n := m.GetGroupSeats(); m != nil && m.GroupSeats != nil && (n < 1 || n > wire.MaxGroupSeats) {
		return Bad("group_seats: must be between 1 and %d", wire.MaxGroupSeats)
	}
	return nil
}

func checkPartyID(id string) *Fault {
	if id == "" {
		return nil
	}
	return checkPersistentID(id)
}

func checkJoinParty(m *wire.RoomJoin) *Fault {
	if m.Party != "" && (m.Wait || m.Party == m.Room) {
		return Bad("a party cannot use wait or join its own lobby")
	}
	return checkPartyID(m.Party)
}

func checkLobbyMine(from Caller, _ *wire.LobbyMine) *Fault { return requireUser(from).In("lobby.mine") }

func requireUser(from Caller) *Fault {
	if from.User == "" {
		return Bad("requires a user")
	}
	return nil
}

func checkQueueJoin(from Caller, m *wire.QueueJoin) *Fault {
	var pings map[string]uint16
	switch {
	case m.Attributes != "" && !wire.ValidAttributes([]byte(m.Attributes)):
		return Bad("queue.join.attributes: " + wire.WantAttributes)
	case m.Regions != "" && (len(m.Regions) > wire.MaxAttributes || json.Unmarshal([]byte(m.Regions), &pings) != nil):
		return Bad(`queue.join.regions: must map regions to whole milliseconds, such as {"eu":35}, in at most 1 KiB`)
	case m.TtlMs != 0 && (m.TtlMs < wire.MinTicketMs || m.TtlMs > wire.MaxTicketMs):
		return Bad("queue.join.ttl_ms: must be between %d and %d", wire.MinTicketMs, wire.MaxTicketMs)
	}
	return cmp.Or(requireUser(from).In("queue.join"), checkPartyID(m.Party).In("queue.join.party"))
}

func checkQueueLeave(from Caller, _ *wire.QueueLeave) *Fault {
	return requireUser(from).In("queue.leave")
}

func checkQueueClaim(_ Caller, m *wire.QueueClaim) *Fault {
	if m.Limit > wire.MaxClaim {
		return Over("queue.claim.limit: must be at most %d", wire.MaxClaim)
	}
	return nil
}

func requireLease(claim uint64) *Fault {
	if claim == 0 {
		return Bad("missing")
	}
	return nil
}

func checkQueueRelease(_ Caller, m *wire.QueueRelease) *Fault {
	return requireLease(m.Claim).In("queue.release.claim")
}

func checkQueueCommit(_ Caller, m *wire.QueueCommit) *Fault {
	ids := map[uint64]bool{}
	for _, t := range m.Tickets {
		ids[t.Id] = true
	}
	if n := len(m.Tickets); n == 0 || n > wire.MaxClaim || len(ids) != n {
		return Bad("queue.commit.tickets: must list 1 to %d distinct tickets", wire.MaxClaim)
	}
	return requireLease(m.Claim).In("queue.commit.claim")
}

// partyOf returns the party that a command brings along, if any.
func partyOf(c *wire.Command) string {
	return cmp.Or(c.GetRoomJoin().GetParty(), c.GetQueueJoin().GetParty())
}

// askParty returns the query for a party's members, so that neither a lobby nor a queue has to wait for them.
func askParty(from Caller, c *wire.Command) []*link.Up {
	id := partyOf(c)
	if id == "" {
		return nil
	}
	ask := &link.Ask{App: from.App, What: &link.Ask_Party{Party: &link.Party{
		Room: id, User: from.User, Backend: from.Backend,
	}}}
	return []*link.Up{{Shard: link.ShardOf(from.App, link.KindRoom, id), Body: &link.Up_Ask{Ask: ask}}}
}

// attributesFor returns the attributes in the caller's token if a queue or a party may need them.
func (from Caller) attributesFor(c *wire.Command) string {
	if c.GetQueueJoin() == nil && c.GetRoomJoin() == nil && c.GetRoomCreate() == nil {
		return ""
	}
	return from.Attributes
}
