package match

import (
	"cmp"
	"iter"
	"math"
	"slices"
)

// found is a match: its tickets, and the team of each.
type found struct {
	tickets []*ticket
	teams   []string
	region  string
}

// line names the tickets that may meet at all: they are equal where they must be, and near enough to one region.
type line struct {
	equal  string
	region int
}

// search is one look at all tickets that wait. Each line is in the order of the first attribute that has to be near,
// and a ticket is compared with its neighbours there alone, so the look costs n log n.
type search struct {
	*Pool
	now     int64
	lines   map[line][]*ticket
	matched map[*ticket]bool
}

// matches gives each ticket, the oldest first, the oldest that fit it.
func (p *Pool) matches(now int64, waiting []*ticket) iter.Seq[found] {
	s := &search{p, now, map[line][]*ticket{}, map[*ticket]bool{}}
	for _, t := range waiting {
		for region := range t.pings {
			if at := (line{t.equal, region}); s.reaches(t, region) {
				s.lines[at] = append(s.lines[at], t)
			}
		}
	}
	for _, l := range s.lines {
		slices.SortFunc(l, byValue)
	}
	return func(yield func(found) bool) {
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

// waited is how far the limits of a ticket have widened, from 0 to 1.
func (s *search) waited(t *ticket) float64 {
	return min(1, max(0, float64(s.now-int64(t.Ticket.Since))/float64(s.WidenMs)))
}

// reaches goes by the ticket's own time: nobody gets a bad line because another has waited.
func (s *search) reaches(t *ticket, region int) bool {
	return t.pings[region] <= s.Ping.at(s.waited(t))
}

// matchOf finds a match around a ticket, in the region that is nearest to it of those that have one.
func (s *search) matchOf(t *ticket) (best found, ok bool) {
	if s.matched[t] {
		return best, false
	}
	ping := math.Inf(1)
	for region, ms := range t.pings {
		if ms >= ping || !s.reaches(t, region) {
			continue
		}
		if m, full := s.fill(t, s.around(t, s.lines[line{t.equal, region}])); full {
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

// around are neighbours of a ticket that are near enough to it, the oldest first.
func (s *search) around(t *ticket, l []*ticket) (near []*ticket) {
	at, _ := slices.BinarySearchFunc(l, t, byValue)
	waited := s.waited(t)
	for _, way := range [...]int{-1, 1} {
		for i, left := at+way, 2*s.Max+16; 0 <= i && i < len(l) && left > 0; i += way {
			if s.matched[l[i]] {
				continue
			}
			apart := s.apart(t, l[i], waited)
			if left--; apart == 0 {
				break // and so are all behind it
			} else if apart < 0 {
				near = append(near, l[i])
			}
		}
	}
	slices.SortFunc(near, byAge)
	return near
}

// apart is the first attribute in which two tickets are too far from each other; -1: none.
func (s *search) apart(a, b *ticket, waited float64) int {
	for i, n := range s.Near {
		if math.Abs(a.values[i]-b.values[i]) > n.Within.at(waited) {
			return i
		}
	}
	return -1
}

// fill adds others to a ticket while they fit, and reports whether that is enough. Its limits count for all of them.
func (s *search) fill(t *ticket, others []*ticket) (found, bool) {
	waited := s.waited(t)
	least := int(math.Ceil(s.Min.at(waited)))
	if t.size()+players(others) < least {
		return found{}, false
	}
	chosen, n := []*ticket{t}, t.size()
	for _, o := range others {
		far := func(c *ticket) bool { return s.apart(c, o, waited) >= 0 }
		if n+o.size() > s.Max || slices.ContainsFunc(chosen, far) {
			continue
		}
		if more := append(chosen, o); o.size() == 1 || s.split(more, 0) != nil {
			chosen, n = more, n+o.size()
		}
	}
	if n < least {
		return found{}, false
	}
	teams := s.split(chosen, least/s.teams())
	return found{tickets: chosen, teams: teams}, teams != nil
}

func players(tickets []*ticket) (n int) {
	for _, t := range tickets {
		n += t.size()
	}
	return n
}

// split puts each ticket into a team so that each team has at least some players; nil: it has found no way. Teams are
// as even as they come when the largest ticket goes first, or else filled one after the other.
func (s *search) split(tickets []*ticket, least int) []string {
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
		if placed == len(tickets) && slices.Min(sizes) >= least {
			return teams
		}
	}
	return nil
}
