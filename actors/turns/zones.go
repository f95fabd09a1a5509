package turns

import (
	"slices"

	"muster/clients/wire"
)

// zone locates a place for items. Every item of a game is in exactly one, except that a pile with the refill "always"
// keeps its items and hands out copies.
type zone struct {
	kind  zoneKind
	index int // in Secrets
}

type zoneKind uint8

const (
	inPile zoneKind = iota
	inHand
	inShared
)

// table is the first shared zone. A game without the setting transfers does not store it: there, the table is whatever
// is in no pile and no hand.
var table = zone{inShared, 0}

// hasZones reports whether the game stores its shared zones, and limits and logs its transfers.
func (g *Game) hasZones() bool { return len(g.head.Status.Zones) > 0 }

// findZone returns the zone with a name. For a hand, seat must be that of a player.
func (s *Step) findZone(name string, seat uint64) (z zone, ok bool) {
	if name == wire.ZoneHand {
		return zone{inHand, s.head.indexOfSeat(seat)}, true
	}
	if i := slices.IndexFunc(s.head.Status.Zones, func(z *wire.GameZone) bool { return z.Name == name }); i >= 0 {
		return zone{inShared, i}, true
	}
	i := s.indexOfPile(name)
	return zone{inPile, i}, i >= 0
}

func (s *Step) indexOfPile(name string) int {
	return slices.IndexFunc(s.Settings.Piles, func(p *wire.Pile) bool { return p.Name == name })
}

// describe is the inverse of findZone.
func (s *Step) describe(z zone) (name string, seat uint64) {
	switch {
	case z.kind == inPile:
		return s.Settings.Piles[z.index].Name, 0
	case z.kind == inHand:
		return wire.ZoneHand, s.head.Status.Players[z.index].Seat
	case z == table:
		return wire.ZoneTable, 0
	}
	return s.head.Status.Zones[z.index].Name, 0
}

// isOpen reports whether everyone sees a zone's items.
func (s *Step) isOpen(z zone) bool {
	return z == table || z.kind == inShared && s.head.Status.Zones[z.index].Open
}

// handsOutCopies reports whether a zone is a pile that never changes.
func (s *Step) handsOutCopies(z zone) bool {
	return z.kind == inPile && s.Settings.Piles[z.index].Refill == "always"
}

// itemsIn returns a copy of a zone's list of items. The items are shared, and never modified.
func (s *Step) itemsIn(z zone) []*wire.GameItem {
	switch {
	case z.kind == inHand:
		return s.handOf(z.index)
	case z.kind == inPile:
		names := s.secrets.Piles[z.index].Items
		items := make([]*wire.GameItem, len(names))
		for i, name := range names {
			items[i] = &wire.GameItem{Pile: s.Settings.Piles[z.index].Name, Item: name}
		}
		return items
	case s.hasZones():
		return slices.Clone(s.secrets.Zones[z.index].Items)
	}
	return nil
}

// handOf returns a copy of a player's hand.
func (g *Game) handOf(i int) []*wire.GameItem {
	if len(g.secrets.Hands) == 0 {
		return nil
	}
	return slices.Clone(g.secrets.Hands[i].Items)
}

// setItems replaces a zone's items, and publishes their number.
func (s *Step) setItems(z zone, items []*wire.GameItem) {
	status := s.head.Status
	switch {
	case s.handsOutCopies(z), z.kind == inShared && !s.hasZones():
		return
	case z.kind == inPile:
		pile := s.secrets.Piles[z.index]
		pile.Items = pile.Items[:0]
		for _, item := range items {
			pile.Items = append(pile.Items, item.Item)
		}
		status.Piles[z.index] = uint64(len(items))
	case z.kind == inHand:
		s.secrets.Hands[z.index].Items = items
		status.Players[z.index].HandSize = uint32(len(items))
		status.Players[z.index].HandVer++
	default:
		s.secrets.Zones[z.index].Items = items
		status.Zones[z.index].Size = uint32(len(items))
	}
	s.secretsDirty = true
}

// spaceFor returns how many items can go from one zone to another. Hands and copies are limited, which bounds the row.
func (s *Step) spaceFor(from, to zone) int {
	space := wire.MaxItems
	if to.kind == inHand {
		space = wire.MaxHeldItems/len(s.secrets.Hands) - len(s.secrets.Hands[to.index].Items)
	}
	if s.hasZones() && s.handsOutCopies(from) {
		space = min(space, wire.MaxHeldItems-s.countOutsidePiles())
	}
	return max(space, 0)
}

func (s *Step) countOutsidePiles() (n int) {
	for _, hand := range s.secrets.Hands {
		n += len(hand.Items)
	}
	for _, shared := range s.secrets.Zones {
		n += len(shared.Items)
	}
	return n
}

func indexOfItem(items []*wire.GameItem, item *wire.GameItem) int {
	return slices.IndexFunc(items, func(it *wire.GameItem) bool { return it.Item == item.Item && it.Pile == item.Pile })
}

// subtract removes the first equal item from a list for each of some items. It also returns those that it has found.
func subtract(list, items []*wire.GameItem) (rest, found []*wire.GameItem) {
	wanted := map[[2]string]int{}
	for _, item := range items {
		wanted[[2]string{item.Pile, item.Item}]++
	}
	takeWanted := func(item *wire.GameItem) bool {
		key := [2]string{item.Pile, item.Item}
		if wanted[key] == 0 {
			return false
		}
		wanted[key]--
		return true
	}
	rest = slices.DeleteFunc(list, takeWanted)
	return rest, slices.DeleteFunc(slices.Clone(items), takeWanted) // what is still wanted is missing
}
