package health

import (
	"cmp"
	"slices"
	"time"

	"muster/clients/wire/backoff"
)

const (
	probation    = 10 * time.Second // how long a process must be well before balancing gives it leaderships
	firstHold    = 10 * time.Second // how long a verdict outlasts its symptom at the second strike; it then doubles
	maxStrikes   = 6
	forgiveAfter = time.Minute // each such time without a verdict removes a strike
)

// MaxHold is the longest time by which a verdict outlasts its symptom.
const MaxHold = firstHold << (maxStrikes - 2)

// Board holds the verdicts, by node name. It has durations instead of times, so that it needs no common clock.
type Board struct {
	Term    uint64            `json:"term"` // of the meta group
	Seq     uint64            `json:"seq"`
	Records map[string]Record `json:"records"`
}

func (b Board) newerThan(other Board) bool {
	return cmp.Or(cmp.Compare(b.Term, other.Term), cmp.Compare(b.Seq, other.Seq)) > 0
}

// Record is a node's verdict and history.
type Record struct {
	Incarnation uint64 `json:"incarnation,omitempty"`
	Leaving     bool   `json:"leaving,omitempty"` // that process is stopping gracefully, or has done so

	Symptom     Cause `json:"symptom,omitempty"`     // what the witnesses see now
	Cause       Cause `json:"cause,omitempty"`       // the verdict, which can outlast the symptom; "" if healthy
	Quarantined bool  `json:"quarantined,omitempty"` // it must give up its leaderships and clients

	Strikes int           `json:"strikes,omitempty"`
	WellFor time.Duration `json:"well,omitempty"` // since the last symptom or start

	Sluggish bool `json:"sluggish,omitempty"` // its commits are slow, even if those of all nodes are

	Warning Cause  `json:"warning,omitempty"` // a fault despite which the node serves
	CutFrom string `json:"cut,omitempty"`     // the other end of the cut link
}

// Shown returns the cause that the operator sees, or "" if the node is healthy.
func (r Record) Shown() Cause { return cmp.Or(r.Cause, r.Warning) }

// Phrase describes that cause in words that follow the node's name.
func (r Record) Phrase() string {
	if r.Shown() == CutLink {
		return CutLink.phrase() + " " + r.CutFrom
	}
	return r.Shown().phrase()
}

// hold returns how long the node must be well before its verdict ends.
func (r Record) hold() time.Duration {
	if r.Strikes < 2 {
		return 0
	}
	return backoff.Delay(r.Strikes-2, firstHold, MaxHold)
}

// Remaining returns how long the verdict lasts if the node is well from now on.
func (r Record) Remaining() time.Duration { return max(0, r.hold()-r.WellFor) }

// Settled reports whether the node takes part in balancing leaderships. With slow commits, a transfer takes seconds.
func (r Record) Settled() bool { return r.Cause == "" && r.WellFor >= probation && !r.Sluggish }

// advance returns the next board, and the nodes that have become sick.
func (b Board) advance(e *evidence, term uint64, elapsed time.Duration) (next Board, convicted []string) {
	next = Board{Term: term, Seq: b.Seq + 1, Records: map[string]Record{}}
	for _, s := range e.nodes {
		before := b.Records[s.name]
		r := before.advance(e, s, elapsed)
		if before.Cause == "" && r.Cause != "" {
			convicted = append(convicted, s.name)
		}
		next.Records[s.name] = r
	}
	next.quarantine(e)
	next.warn(e)
	return next, convicted
}

