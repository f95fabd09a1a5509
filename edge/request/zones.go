package request

import (
	"cmp"
	"slices"

	"muster/clients/wire"
)

var builtInZones = []string{wire.ZoneHand, wire.ZoneHands, wire.ZoneTable}

func checkZones(zones []*wire.SharedZone, piles []*wire.Pile) *Fault {
	if len(zones) > wire.MaxZones {
		return Over("at most %d zones are allowed", wire.MaxZones)
	}
	taken := slices.Clone(builtInZones)
	for _, p := range piles {
		taken = append(taken, p.Name)
	}
	for _, z := range zones {
		if bad := checkPileName(z.Name); bad != nil {
			return bad.In("name")
		}
		if slices.Contains(taken, z.Name) {
			return Bad("name: %s is already the name of a pile or a zone", z.Name)
		}
		taken = append(taken, z.Name)
	}
	return nil
}

func checkTransferRules(rules []*wire.TransferRule, piles []*wire.Pile) *Fault {
	if len(rules) > wire.MaxRules {
		return Over("at most %d rules are allowed", wire.MaxRules)
	}
	for _, p := range piles {
		if len(rules) > 0 && slices.Contains(builtInZones, p.Name) {
			return Bad("cannot be combined with a pile that is named %s", p.Name)
		}
	}
	for _, r := range rules {
		if r.Max > wire.MaxDraw {
			return Bad("max: must be at most %d", wire.MaxDraw)
		}
		if bad := checkRoute(r.From, r.To, r.Holder); bad != nil {
			return bad
		}
	}
	return nil
}

// checkRoute validates the fields that a transfer and a rule have in common. Only from is required.
func checkRoute(from, to, holder string) *Fault {
	bad := checkPileName(from).In("from")
	if to != "" {
		bad = cmp.Or(bad, checkPileName(to).In("to"))
	}
	if holder != "" {
		bad = cmp.Or(bad, checkItem(holder).In("holder"))
	}
	return bad
}

func checkTransfers(transfers []*wire.ItemTransfer) *Fault {
	items := 0
	for _, t := range transfers {
		items += t.Requested()
	}
	if len(transfers) > wire.MaxDraws || items > wire.MaxDraw {
		return Over("at most %d transfers of %d items in total are allowed", wire.MaxDraws, wire.MaxDraw)
	}
	for _, t := range transfers {
		switch {
		case (t.To == "") == (len(t.ShowTo) == 0):
			return Bad("set either to or show_to")
		case t.Count != 0 && len(t.Items) > 0:
			return Bad("count: cannot be combined with items")
		case t.FromSeat != 0 && t.From != wire.ZoneHand, t.ToSeat != 0 && t.To != wire.ZoneHand:
			return Bad("from_seat and to_seat are only for the zone hand")
		}
		bad := cmp.Or(
			checkRoute(t.From, t.To, t.Holder),
			checkSeatNumbers(t.ShowTo).In("show_to"),
			checkGameItems(t.Items).In("items"),
		)
		if bad != nil {
			return bad
		}
	}
	return nil
}

func checkGameItems(items []*wire.GameItem) *Fault {
	for _, item := range items {
		if bad := cmp.Or(checkPileName(item.Pile).In("pile"), checkItem(item.Item).In("item")); bad != nil {
			return bad
		}
	}
	return nil
}
