package chat

import "muster/actors/core"

// Kinds of actors, as their rows are kept under.
const (
	RoomKind   = "lasting"
	ListKind   = "conversations"
	PusherKind = "pushes"
	TokenKind  = "token"
	SeatsKind  = "seats" // this and the next are in package match
	QueueKind  = "queue"
)

// Kinds of rows: those with a capital letter are numbered.
const (
	OfHead     = 0
	OfSettings = 's'
	OfDocument = 'd'
	OfMember   = 'm' // by user
	OfEntry    = 'E' // by offset
	OfKeys     = 'r' // reactions, by offset and number of the member
	OfTail     = 'T' // by offset
	OfMarks    = 'v'
	OfNothing  = '-' // there is no such row
	OfSent     = 'k' // by sender and client id; stands elsewhere, as it goes with its hour
)

func headRow() core.Row                 { return core.Row{Kind: OfHead} }
func settingsRow() core.Row             { return core.Row{Kind: OfSettings} }
func memberRow(user string) core.Row    { return core.Row{Kind: OfMember, ID: user} }
func entryRow(offset uint64) core.Row   { return core.Row{Kind: OfEntry, Offset: offset} }
func sentRow(by string, id ID) core.Row { return core.Row{Kind: OfSent, ID: by, Client: id} }
