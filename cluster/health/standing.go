package health

import "time"

const (
	cutOffAfter = 2500 * time.Millisecond // without a majority that may be serving elsewhere
	giveUpAfter = 8 * time.Second         // without a majority that probably serves nowhere
	shedAfter   = 1500 * time.Millisecond // clients stay for this long, unless the refusal is known to last
	shedSpread  = time.Second
)

// Standing is what a node must do about its own health.
type Standing struct {
	Refusal     string  // why it must refuse new clients, in words that follow its name; "" if it serves
	Shed        float64 // the share of its clients that it must have disconnected by now, from 0 to 1
	Quarantined bool    // it must give up its leaderships
}

// Standing returns this node's standing as of the last Tick.
func (m *Monitor) Standing() Standing { return m.standing }

func (m *Monitor) updateStanding(now time.Duration, own Status, cutOff bool) {
	if m.standing.Refusal == "" {
		m.outSince = now
	}
	r := m.Board(now).Records[m.self.Name]
	s := Standing{Quarantined: r.Quarantined && r.Incarnation == own.Incarnation}
	switch {
	case cutOff:
		s.Refusal = "cannot reach a majority of the core nodes"
	case s.Quarantined:
		s.Refusal = "is quarantined because it " + r.Phrase()
	}
	patience := shedAfter
	if s.Quarantined && r.Remaining() > shedAfter {
		patience = 0
	}
	if s.Refusal != "" {
		s.Shed = min(1, max(0, float64(now-m.outSince-patience)/float64(shedSpread)))
	}
	m.standing = s
}

// isCutOff reports whether this node has lost both the director and a majority of the core nodes. No verdict can reach
// it then, so it must assume one. It hurries only if its clients may be better off elsewhere.
func (m *Monitor) isCutOff(now time.Duration) bool {
	if now-max(m.boardAt, m.resumedAt) < cutOffAfter || m.bugs.neverCutOff {
		return false
	}
	silent := 0
	for _, name := range m.cores {
		p := m.peers[name]
		if p == nil {
			continue
		}
		limit := cutOffAfter
		if p.exited || len(m.cores) < 3 {
			limit = giveUpAfter
		}
		if now-p.heardAt >= limit {
			silent++
		}
	}
	return silent > len(m.cores)/2
}
