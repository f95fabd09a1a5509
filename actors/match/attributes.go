package match

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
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

// attributesOf returns the attributes of a new ticket. The backend's values override those in tokens, which override
// the client's. A client can set only the attributes that the pool allows.
func (p *Pool) attributesOf(users []seating.Companion, given string, backend bool) (attributes, error) {
	all, requested := combineAttributes(users), parseAttributes(given)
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
	for _, n := range p.Near {
		if _, number := all[n.Name].(float64); !number {
			return nil, fmt.Errorf("attributes: %s: must be a number", n.Name)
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
// agree.
func combineAttributes(users []seating.Companion) attributes {
	all := parseAttributes(users[0].Attributes)
	for i, u := range users[1:] {
		own := parseAttributes(u.Attributes)
		for name, value := range all {
			mean, numbers := value.(float64)
			if n, number := own[name].(float64); numbers && number {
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
	pings := parseAttributes(given)
	maps.DeleteFunc(pings, func(name string, _ any) bool { return !slices.Contains(p.Regions, name) })
	if len(pings) == 0 && len(p.Regions) > 0 {
		return nil, fmt.Errorf("regions: must include the ping to at least one of %v", p.Regions)
	}
	return pings, nil
}

// traits are the values by which the search compares a ticket.
type traits struct {
	equal  string    // all values that must be equal, concatenated
	values []float64 // in the order of Pool.Near; at least one
	pings  []float64 // in the order of Pool.Regions; at least one
}

// traitsOf also accepts a ticket from before a change of the rules. A missing attribute counts as 0, and a missing ping
// as too high.
func (p *Pool) traitsOf(t *wire.Ticket) traits {
	all, pings := parseAttributes(t.Attributes), parseAttributes(t.Regions)
	r := traits{values: make([]float64, max(1, len(p.Near))), pings: make([]float64, max(1, len(p.Regions)))}
	for _, name := range p.Equal {
		r.equal += fmt.Sprintf("%#v,", all[name])
	}
	for i, n := range p.Near {
		r.values[i], _ = all[n.Name].(float64)
	}
	for i, name := range p.Regions {
		ms, known := pings[name].(float64)
		if r.pings[i] = ms; !known {
			r.pings[i] = math.Inf(1)
		}
	}
	return r
}
