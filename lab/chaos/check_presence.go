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

// checkFalseOffline requires that no user was shown as offline, or as having left a room, during one of their stays,
// whatever happened to their connection. Only a view of their real absence before that stay may still arrive. faults
// are the periods in which servers were frozen or partitioned, which can delay such a view.
func checkFalseOffline(checker string, views []observedView, stays, faults []nodeSpan) verdict {
	v := verdict{Checker: checker, Of: "views", Examined: len(views)}
	of := map[string][]nodeSpan{}
	for _, s := range stays {
		of[s.user] = append(of[s.user], s)
	}
	shownPresent := map[[2]string]bool{}
	for i, s := range views {
		pair := [2]string{s.watcher, s.user}
		wasPresent := shownPresent[pair]
		shownPresent[pair] = s.state != "offline"
		for _, stay := range of[s.user] {
			switch {
			case s.state != "offline" || s.at < stay.from || s.at > stay.to:
			case s.stale && !wasPresent:
				v.exempt("views of an earlier absence that are marked as stale")
			case s.at < stay.from+spanMargin:
				v.exempt("views within 2 s of the user's arrival")
			case canPredate(s, stay.from, faults) && isCorrected(s, views[i+1:]):
				v.exempt("delayed views of an earlier absence that were corrected within 2 s")
			default:
				v.fail("%s was notified at %v that %s left (%s), but the user stayed from %v to %v",
					s.watcher, s.at, s.user, s.reason, stay.from, stay.to)
			}
		}
	}
	return v.finish()
}

// roomStays returns the parts of the stays that users spent in their room. A user enters it after they have connected,
// and much later if its shard has no leader. Until then, it is true that they are not in it.
func roomStays(stays []nodeSpan, views []observedView) (inRoom []nodeSpan) {
	entries := map[string][]time.Duration{}
	for _, s := range views {
		if s.watcher == s.user && s.state != "offline" {
			entries[s.user] = append(entries[s.user], s.at)
		}
	}
	left := map[string]time.Duration{} // a user's stays are in order
	for _, stay := range stays {
		previousEnd := left[stay.user] // the client can report its room just before its connection is recorded
		left[stay.user] = stay.to
		entered := func(at time.Duration) bool { return previousEnd < at && at <= stay.to }
		if i := slices.IndexFunc(entries[stay.user], entered); i >= 0 {
			stay.from = max(stay.from, entries[stay.user][i])
			inRoom = append(inRoom, stay)
		}
	}
	return inRoom
}

// canPredate reports whether a view can have been under way since before a user's arrival.
func canPredate(s observedView, arrival time.Duration, faults []nodeSpan) bool {
	heldBack := func(f nodeSpan) bool { return f.from <= arrival && s.at <= f.to+backlogTime }
	return s.at < arrival+backlogTime || slices.ContainsFunc(faults, heldBack)
}

// isolationSpans returns the periods in which servers were frozen or had a network fault. Kills are not included,
// because any client of a restarted server connected after the fault.
func isolationSpans(faults []faultSpan) (list []nodeSpan) {
	for _, f := range faults {
		switch f.Fault {
		case pauseCore, pauseEdge, partition, oneWay, bridge, gossipOnly, raftOnly, slowLine, thinLine, starvedCPU:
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
