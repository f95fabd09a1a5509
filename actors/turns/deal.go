package turns

import (
	"slices"

	"muster/clients/wire"
)

// deal fills the piles and deals the first hands, one item to each player at a time.
func (s *Step) deal() {
	status := s.head.Status
	s.secretsDirty = len(s.secrets.Piles) > 0 // the hands of the last game
	s.secrets = Secrets{}
	if len(s.Settings.Piles) == 0 {
		return
	}
	for range status.Players {
		s.secrets.Hands = append(s.secrets.Hands, &Secrets_Hand{})
	}
	for _, pile := range s.Settings.Piles {
		s.secrets.Piles = append(s.secrets.Piles, &Secrets_Pile{Items: slices.Clone(pile.Items)})
		status.Piles = append(status.Piles, uint64(len(pile.Items)))
	}
	if len(s.Settings.Transfers) > 0 {
		s.addZone(wire.ZoneTable, true)
		for _, shared := range s.Settings.Zones {
			s.addZone(shared.Name, shared.Open)
		}
	}
	for n, pile := range s.Settings.Piles {
		s.dealPile(zone{inPile, n}, int(pile.Deal))
		for _, item := range pile.Allies {
			s.introduceAllies(&wire.GameItem{Pile: pile.Name, Item: item})
		}
	}
	s.secretsDirty = true
}

func (s *Step) addZone(name string, open bool) {
	s.head.Status.Zones = append(s.head.Status.Zones, &wire.GameZone{Name: name, Open: open})
	s.secrets.Zones = append(s.secrets.Zones, &Secrets_Zone{})
}

func (s *Step) dealPile(pile zone, rounds int) {
	items := s.itemsIn(pile)
	for range rounds {
		for i, held := range s.secrets.Hands {
			hand := zone{inHand, i}
			if len(items) == 0 || s.spaceFor(pile, hand) == 0 {
				continue
			}
			at := s.randomBelow(len(items))
			s.setItems(hand, append(held.Items, items[at]))
			if !s.handsOutCopies(pile) {
				items = slices.Delete(items, at, at+1)
			}
		}
	}
	s.setItems(pile, items)
}

// introduceAllies lets the players who hold an item know each other. No version changes, because that would name them.
func (s *Step) introduceAllies(item *wire.GameItem) {
	var holders []int
	for i, hand := range s.secrets.Hands {
		if indexOfItem(hand.Items, item) >= 0 {
			holders = append(holders, i)
		}
	}
	for _, i := range holders {
		hand := s.secrets.Hands[i]
		for _, other := range holders {
			if seat := s.head.Status.Players[other].Seat; other != i && !slices.Contains(hand.Allies, seat) {
				hand.Allies = append(hand.Allies, seat)
			}
		}
	}
}

// reveal publishes a player's items from the piles with the setting reveal.
func (s *Step) reveal(i int) {
	s.head.Status.Players[i].Revealed = slices.DeleteFunc(s.handOf(i), func(item *wire.GameItem) bool {
		n := s.indexOfPile(item.Pile) // the lobby has no settings any more if it is ending
		return n < 0 || !s.Settings.Piles[n].Reveal
	})
}
