package chaos

import (
	"slices"
	"sync"
	"time"

	"muster/clients/wire"
)

// ticketHistory checks what the rounds of matchmaking have observed.
type ticketHistory struct {
	mu             sync.Mutex
	party, request verdict
	absences       []playerAbsence
}

// The values of Ticket.paused.
const (
	causePlaying      = "playing"
	causeDisconnected = "disconnected"
)

// absenceDelay is how long a queue may take to learn of an absence if there is no fault.
const absenceDelay = 5 * time.Second

// playerAbsence is a time in which a waiting player could not play, although there were enough players for a match.
type playerAbsence struct {
	user, cause string
	from, to    time.Duration
	confirmed   bool   // the ticket was paused or had ended before the last player queued
	room        string // the match, if there was one
}

// newTicketHistory creates the verdicts of tickets. After a party changes, its ticket must list exactly its members or
// end. After a repeated queue.join, it must be matched by its new attributes.
func newTicketHistory() *ticketHistory {
	return &ticketHistory{
		party:   verdict{Checker: "tickets follow parties", Of: "party changes"},
		request: verdict{Checker: "tickets follow requests", Of: "repeated requests"},
	}
}

// checkParty requires that a ticket lists the members of its party, once it has had time to follow a change. t is nil
// if the ticket has ended.
func (b *ticketHistory) checkParty(t *wire.Ticket, members []string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.party.Examined++
	if t == nil {
		b.party.exempt("tickets that had ended before they were read")
	}
	if t != nil && !slices.Equal(t.Users, members) {
		b.party.fail("ticket %d has the users %v, but its party %s has %v", t.Id, t.Users, t.Party, members)
	}
}

// checkRequest requires that two tickets whose latest requests fit each other were matched, once they have had time. If
// a fault has ended one of them, there is nothing to examine.
func (b *ticketHistory) checkRequest(party, rival *wire.Ticket) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if party == nil || rival == nil {
		b.request.exempt("tickets that had ended before they were read")
		return
	}
	b.request.Examined++
	if party.State != "matched" {
		b.request.fail("ticket %d of %v was not matched with ticket %d, which fits its latest request",
			party.Id, party.Users, rival.Id)
	}
}

func (b *ticketHistory) recordAbsence(a playerAbsence) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.absences = append(b.absences, a)
}

// excusedBy reports whether a fault can have kept an absence from the queue. A confirmed disconnect can still be undone
// by a frozen or isolated node that announces a session whose end it has missed.
func (a playerAbsence) excusedBy(f faultSpan) bool {
	hidesSessions := f.Fault == pauseEdge || f.Fault == pauseCore || f.Fault == partition
	return f.From <= a.to && a.from <= f.Whole+aftermath &&
		(!a.confirmed || a.cause == causeDisconnected && hidesSessions)
}

// verdicts also requires that no party was matched while a member was in a game, disconnected or signed out. The queue
// has 5 s to learn of that, or longer near a fault.
func (b *ticketHistory) verdicts(faults []faultSpan) []verdict {
	b.mu.Lock()
	defer b.mu.Unlock()
	playing := verdict{Checker: "no match while playing", Of: "games"}
	gone := verdict{Checker: "no match while gone", Of: "disconnects and sign-outs"}
	for _, a := range b.absences {
		v := &gone
		if a.cause == causePlaying {
			v = &playing
		}
		if slices.ContainsFunc(faults, a.excusedBy) {
			v.exempt("absences that a fault can have kept from the queue")
			continue
		}
		v.Examined++
		if a.room != "" {
			v.fail("%v: %s was matched in %s after being %s for %v", a.to, a.user, a.room, a.cause, a.to-a.from)
		}
	}
	return []verdict{b.party.finish(), b.request.finish(), playing.finish(), gone.finish()}
}
