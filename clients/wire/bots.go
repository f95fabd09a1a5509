package wire

// The limits and defaults of bot.claim and bot.renew.
const (
	MaxBotLeases  = 100 // in one reply
	MaxBotContext = 100 // earlier messages in a lease

	DefaultBotWaitMs = 10_000 // also the longest wait of bot.renew
	MaxBotWaitMs     = 60_000

	MinBotLeaseMs     = 1000
	DefaultBotLeaseMs = 15_000
	MaxBotLeaseMs     = 600_000
)

// TermOf returns the term of a command that a bot can send under its lease, or 0.
func TermOf(c *Command) uint64 {
	switch m := c.GetMethod().(type) {
	case *Command_Send:
		return m.Send.GetTerm()
	case *Command_Append:
		return m.Append.GetTerm()
	case *Command_Edit:
		return m.Edit.GetTerm()
	case *Command_Delete:
		return m.Delete.GetTerm()
	case *Command_React:
		return m.React.GetTerm()
	case *Command_Cast:
		return m.Cast.GetTerm()
	}
	return 0
}

// BotResultOf returns how a command ends a bot's lease, or nil if it does not.
func BotResultOf(c *Command) *BotResult {
	if m := c.GetBotDone(); m != nil {
		return &BotResult{Retry: m.Retry, Release: m.Release, WakeAt: m.WakeAt}
	}
	if m := c.GetSend(); m != nil {
		return m.Done
	}
	return c.GetAppend().GetDone()
}
