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

// attributes are texts and numbers by name. Edges have checked their JSON.
type attributes map[string]any

func parse(text string) attributes {
	all := attributes{}
	_ = json.Unmarshal([]byte(text), &all) // absent: there are none
	return all
}

func (a attributes) String() string {
	if len(a) == 0 {
		return ""
	}
	text, _ := json.Marshal(a) // it was JSON
	return string(text)
}

// attributesOf are those of a new ticket. The application's count before those of tokens, and these before what the
// client says, which counts only where the pool lets it.
func (p *Pool) attributesOf(users []seating.Companion, given string, backend bool) (attributes, error) {
	all, said := ofAll(users), parse(given)
	for _, name := range slices.Sorted(maps.Keys(said)) {
		switch {
		case !backend && !slices.Contains(p.Client, name):
			return nil, fmt.Errorf("attributes: a client cannot set %.64q in this pool", name)
		case backend || all[name] == nil:
			all[name] = said[name]
		}
	}
	for _, name := range p.attributes() {
		if all[name] == nil {
			return nil, fmt.Errorf("attributes: the pool requires %s for every player", name)
		}
	}
	for _, n := range p.Near {
		if _, number := all[n.Name].(float64); !number {
			return nil, fmt.Errorf("attributes: %s: must be a number", n.Name)
		}
	}
	return all, nil
}

// ofAll is what the tokens of all users say: the mean of numbers, and texts in which they agree.
func ofAll(users []seating.Companion) attributes {
	all := parse(users[0].Attributes)
	for i, u := range users[1:] {
		own := parse(u.Attributes)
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

// regionsOf is how far a new ticket is from the regions of the pool.
func (p *Pool) regionsOf(given string) (attributes, error) {
	pings := parse(given)
	maps.DeleteFunc(pings, func(name string, _ any) bool { return !slices.Contains(p.Regions, name) })
	if len(pings) == 0 && len(p.Regions) > 0 {
		return nil, fmt.Errorf("regions: must include the ping to at least one of %v", p.Regions)
	}
	return pings, nil
}

// traits are a ticket as the search compares it.
type traits struct {
	equal  string    // all its values that have to be equal
	values []float64 // as Pool.Near; at least one
	pings  []float64 // as Pool.Regions; at least one
}

// traitsOf also takes a ticket that is older than the rules: what it lacks counts as 0, or as too far.
func (p *Pool) traitsOf(t *wire.Ticket) traits {
	all, pings := parse(t.Attributes), parse(t.Regions)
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
