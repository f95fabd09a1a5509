package search

import (
	"cmp"
	"math"
	"slices"
)

// These values were chosen with `muster bench match`.
const (
	fairShare     = 0.22 // of the current window: the gap between teams that is not worth waiting for a better match
	buildAttempts = 4
	starveAfter   = 4 // times Rules.WidenMs
)

// buildTeams returns the tickets of a match among r.near and the team of each, or nil. Large parties can make even the
// best split lopsided. A patient search then tries other partners, and waits for them until the anchor's limits have
// fully widened.
func (r *run) buildTeams(anchor *entry) (best []*entry, bestTeams []int) {
	fair, bestGap := math.Inf(1), math.Inf(1)
	if r.Patient && r.TeamSize > 1 {
		fair = max(r.window(0), fairShare*r.window(anchor.widening))
	}
	for range buildAttempts {
		chosen := r.builder.build(anchor, r.near)
		if chosen == nil || players(chosen) < players(best) {
			break
		}
		slices.SortFunc(chosen, func(a, b *entry) int { return cmp.Or(b.size-a.size, byAge(a, b)) })
		teams, gap := balanceTeams(chosen, r.Teams, r.builder.packer.plan)
		if gap <= fair/2 {
			return chosen, teams
		}
		if gap < bestGap {
			best, bestTeams, bestGap = slices.Clone(chosen), teams, gap
		}
		worst := mostDeviant(chosen, anchor)
		r.near = slices.DeleteFunc(r.near, func(e *entry) bool { return e == worst })
	}
	if anchor.widening < 1 && bestGap > fair {
		return nil, nil
	}
	return best, bestTeams
}

// mostDeviant returns the ticket, other than the anchor, that moves its team furthest from the average.
func mostDeviant(tickets []*entry, anchor *entry) (worst *entry) {
	sum, most := 0.0, -1.0
	for _, e := range tickets {
		sum += weight(e)
	}
	mean := sum / float64(players(tickets))
	for _, e := range tickets {
		if by := math.Abs(e.Rating-mean) * float64(e.size); by > most && e != anchor {
			worst, most = e, by
		}
	}
	return worst
}

func (r *run) starves(e *entry) bool { return r.now-e.Since >= starveAfter*r.WidenMs }

// holdNeighbors keeps the tickets near a starving outlier out of other matches, which would otherwise take them before
// enough have gathered. It holds them only if they are at least half of a match but less than a whole one, and only
// until they starve themselves.
func (r *run) holdNeighbors(outlier *entry, region int) {
	r.near = r.index.neighbors(r.near[:0], outlier, region, r.window(1), r.neighborPlayers())
	if n, full := outlier.size+players(r.near), r.Teams*r.TeamSize; full <= 2*n && n < full {
		for _, e := range r.near {
			e.taken = !r.starves(e)
		}
	}
}
