package chaos

import (
	"strings"
	"testing"
	"time"

	"muster/clients/wire"
)

func TestTicketCheckers(t *testing.T) {
	if all := newTicketHistory().verdicts(nil); len(redOf(all)) != len(all) {
		t.Errorf("with nothing to examine, only %v fail", redOf(all))
	}
	ann := []string{"ann"}
	waiting, matched := &wire.Ticket{State: "waiting", Users: ann}, &wire.Ticket{State: "matched", Users: ann}
	faults := []faultSpan{
		{Fault: killCore, From: time.Minute, Whole: time.Minute},
		{Fault: pauseEdge, From: 2 * time.Minute, Whole: 2 * time.Minute},
	}
	matchedWhile := func(cause string, confirmed bool, at time.Duration) func(*ticketHistory) {
		return func(b *ticketHistory) {
			b.recordAbsence(playerAbsence{cause: cause, from: at, to: at, confirmed: confirmed, room: "trio:1"})
		}
	}
	for i, test := range []struct {
		checker string // empty if the observation is allowed
		observe func(*ticketHistory)
	}{
		{"", func(b *ticketHistory) { b.checkParty(nil, ann) }},
		{"tickets follow parties", func(b *ticketHistory) { b.checkParty(waiting, []string{"ann", "bob"}) }},
		{"", func(b *ticketHistory) { b.checkRequest(waiting, nil) }},
		{"tickets follow requests", func(b *ticketHistory) { b.checkRequest(waiting, waiting) }},
		{"no match while playing", matchedWhile(causePlaying, false, 0)},
		{"", matchedWhile(causePlaying, false, time.Minute)},
		{"no match while playing", matchedWhile(causePlaying, true, 2*time.Minute)},
		{"no match while gone", matchedWhile(causeDisconnected, false, 0)},
		{"no match while gone", matchedWhile(causeDisconnected, true, time.Minute)},
		{"", matchedWhile(causeDisconnected, true, 2*time.Minute)},
	} {
		b := newTicketHistory()
		b.checkParty(waiting, ann)
		b.checkRequest(matched, waiting)
		b.recordAbsence(playerAbsence{cause: causePlaying})
		b.recordAbsence(playerAbsence{cause: causeDisconnected})
		test.observe(b)
		if red := strings.Join(redOf(b.verdicts(faults)), ", "); red != test.checker {
			t.Errorf("observation %d: %q fail, want %q", i, red, test.checker)
		}
	}
}
