package match

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"muster/actors/lobby/seating"
	"muster/clients/wire"
)

// attributes are strings and numbers by name. Edge nodes have validated their JSON.
type attributes map[string]any

func parseAttributes(text string) attributes {
	all := attributes{}
	_ = json.Unmarshal([]byte(text), &all) // an empty text has no attributes
	return all
}

func (a attributes) String() string {
	if len(a) == 0 {
		return ""
	}
	text, _ := json.Marshal(a) // cannot fail, because it was decoded from JSON
	return string(text)
}

// only deletes all attributes except the named ones.
func (a attributes) only(names []string) attributes {
	maps.DeleteFunc(a, func(name string, _ any) bool { return !slices.Contains(names, name) })
	return a
}

// attributesOf returns the attributes of a new ticket. The backend's values override those in tokens, which override
// the client's. A client can set only the attributes that the pool allows.
func (p *Pool) attributesOf(users []seating.Companion, given string, backend bool) (attributes, error) {
	all, requested := combineAttributes(users, p.Equal), parseAttributes(given)
	for _, name := range slices.Sorted(maps.Keys(requested)) {
		switch {
		case !backend && !slices.Contains(p.Client, name):
			return nil, fmt.Errorf("attributes: a client cannot set %.64q in this pool", name)
		case backend || all[name] == nil:
			all[name] = requested[name]
		}
	}
	for _, name := range p.attributes() {
		if all[name] == nil {
			return nil, explainMissing(users, name)
		}
	}
	for _, name := range p.numbers() {
		if _, number := all[name].(float64); !number {
			return nil, fmt.Errorf("attributes: %s: must be a number", name)
		}
	}
	return all, nil
}

// explainMissing returns the reason why combineAttributes has dropped an attribute. It names no value, because the
// members of a party cannot read each other's tokens.
func explainMissing(users []seating.Companion, name string) error {
	for _, u := range users {
		if parseAttributes(u.Attributes)[name] == nil {
			return fmt.Errorf("attributes: the pool requires %s for every player, and %s has none", name, u.User)
		}
	}
	return fmt.Errorf("attributes: the party's members disagree on %s, which must be the same for all of them", name)
}

// membersOf returns the Ticket.members to store. A single user's attributes are the ticket's, so it stores none.
func membersOf(users []seating.Companion) (members []*wire.TicketMember) {
	if len(users) == 1 {
		return nil
	}
	for _, u := range users {
		members = append(members, &wire.TicketMember{User: u.User, Attributes: u.Attributes})
	}
	return members
}

// combineAttributes merges the attributes in the users' tokens: the mean of each number, and each string on which all
// agree. A number that must be equal, such as a mode, counts as a string.
func combineAttributes(users []seating.Companion, equal []string) attributes {
	all := parseAttributes(users[0].Attributes)
	for i, u := range users[1:] {
		own := parseAttributes(u.Attributes)
		for name, value := range all {
			mean, numbers := value.(float64)
			if n, number := own[name].(float64); numbers && number && !slices.Contains(equal, name) {
				all[name] = mean + (n-mean)/float64(i+2)
			} else if own[name] != value {
				delete(all, name)
			}
		}
	}
	return all
}

// regionsOf returns a new ticket's pings to the pool's regions.
func (p *Pool) regionsOf(given string) (attributes, error) {
	pings := parseAttributes(given).only(p.Regions)
	if len(pings) == 0 && len(p.Regions) > 0 {
		return nil, fmt.Errorf("regions: must include the ping to at least one of %v", p.Regions)
	}
	return pings, nil
}
