package chat

import "time"

// Limits of a room.
const (
	MaxMembers = 10_000 // unless the application says otherwise
	maxAsking  = 1000
	large      = 1000 // members, above which those who only follow are not sent each entry
	MaxPage    = 100
	all        = 100       // members whom one that is no moderator can mention at once
	page       = 50        // entries of a page, if the client does not say
	pageBytes  = 256 << 10 // about
	pageScan   = 1000      // rows that are read for a page, at most

	pageMembers = 100
	peopleKept  = 256 // rows of members that a room holds between its steps
)

// tellEvery is the least time between two words of a room about reactions, or receipts, in ms.
const tellEvery = 1000

// Client ids are known for a day and an hour after the time in them.
const (
	idAge   = 24 * time.Hour
	idAhead = 10 * time.Minute
)
