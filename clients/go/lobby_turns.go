package muster

import (
	"cmp"
	"context"
	"slices"

	"muster/clients/wire"
	"muster/clients/wire/rawjson"
)

// Player returns a user as a player of the lobby's game with turns, or nil if they are none. To move, call
// [Commands.LobbyMove].
func (s LobbyState) Player(user string) *wire.GamePlayer {
	for _, p := range slices.Backward(s.GetGame().GetPlayers()) { // one who was admitted again is listed twice
		if p.User == user {
			return p
		}
	}
	return nil
}

// Zone returns the items of "table" or another open zone of the lobby's game, in the order of their arrival.
func (s LobbyState) Zone(name string) []*wire.GameItem { return itemsOf(s.GetGame(), name) }

func itemsOf(g *wire.Game, zone string) []*wire.GameItem {
	for _, z := range g.GetZones() {
		if z.Name == zone {
			return z.Items
		}
	}
	return nil
}

// zoneAfter returns a zone of an entry with its items, if it is open.
func zoneAfter(zone *wire.GameZone, before *wire.Game, move *wire.GameMove) *wire.GameZone {
	if !zone.Open {
		return zone
	}
	items := itemsOf(before, zone.Name)
	for _, t := range move.GetTransfer() {
		if t.To != "" && t.From == zone.Name {
			items = withoutItems(items, t.Items)
		}
		if t.To == zone.Name {
			items = slices.Concat(items, t.Items)
		}
	}
	after := overlay(new(wire.GameZone), zone)
	after.Items = items
	return after
}

// gameAfter returns the game after an entry. The hand loses the items that the user shows, and gains none.
func (s LobbyState) gameAfter(m *wire.RoomMessage, user string) *wire.Game {
	status := cmp.Or(m.Game, s.Game)
	if status == nil {
		return nil
	}
	before, users := &wire.Game{}, map[uint64]string{}
	if s.Game.GetStart() == status.Start {
		before = s.Game
	}
	for _, seat := range s.Lobby.Seats {
		users[seat.Number] = seat.User
	}
	for _, p := range before.Players {
		users[p.Seat] = p.User
	}
	g := overlay(new(wire.Game), status)
	g.Players, g.State, g.Hand, g.Sealed = nil, before.State, before.Hand, nil
	g.Zones, g.Seen, g.Allies = nil, before.Seen, before.Allies
	for _, zone := range status.Zones {
		g.Zones = append(g.Zones, zoneAfter(zone, before, m.Move))
	}
	for _, p := range status.Players {
		g.Players = append(g.Players, overlay(&wire.GamePlayer{User: users[p.Seat]}, p))
	}
	if before.Turn == g.Turn && len(g.Moved) > 0 {
		g.Sealed = before.Sealed
	}
	if patch := m.Move.GetState(); patch != "" {
		g.State, _ = rawjson.MergePatch(g.State, patch) // the server has accepted the patch
	}
	if users[m.Move.GetSeat()] == user {
		g.Hand = withoutItems(g.Hand, m.Move.GetShow())
	}
	return g
}

func withoutItems(hand, shown []*wire.GameItem) []*wire.GameItem {
	hand = slices.Clone(hand)
	for _, item := range shown {
		equal := func(held *wire.GameItem) bool { return held.Pile == item.Pile && held.Item == item.Item }
		if i := slices.IndexFunc(hand, equal); i >= 0 {
			hand = slices.Delete(hand, i, i+1)
		}
	}
	return hand
}

// lacksSecrets reports whether the user has items or a sealed move that only a snapshot can show.
func (s LobbyState) lacksSecrets(user string) bool {
	me := s.Player(user)
	return me != nil &&
		(len(s.Game.Hand) != int(me.HandSize) || slices.Contains(s.Game.Moved, me.Seat) && s.Game.Sealed == nil)
}

// handChanged reports whether the user's hand or seen items have changed in a game with zones, even if their number has
// not.
func (s LobbyState) handChanged(before LobbyState, user string) bool {
	return len(s.Game.GetZones()) > 0 && s.Player(user).GetHandVer() != before.Player(user).GetHandVer()
}

// withSecrets completes s, the state after an entry, with the user's hand and sealed move. A snapshot can be ahead of
// the entry. It is then returned, to be passed in again until the entries have reached it.
func (l *Lobby) withSecrets(
	ctx context.Context, before, s LobbyState, entry *wire.RoomMessage, ahead *RoomState,
) (_ LobbyState, _ *RoomState, err error) {
	waits := ahead.GetEpoch() == s.Epoch && ahead.GetHead() >= s.Head
	incomplete := s.lacksSecrets(l.user) || s.handChanged(before, l.user)
	if !waits && entry.Game != nil && incomplete && l.departureIn(entry) == nil {
		if ahead, err = l.c.GetRoom(ctx, l.id); err != nil {
			return s, nil, err
		}
	}
	if ahead.GetEpoch() == s.Epoch && ahead.GetHead() == s.Head {
		s = LobbyState{overlay(new(RoomState), s.RoomState)}
		s.Game = ahead.Game
	}
	return s, ahead, nil
}
