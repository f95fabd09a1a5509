package wire

// Limits of a game with turns.
const (
	MaxTurnMs     = 30 * 86_400_000
	MaxClockMs    = 365 * 86_400_000
	MaxPlayers    = 100
	MaxTurns      = 100_000  // in one game
	MaxGameState  = 16 << 10 // bytes
	MaxSealedMove = 2 << 10  // bytes
	MaxResultData = 1 << 10  // bytes
	MaxPiles      = 16
	MaxPileName   = 32       // bytes
	MaxItem       = 64       // bytes
	MaxItems      = 1000     // in all piles
	MaxItemBytes  = 16 << 10 // in all piles
	MaxHeldItems  = 2000     // divided equally among the hands of a game's players
	MaxDraw       = 200      // items that one move draws or shows, or that a pile deals to one player
	MaxDraws      = 100      // in one move
	MaxOwnGames   = 1000     // in a reply to lobby.turns
	MaxZones      = 16
	MaxRules      = 64   // in the setting transfers
	MaxSeenItems  = 1000 // divided equally among a game's players
	MaxCalls      = 10   // of one player in one turn
	MaxLagMs      = 5000
	MaxFreshTurns = 100
	MaxKeptGames  = 100 // finished games of one lobby
)

// The names of the zones that every game has.
const (
	ZoneHand  = "hand"
	ZoneHands = "hands" // only in a TransferRule
	ZoneTable = "table"
)

// Requested returns the number of items that a transfer in a request asks for.
func (t *ItemTransfer) Requested() int { return max(len(t.Items), int(min(t.Count, MaxItems)), 1) }

// RemoveContent removes what the move's author has written. What the server has certified stays.
func (m *GameMove) RemoveContent() {
	m.Body, m.State, m.Deleted = "", "", true
	if m.Result != nil {
		m.Result = &GameResult{Winners: m.Result.Winners}
	}
}
