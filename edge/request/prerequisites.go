package request

import (
	"slices"

	"muster/actors/link"
	"muster/clients/wire"
)

// Prerequisites returns the queries that other shards must answer before a command goes to its owner: whether users
// consent to becoming members, who is in a party, and who may see the caller's receipts.
// The edge node asks, so that the owner never waits, and users who are admitted together share one entry of the log.
func Prerequisites(from Caller, c *wire.Command) (asks []*link.Up) {
	if (c.GetRead().GetOffset() != 0 || c.GetAck() != nil || c.GetThreadRead() != nil) && from.User != "" {
		ask := &link.Ask{App: from.App, What: &link.Ask_Viewers{Viewers: from.User}}
		return []*link.Up{{Shard: link.ShardOf(from.App, link.KindUser, from.User), Body: &link.Up_Ask{Ask: ask}}}
	}
	asks = askParty(from, c)
	if from.Backend {
		return asks
	}
	var users []string
	switch m := c.Method.(type) {
	case *wire.Command_RoomCreate:
		users = append(slices.Clip(m.RoomCreate.Members), from.User)
	case *wire.Command_RoomAdd:
		users = m.RoomAdd.Users
	case *wire.Command_LobbyReserve:
		users = m.LobbyReserve.Users
	case *wire.Command_LobbyInvite:
		users = m.LobbyInvite.Users
	case *wire.Command_RoomJoin:
		users = []string{from.User}
	default:
		return asks
	}
	var of [link.Shards]*link.Consent
	for _, user := range users {
		n := link.ShardOf(from.App, link.KindUser, user)
		if of[n] == nil {
			of[n] = &link.Consent{By: from.User, Friends: c.GetRoomJoin() != nil}
			ask := &link.Ask{App: from.App, What: &link.Ask_Consent{Consent: of[n]}}
			asks = append(asks, &link.Up{Shard: n, Body: &link.Up_Ask{Ask: ask}})
		}
		of[n].Users = append(of[n].Users, user)
	}
	return asks
}

// AddPrerequisite adds the answer to one of those queries to the command's message.
func AddPrerequisite(act *link.Act, d *link.Down) {
	a := d.GetAnswer()
	act.NoConsent = append(act.NoConsent, a.GetNoConsent()...)
	act.Friends = append(act.Friends, a.GetFriends()...)
	act.Party = append(act.Party, a.GetParty()...)
	act.Viewers = a.GetViewers()
	act.RoomsExhausted = act.RoomsExhausted || a.GetRoomsExhausted()
	act.LobbiesExhausted = act.LobbiesExhausted || a.GetLobbiesExhausted()
}
