package wire

// ReachOf returns whom a request addresses, alerts or interrupts. That is what its command declares, unless the request
// only takes something back or moderates.
func ReachOf(c *Command) CommandSpec_Reach {
	declared := SpecOf(c.Name()).GetReaches()
	if declared == CommandSpec_REACH_UNSPECIFIED || c.Cancel || reachesNobody(c) {
		return CommandSpec_NOBODY
	}
	return declared
}

func reachesNobody(c *Command) bool {
	switch m := c.Method.(type) {
	case *Command_React:
		return m.React.GetEnd()
	case *Command_LobbyInvite:
		return m.LobbyInvite.GetEnd()
	case *Command_LobbyReserve:
		return m.LobbyReserve.GetEnd()
	case *Command_Typing:
		return m.Typing.GetStop()
	case *Command_Contact:
		return m.Contact.GetAction() != "subscribe"
	case *Command_RoomStop: // only its author and moderators can stop one question
		return m.RoomStop.GetQuestion() != 0
	}
	return false
}
