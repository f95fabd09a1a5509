package demo

// Kinds are the lobbies of the game and of the desk, in the words of the setting room-defaults.
var Kinds = []string{
	`demo-puck:lobby.types=[{"type":"red","capacity":2},{"type":"blue","capacity":2}]`,
	`demo-puck:lobby.code=true`,
	`demo-puck:lobby.start=ready`,
	`demo-puck:lobby.countdown_ms=3000`,
	`demo-puck:lobby.empty_ms=1000`,
	`demo-puck:lobby.group=demo-puck`,

	`demo-case:lobby.types=[{"type":"customer","capacity":1},{"type":"agent","capacity":1}]`,
	`demo-case:lobby.spectators=0`,
	`demo-case:lobby.listed=true`,
	`demo-case:lobby.grace_ms=120000`,
	`demo-case:lobby.group=demo-case`,
}
