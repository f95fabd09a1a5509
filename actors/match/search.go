package match

import (
	"cmp"
	"iter"
	"math"
	"slices"
)

// candidate is a possible match: its tickets, and the team of each.
type candidate struct {
	tickets []*ticket
	teams   []string
	region  string
}

// bucket identifies the tickets that can be matched at all: they agree on Pool.Equal and are close enough to one
// region.
type bucket struct {
	equal  string
	region int
}

// search is one scan of all waiting tickets. Each bucket is sorted by the first attribute in Pool.Near, and a ticket is
// compared only with its neighbours there, so a scan costs O(n log n).
type search struct {
	*Pool
	now     int64
	buckets map[bucket][]*ticket
	matched map[*ticket]bool
}

// matches yields a match for each ticket that has one, oldest first, preferring the oldest partners.
func (p *Pool) matches(now int64, waiting []*ticket) iter.Seq[candidate] {
	s := &search{p, now, map[bucket][]*ticket{}, map[*ticket]bool{}}
	for _, t := range waiting {
		for region := range t.pings {
			if at := (bucket{t.equal, region}); s.reaches(t, region) {
				s.buckets[at] = append(s.buckets[at], t)
			}
		}
	}
	for _, l := range s.buckets {
		slices.SortFunc(l, byValue)
	}
	return func(yield func(candidate) bool) {
		for _, t := range waiting {
			if m, ok := s.matchOf(t); ok && !yield(m) {
				return
			}
		}
	}
}

func byValue(a, b *ticket) int {
	if a.values[0] != b.values[0] {
		return cmp.Compare(a.values[0], b.values[0])
	}
	return byAge(a, b)
}

func byAge(a, b *ticket) int { return cmp.Compare(a.Ticket.Id, b.Ticket.Id) }

// widening returns how far a ticket's limits have widened, from 0 to 1.
func (s *search) widening(t *ticket) float64 {
	return min(1, max(0, float64(s.now-int64(t.Ticket.Since))/float64(s.WidenMs)))
}

// reaches reports whether a ticket accepts a region. It uses the ticket's own waiting time, so that nobody gets a bad
// connection because another player has waited.
func (s *search) reaches(t *ticket, region int) bool {
	return t.pings[region] <= s.Ping.at(s.widening(t))
}

// matchOf finds a match for a ticket, in the closest region that has one.
func (s *search) matchOf(t *ticket) (best candidate, ok bool) {
	if s.matched[t] {
		return best, false
	}
	ping := math.Inf(1)
	for region, ms := range t.pings {
		if ms >= ping || !s.reaches(t, region) {
			continue
		}
		if m, full := s.fillMatch(t, s.neighbours(t, s.buckets[bucket{t.equal, region}])); full {
			if best, ok, ping = m, true, ms; len(s.Regions) > 0 {
				best.region = s.Regions[region]
			}
		}
	}
	for _, t := range best.tickets {
		s.matched[t] = true
	}
	return best, ok
}

// neighbours returns the tickets next to t in a bucket that are near enough to it, oldest first.
func (s *search) neighbours(t *ticket, l []*ticket) (near []*ticket) {
	at, _ := slices.BinarySearchFunc(l, t, byValue)
	waited := s.widening(t)
	for _, way := range [...]int{-1, 1} {
		for i, left := at+way, 2*s.Max+16; 0 <= i && i < len(l) && left > 0; i += way {
			if s.matched[l[i]] {
				continue
			}
			apart := s.firstMismatch(t, l[i], waited)
			if left--; apart == 0 {
				break // all further tickets are too far as well
			} else if apart < 0 {
				near = append(near, l[i])
			}
		}
	}
	slices.SortFunc(near, byAge)
	return near
}

// firstMismatch returns the first attribute in which two tickets are too far apart, or -1.
func (s *search) firstMismatch(a, b *ticket, waited float64) int {
	for i, n := range s.Near {
		if math.Abs(a.values[i]-b.values[i]) > n.Within.at(waited) {
			return i
		}
	}
	return -1
}

// fillMatch adds other tickets to t while they fit, and reports whether the match is large enough. The limits of t
// apply to all of them.
func (s *search) fillMatch(t *ticket, others []*ticket) (candidate, bool) {
	waited := s.widening(t)
	minimum := int(math.Ceil(s.Min.at(waited)))
	if t.size()+players(others) < minimum {
		return candidate{}, false
	}
	chosen, n := []*ticket{t}, t.size()
	for _, o := range others {
		far := func(c *ticket) bool { return s.firstMismatch(c, o, waited) >= 0 }
		if n+o.size() > s.Max || slices.ContainsFunc(chosen, far) {
			continue
		}
		if more := append(chosen, o); o.size() == 1 || s.assignTeams(more, 0) != nil {
			chosen, n = more, n+o.size()
		}
	}
	if n < minimum {
		return candidate{}, false
	}
	teams := s.assignTeams(chosen, minimum/s.teams())
	return candidate{tickets: chosen, teams: teams}, teams != nil
}

func players(tickets []*ticket) (n int) {
	for _, t := range tickets {
		n += t.size()
	}
	return n
}

// assignTeams gives each ticket a team so that no team is below the minimum, or returns nil. It places the
// largest tickets first, and tries balanced teams before filling one team after another.
func (s *search) assignTeams(tickets []*ticket, minimum int) []string {
	order := make([]int, len(tickets))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return tickets[b].size() - tickets[a].size() })
	for _, even := range [...]bool{true, false} {
		sizes, teams, placed := make([]int, s.teams()), make([]string, len(tickets)), 0
		for _, i := range order {
			fits := func(n int) bool { return n+tickets[i].size() <= s.teamSize() }
			team := slices.IndexFunc(sizes, fits)
			if team < 0 {
				break
			} else if even {
				team = slices.Index(sizes, slices.Min(sizes))
			}
			sizes[team] += tickets[i].size()
			teams[i], placed = s.team(team), placed+1
		}
		if placed == len(tickets) && slices.Min(sizes) >= minimum {
			return teams
		}
	}
	return nil
}
