// Package turns is the state machine of a game with turns: who must move, until when, and who holds which hidden item.
// It knows neither the game's rules nor rooms, and does no I/O. A Step changes the game and records the moves, and
// package lobby turns those into entries of its log.
//
// Every turn takes one path. Each player who must move either submits a move or misses the turn. When none is left,
// the submitted moves take effect together and the next turn begins. A turn with one player is the simplest case, in
// which nothing stays sealed.
//
// Secrets are in rows of their own, never in Head or in an entry. Only View and FillReply read them, for one user. A
// draw picks at random when it happens, so no future draw is stored anywhere.
//
// # Reading order
//
//	game.go, turns.proto  a game, one step, and its rows
//	players.go            starting a game; the order of turns; players who join later
//	turn.go               moves and calls; passing the turn
//	clock.go              deadlines, outages and notices
//	result.go             forfeits, proposals and the end
//	claims.go             when players disagree about the end
//	kept.go               finished games, and the backend's corrections
//	zones.go, deal.go     where items are, and where they start
//	limits.go             which transfers a move may request
//	transfer.go           moving and showing items
//	view.go               what one user may see; erasure
package turns
