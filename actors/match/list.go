package match

import (
	"cmp"
	"iter"
	"slices"
)

// ticketList holds a queue's tickets in the order of their IDs, which is by age, and counts those that wait. A removed
// ticket stays in the slice until half of it is garbage, so that draining a queue takes linear time.
type ticketList struct {
	items   []*ticket
	garbage int
	waiting struct{ tickets, players int }
}

func (l *ticketList) len() int { return len(l.items) - l.garbage }

// all yields the tickets, oldest first. The caller can remove tickets meanwhile.
func (l *ticketList) all() iter.Seq[*ticket] {
	return func(yield func(*ticket) bool) {
		for _, t := range l.items {
			if !t.removed && !yield(t) {
				return
			}
		}
	}
}

// find returns the ticket with an ID, or nil.
func (l *ticketList) find(id uint64) *ticket {
	i, found := slices.BinarySearchFunc(l.items, id, func(t *ticket, id uint64) int {
		return cmp.Compare(t.Ticket.Id, id)
	})
	if !found || l.items[i].removed {
		return nil
	}
	return l.items[i]
}

// add appends a ticket whose ID is higher than all others.
func (l *ticketList) add(t *ticket) {
	l.items = append(l.items, t)
	l.update(t)
}

// update must follow every change of a ticket.
func (l *ticketList) update(t *ticket) {
	players := 0
	if !t.removed && t.Ticket.State == waiting && t.Ticket.Room == "" {
		players = t.size()
	}
	l.waiting.tickets += min(players, 1) - min(t.counted, 1)
	l.waiting.players += players - t.counted
	t.counted, t.planned = players, false
}

func (l *ticketList) remove(t *ticket) {
	t.removed = true
	l.update(t)
	l.garbage++
	if l.garbage > len(l.items)/2 {
		l.items, l.garbage = slices.Collect(l.all()), 0 // a new slice, because a scan may hold the old one
	}
}
