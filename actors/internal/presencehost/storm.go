package presencehost

import (
	"time"

	"muster/actors/domain"
	"muster/actors/link"
	"muster/actors/presence"
)

// guardStorm reports a user's connects and lost connections to the storm guard, and returns the input to apply.
func (u *user) guardStorm(in presence.Input, cause *link.Up) presence.Input {
	s := u.host.shard
	switch d := in.(type) {
	case presence.Attach:
		s.NoteConnect(u.Key)
	case presence.EdgeSessions:
		if len(d.Sessions) > 0 {
			s.NoteConnect(u.Key)
		}
	case presence.Detach:
		if !d.Cause.Drops() {
			break
		}
		gainsTime := func(grace time.Duration) bool { return grace < s.Config.FailureGrace }
		if grace, ok := u.state.GraceAfter(&d); ok && gainsTime(grace) {
			s.NoteLoss(u.Key, grace, cause.GetDetach().GetExpected())
		}
		if s.InStorm() {
			d.Cause = domain.NodeLost
			return d
		}
	}
	return in
}

func (h *Host) interruptDropped(now time.Time) { h.sendToDetached(presence.Storm{}, now) }

func (h *Host) reportSessions(time.Time) (busy bool) {
	h.shard.ReportSessions(h.state.Sessions())
	return false
}