func (r Record) advance(e *evidence, s *subject, elapsed time.Duration) Record {
	r.Warning = ""
	r.CutFrom = ""
	crashed := false
	if incarnation := s.Status.Incarnation; incarnation != 0 && incarnation != r.Incarnation {
		crashed = r.Incarnation != 0 && !r.Leaving && incarnation > r.Incarnation
		if !crashed {
			r.WellFor = 0
		}
		r.Incarnation = incarnation
		r.Leaving = false
	}
	unjudged := r.Incarnation == 0
	switch {
	case unjudged && s.Delays[Actor].Silent > MaxPause:
		return Record{}
	case unjudged:
		return Record{WellFor: r.WellFor + elapsed}
	case s.Leaving || r.Leaving: // this also lets an operator end the quarantine of a repaired node
		return Record{Incarnation: r.Incarnation, Leaving: true}
	}
	r.Sluggish = s.repeated[Commit] > slowDiskLimit+s.Delays[Raft].Total
	r.Symptom = e.diagnose(s)
	if crashed {
		r.Symptom = Crashed
	}
	if e.bugs.noRelapses {
		r.Strikes = 0
	}
	if r.Symptom == "" {
		return r.recover(elapsed)
	}
	return r.convict()
}

func (r Record) convict() Record {
	if r.Cause == "" {
		forgiven := int(max(0, r.WellFor-r.hold()) / forgiveAfter)
		r.Strikes = min(max(0, r.Strikes-forgiven)+1, maxStrikes)
	}
	if r.Symptom == Slow || r.Symptom == SlowDisk {
		r.Strikes = max(r.Strikes, 2) // slowness is already a repeated failure, and it eases once the load is gone
	}
	r.Cause = r.Symptom
	r.WellFor = 0
	return r
}

func (r Record) recover(elapsed time.Duration) Record {
	r.WellFor += elapsed
	switch {
	case r.Remaining() == 0:
		r.Cause = ""
	case r.Cause == Unreachable || r.Cause == Crashed:
		r.Cause = Flapping
	}
	return r
}

// warn marks the faults that no verdict explains. It shows a cut link at one of its ends.
func (b Board) warn(e *evidence) {
	serving := slices.DeleteFunc(slices.Clone(e.nodes), func(s *subject) bool {
		return b.Records[s.name].Cause != "" || b.Records[s.name].Leaving
	})
	serving = slices.DeleteFunc(serving, func(s *subject) bool {
		r := b.Records[s.name]
		r.Warning = e.closedPort(s)
		b.Records[s.name] = r
		return r.Warning != "" || e.hasReopenedPort(s)
	})
	for _, s := range serving {
		r := b.Records[s.name]
		for _, other := range serving {
			// After an outage, a node's links come back one by one. Only the silence since then shows a cut.
			reconnecting := min(r.WellFor, b.Records[other.name].WellFor) < cutLinkAfter
			if e.showsCut(s, other) && !reconnecting {
				r.Warning = CutLink
				r.CutFrom = other.name
			}
		}
		b.Records[s.name] = r
	}
}

// showsCut reports whether the link between two nodes is cut, and s is the end that shows it. An edge node is no
// witness, so only the core node can report such a link.
func (e *evidence) showsCut(s, other *subject) bool {
	if !slices.Contains(s.unreachedBy, other.name) {
		return false
	}
	isEdge := !slices.Contains(e.cores, s.name)
	return isEdge || (slices.Contains(other.unreachedBy, s.name) && other.name < s.name)
}

// quarantine marks the sick nodes that the cluster can spare.
func (b Board) quarantine(e *evidence) {
	var wellCores, wellEdges, sickEdges int
	for _, s := range e.nodes {
		r := b.Records[s.name]
		answers := s.Delays[Actor].Silent < reconnectTime
		well := r.Cause == "" && !r.Leaving && !s.Status.Yielding && answers
		if well && slices.Contains(e.cores, s.name) {
			wellCores++
		}
		switch {
		case !s.Status.Clients:
		case well:
			wellEdges++
		case r.Cause != "" && !r.Symptom.disabling():
			sickEdges++
		}
	}
	for _, s := range e.nodes {
		r := b.Records[s.name]
		neededAsCore := s.Core && wellCores <= len(e.cores)/2
		neededAsEdge := s.Status.Clients && wellEdges < sickEdges
		needed := (neededAsCore || neededAsEdge) && !e.bugs.spareAny
		over := r.Cause == "" || (r.Cause == Crashed && r.hold() == 0)
		r.Quarantined = r.Symptom.disabling() || (!over && !needed)
		b.Records[s.name] = r
	}
}
