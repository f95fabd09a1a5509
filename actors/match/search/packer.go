package search

// packer decides whether parties can fill teams exactly, using all required parties and any of the optional ones. That
// is bin packing, so it remembers the cases that have failed and gives up when its budget is spent.
type packer struct {
	teamSize           int
	required, optional []int // the number of parties of each size
	budget             int   // dead ends
	plan               []int // after a success: the party sizes of the first team, then of the second, and so on

	slack  int // the players who must still come from optional parties
	failed map[string]bool
	key    []byte
}

func newPacker(largestParty int) packer {
	return packer{required: make([]int, largestParty+1), optional: make([]int, largestParty+1)}
}

func (p *packer) reset(teamSize, budget int) {
	p.teamSize, p.budget = teamSize, budget
	clear(p.required)
}

// pack reports whether the teams can be filled. missing is the number of their seats that required parties leave free.
func (p *packer) pack(teams, missing int) bool {
	p.slack, p.plan = missing, p.plan[:0]
	return p.fillTeams(teams)
}

func (p *packer) fillTeams(teams int) bool {
	if teams == 0 {
		return true
	}
	if !p.hasRemainders(teams) || len(p.failed) > 0 && p.failed[string(p.encode(teams))] {
		return false
	}
	// Teams are interchangeable, so the largest required party can go into this one.
	size := len(p.required) - 1
	for size > 0 && p.required[size] == 0 {
		size--
	}
	anySize := len(p.required) - 1
	if size > 0 && p.place(size, teams, p.teamSize, anySize) || size == 0 && p.fillSeats(teams, p.teamSize, anySize) {
		return true
	}
	if p.budget > 0 {
		if p.failed == nil {
			p.failed = map[string]bool{}
		}
		p.failed[string(p.encode(teams))] = true
	}
	return false
}

// hasRemainders detects the most common impossible cases early. For example, each team of 5 needs a party of odd size.
func (p *packer) hasRemainders(teams int) bool {
	for _, divisor := range [...]int{2, 3, 5} {
		parties := 0
		for size := range p.required {
			if size%divisor != 0 {
				parties += p.required[size] + p.optional[size]
			}
		}
		if p.teamSize%divisor != 0 && parties < teams {
			return false
		}
	}
	return true
}

// fillSeats fills the current team's free seats with parties of decreasing size, and then the remaining teams.
func (p *packer) fillSeats(teams, free, largest int) bool {
	if free == 0 {
		return p.fillTeams(teams - 1)
	}
	for size := min(free, largest); size > 0 && p.budget > 0; size-- {
		available := p.required[size] > 0 || p.optional[size] > 0 && size <= p.slack
		if available && p.place(size, teams, free, size) {
			return true
		}
	}
	p.budget--
	return false
}

// place puts a party into the current team, a required one if possible, and continues with fillSeats.
func (p *packer) place(size, teams, free, largest int) bool {
	from, slack := p.required, p.slack
	if from[size] == 0 {
		from, p.slack = p.optional, slack-size
	}
	from[size]--
	p.plan = append(p.plan, size)
	ok := p.fillSeats(teams, free-size, largest)
	from[size]++
	if !ok {
		p.plan = p.plan[:len(p.plan)-1]
	}
	p.slack = slack
	return ok
}

// encode returns the key of the current case. A match has at most 200 players, so each number fits a byte.
func (p *packer) encode(teams int) []byte {
	p.key = append(p.key[:0], byte(teams), byte(p.teamSize))
	for size := 1; size < len(p.required); size++ {
		p.key = append(p.key, byte(p.required[size]), byte(min(p.optional[size], p.slack/size)))
	}
	return p.key
}
