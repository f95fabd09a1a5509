package chaos

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// checkConvergence requires that every watcher sees every user in the expected state.
func checkConvergence(want []expectedView, have func(expectedView) actualView) verdict {
	v := verdict{Checker: "presence convergence", Of: "views"}
	for _, w := range want {
		v.Examined++
		if text := w.diff(have(w)); text != "" {
			v.fail("%s sees %s %s%s", w.watcher, w.user, w.where(), text)
		}
	}
	return v.finish()
}

func (w expectedView) where() string {
	if w.room == "" {
		return ""
	}
	return "in " + w.room + " "
}

// diff describes how a view differs from the expected one, or returns "" if it matches.
func (w expectedView) diff(h actualView) string {
	switch {
	case h.stale:
		return fmt.Sprintf("as stale (%s), %s", h.state, h.source)
	case h.present != w.present && w.present:
		return fmt.Sprintf("as %s, %s, but the user is connected", h.state, h.source)
	case h.present != w.present:
		return fmt.Sprintf("as %s, %s, but the user is disconnected", h.state, h.source)
	case w.present && h.text != w.text:
		return fmt.Sprintf("with status %q instead of %q", h.text, w.text)
	}
	return ""
}

// checkMonotonic requires that a user's version never decreases on one socket.
func checkMonotonic(views []observedView) verdict {
	v := verdict{Checker: "monotone presence", Of: "views"}
	type key struct {
		watcher, user string
		socket        int
	}
	last := map[key]observedView{}
	for _, s := range views {
		if s.term == 0 {
			continue
		}
		v.Examined++
		k := key{s.watcher, s.user, s.socket}
		if b, ok := last[k]; ok && cmp.Or(cmp.Compare(s.term, b.term), cmp.Compare(s.number, b.number)) < 0 {
			v.fail("%s saw the version of %s go back from (%d, %d) to (%d, %d) at %v",
				s.watcher, s.user, b.term, b.number, s.term, s.number, s.at)
		}
		last[k] = s
	}
	return v.finish()
}

// spanMargin is how long before and after an event a client must have been connected to count as connected during it.
const spanMargin = 2 * time.Second

// backlogTime is how long a server may still deliver outdated updates after it was frozen or partitioned.
const backlogTime = 5 * time.Second

// checkFalseOffline requires that no user was shown as offline, or as having left a room, while connected. faults are
// the periods in which servers were frozen or partitioned. A view is excused if the user's server had a fault within
// settle, or the watcher's server within backlogTime. A view that is corrected within spanMargin was merely delayed; it
// is excused if any server had a fault, or if the user had just connected.
func checkFalseOffline(checker string, views []observedView, spans, faults []nodeSpan, settle time.Duration) verdict {
	v := verdict{Checker: checker, Of: "views"}
	of := map[string][]nodeSpan{}
	for _, s := range spans {
		of[s.user] = append(of[s.user], s)
	}
	for i, s := range views {
		v.Examined++
		broken := func(node string, after time.Duration) bool {
			return slices.ContainsFunc(faults, func(f nodeSpan) bool {
				return (node == "" || f.node == node) && f.from <= s.at && s.at <= f.to+after
			})
		}
		if s.state != "offline" || s.stale || s.via != "" && broken(s.via, backlogTime) {
			continue
		}
		late := isCorrected(s, views[i+1:])
		for _, p := range of[s.user] {
			if late && (s.at < p.from+backlogTime || broken("", backlogTime)) || broken(p.node, settle) {
				continue
			}
			if p.from+spanMargin <= s.at && s.at <= p.to-spanMargin {
				v.fail("%s was notified at %v that %s left, but the user was connected to %s from %v to %v",
					s.watcher, s.at, s.user, p.node, p.from, p.to)
			}
		}
	}
	return v.finish()
}

// isolationSpans returns the periods in which servers were frozen or had a network fault. Kills are not included,
// because any client of a restarted server connected after the fault.
func isolationSpans(faults []faultSpan) (list []nodeSpan) {
	for _, f := range faults {
		switch f.Fault {
		case pauseCore, pauseEdge, partition, oneWay, bridge, gossipOnly, raftOnly, slowLine, thinLine:
			for _, n := range f.Nodes {
				list = append(list, nodeSpan{node: n, from: f.From, to: f.To})
			}
		}
	}
	return list
}

// isCorrected reports whether the next view of the same user on the same socket arrives within spanMargin and has a
// different state.
func isCorrected(s observedView, later []observedView) bool {
	for _, l := range later {
		if l.at > s.at+spanMargin {
			return false
		}
		if l.watcher == s.watcher && l.socket == s.socket && l.user == s.user {
			return l.state != s.state
		}
	}
	return false
}

// absence is a user who did not reconnect after their edge node was killed.
type absence struct {
	user      string
	from, due time.Duration // time of the kill; deadline for showing the user as offline
}

// offlineWindow is the period after the kill of an edge node in which its absent users must become offline.
type offlineWindow struct{ earliest, latest time.Duration }

// checkOfflineInTime requires that each absent user is shown as offline after the grace period and before the deadline.
// If required is set, there must be at least one absence.
func checkOfflineInTime(views []observedView, absences []absence, grace time.Duration, required bool) verdict {
	v := verdict{Checker: "offline in time", Of: "users who did not reconnect"}
	var took []time.Duration
	for _, a := range absences {
		v.Examined++
		i := slices.IndexFunc(views, func(s observedView) bool {
			return s.user == a.user && s.at >= a.from && s.state == "offline" && !s.stale
		})
		if i < 0 || views[i].at > a.due {
			v.fail("%s was not shown as offline within %v after their edge node was killed at %v",
				a.user, a.due-a.from, a.from)
			continue
		}
		after := views[i].at - a.from
		if after < grace {
			v.fail("%s was shown as offline %v after their edge node was killed at %v, within the grace period",
				a.user, after, a.from)
		}
		took = append(took, after)
	}
	v.Note = "after " + newMeasure("", 0, took).summary()
	if required {
		return v.finish()
	}
	return v
}
