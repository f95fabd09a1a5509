package seating

import (
	"cmp"
	"slices"
)

// Party is who comes with a command that joins a lobby or a queue. An edge node has looked it up.
type Party struct {
	Members    []Companion // of the party that the command names; nil if it names none
	Attributes string      // the attributes in the caller's token, as JSON
}

// Companion is a member of a party.
type Companion struct {
	User       string
	Attributes string // the attributes in the user's token, as JSON
}

// With returns the caller, followed by the other members.
func (p *Party) With(caller string) []Companion {
	all := []Companion{{caller, p.Attributes}}
	for _, c := range p.Members {
		if c.User != caller {
			all = append(all, c)
		} else {
			all[0].Attributes = cmp.Or(p.Attributes, c.Attributes)
		}
	}
	return all
}

// maxSubscriptions bounds a party's subscriptions. It has at most one ticket in each pool.
const maxSubscriptions = 64

// Subscriptions returns the tickets that follow this party. Later steps do not modify the result.
func (l *Lobby) Subscriptions() []*Subscription { return l.head.Subscriptions }

// Subscribe starts or ends the subscription of a pool's ticket.
func (s *Step) Subscribe(pool string, m *Subscription) {
	all := slices.DeleteFunc(slices.Clone(s.head.Subscriptions), func(o *Subscription) bool {
		return o.Pool == pool && o.Ticket == m.Ticket
	})
	if !m.End {
		all = append(all, &Subscription{Pool: pool, Ticket: m.Ticket})
	}
	s.head.Subscriptions, s.headDirty = all[max(0, len(all)-maxSubscriptions):], true
}

// Members returns the users whose seats make them members, ordered by seat number.
func (l *Lobby) Members() []string {
	return l.usersWith(func(user string, _ *Seat) bool { return l.IsMember(user) })
}
