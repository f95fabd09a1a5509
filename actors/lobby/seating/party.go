package seating

import "cmp"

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
