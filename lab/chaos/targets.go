package chaos

import (
	"fmt"
	"slices"
	"time"
)

// faultTargets are the p99 design targets for a kind of fault: the write pause, the status delay, and the delay after
// healing. Zero means no target.
type faultTargets struct{ pause, statusDelay, healed time.Duration }

var targets = map[fault]faultTargets{
	killCore:   {pause: time.Second, statusDelay: 3 * time.Second},
	pauseCore:  {pause: 2 * time.Second, statusDelay: 3 * time.Second},
	partition:  {pause: 2 * time.Second, healed: 5 * time.Second},
	oneWay:     {pause: 2 * time.Second, healed: 5 * time.Second},
	bridge:     {pause: 2 * time.Second, healed: 5 * time.Second},
	gossipOnly: {pause: 2 * time.Second, healed: 5 * time.Second},
	raftOnly:   {pause: 2 * time.Second, healed: 5 * time.Second},
	rolling:    {pause: 200 * time.Millisecond},
	drainCore:  {pause: 200 * time.Millisecond},
	join:       {pause: 200 * time.Millisecond},
	leave:      {pause: 200 * time.Millisecond},
}

const (
	// aftermath is how long after its healing measurements are attributed to a fault, unless the next one begins.
	aftermath = 10 * time.Second
	// noticeableDelay is the status delay above which a user notices it.
	noticeableDelay = time.Second
)

// kindsOf returns the distinct kinds of the given faults.
func kindsOf(faults []faultSpan) (kinds []fault) {
	for _, f := range faults {
		if !slices.Contains(kinds, f.Fault) {
			kinds = append(kinds, f.Fault)
		}
	}
	return kinds
}

// measureFaults returns the distributions of write pauses and status delays for each kind of fault.
func measureFaults(faults []faultSpan, pauses []Pause, delays []statusDelay) (list []Measure) {
	for _, kind := range kindsOf(faults) {
		var all, fine, delayed, healed []time.Duration
		for i, f := range faults {
			if f.Fault != kind {
				continue
			}
			next := nextFaultStart(faults, i)
			for _, p := range pauses {
				if p.At >= f.From && p.At <= min(max(f.To, f.Whole)+aftermath, next) {
					all = append(all, p.Took)
					if p.Fine {
						fine = append(fine, p.Took)
					}
				}
			}
			last := f.To
			for _, l := range delays {
				if l.from >= f.From && l.from <= min(f.To+aftermath, next) {
					delayed = append(delayed, l.took)
				}
				if l.took > noticeableDelay && l.from <= f.To && l.from+l.took > f.To {
					last = max(last, l.from+l.took)
				}
			}
			healed = append(healed, last-f.To)
		}
		p := targets[kind]
		list = append(list, newMeasure(string(kind)+": write pause", p.pause, all),
			newMeasure(string(kind)+": write pause, probed every 20 ms", p.pause, fine),
			newMeasure(string(kind)+": status delay", p.statusDelay, delayed),
			newMeasure(string(kind)+": status delay after healing", p.healed, healed))
	}
	return list
}

// Measure summarizes a distribution of durations, together with its design target.
type Measure struct {
	Of       string        `json:"of"`
	Count    int           `json:"count"`
	P50      time.Duration `json:"p50"`
	P99      time.Duration `json:"p99"`
	Longest  time.Duration `json:"longest"`
	Promised time.Duration `json:"promised,omitempty"` // target for P99
}

func newMeasure(of string, target time.Duration, took []time.Duration) Measure {
	m := Measure{Of: of, Count: len(took), Promised: target}
	if len(took) > 0 {
		slices.Sort(took)
		m.P50, m.P99, m.Longest = took[len(took)/2], took[len(took)*99/100], took[len(took)-1]
	}
	return m
}

func inMs(d time.Duration) time.Duration { return d.Round(time.Millisecond) }

func (m Measure) summary() string {
	return fmt.Sprintf("p50 %v, p99 %v, max %v", inMs(m.P50), inMs(m.P99), inMs(m.Longest))
}

// target formats the design target for the p99, or returns "" if there is none.
func (m Measure) target() string {
	if m.Promised == 0 {
		return ""
	}
	return m.Promised.String()
}
