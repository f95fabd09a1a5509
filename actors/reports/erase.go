package reports

import (
	"google.golang.org/protobuf/proto"

	"muster/clients/wire"
)

// erase removes erased users from a report.
//
// A report of a user is deleted with them. The copy of a message, reaction or room follows the original: it loses its
// user, or is deleted if their messages are. Their files are no longer kept in either case. A report outlasts its
// reporter, but not their ID and comments.
func (s *step) erase(id uint64) {
	old := readReport(s.Rows, id)
	if old == nil {
		return
	}
	r, at := proto.CloneOf(old), int64(old.At)
	reported, reporter := s.env.Tombstone(r.User), s.env.Tombstone(r.From)
	switch {
	case reported.CoversMessage(at), reported.Covers(at) && r.Subject == wire.SubjectUser:
		s.replace(old, nil)
		return
	case reported.Covers(at):
		removeAuthor(r)
	case !reporter.Covers(at):
		return
	}
	if reporter.Covers(at) {
		r.From, r.FromErased, r.Comment = "", true, ""
		for _, a := range r.Additions {
			a.Comment = ""
		}
	}
	s.replace(old, r)
}

func removeAuthor(r *wire.OpenReport) {
	r.User = ""
	copies := []*wire.RoomMessage{r.Message}
	for _, a := range r.Additions {
		copies = append(copies, a.Message)
	}
	for _, m := range copies {
		if m != nil {
			m.From, m.FromErased = "", true
		}
	}
}
