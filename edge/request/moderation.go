package request

import (
	"unicode/utf8"

	"muster/actors/link"
	"muster/clients/wire"
)

// reviewQueue is the ID of the actor that holds an app's reports.
const reviewQueue = "reports"

func checkDeleteAll(from Caller, m *wire.DeleteAll) *Fault {
	return User(m.Author).In("delete_all.author")
}

func checkReport(from Caller, m *wire.Report) *Fault {
	_, isServer := wire.LaunchOf(from.User)
	switch {
	case isServer:
		return Denied("report: a game server cannot make reports")
	case m.Reason != "" && (!wire.ValidID(m.Reason) || len(m.Reason) > wire.MaxReportReason):
		return Bad("report.reason: " + wantKind)
	case utf8.RuneCountInString(m.Comment) > wire.MaxReportComment:
		return Bad("report.comment: must be at most %d characters", wire.MaxReportComment)
	case m.Offset != 0:
		return checkRoomOrUser(from, m.Room, m.User).In("report")
	case m.User == "":
		return Bad("report: requires the offset of a message, or a user")
	case m.Room != "" && !wire.ValidRoom(m.Room):
		return Bad("report.room: " + wantRoom)
	}
	return from.other(m.User).In("report.user")
}

func checkReportList(_ Caller, m *wire.ReportList) *Fault {
	if m.Limit > wire.MaxReports {
		return Over("report.list.limit: must be at most %d", wire.MaxReports)
	}
	return nil
}

func checkReportResolve(_ Caller, m *wire.ReportResolve) *Fault {
	switch {
	case len(m.Reports) == 0:
		return Bad("report.resolve.reports: missing")
	case len(m.Reports) > wire.MaxReports:
		return Over("report.resolve.reports: at most %d reports are allowed", wire.MaxReports)
	case utf8.RuneCountInString(m.Note) > wire.MaxReportNote:
		return Bad("report.resolve.note: must be at most %d characters", wire.MaxReportNote)
	}
	return nil
}

// askReportedRoom returns the reporter's own read of the reported message, or of the room that a report of a user
// names. A report therefore passes the same checks as any read, and copies only what its reporter sees.
func askReportedRoom(from Caller, m *wire.Report) []*link.Up {
	c, room := &wire.Command{}, wire.ReportedRoom(from.User, m)
	switch {
	case room == "":
		return nil
	case m.Offset == 0:
		c.Method = &wire.Command_RoomGet{RoomGet: &wire.RoomGet{Room: room}}
	default:
		c.Method = &wire.Command_History{History: &wire.History{Room: room, After: new(m.Offset - 1), Limit: 1}}
	}
	return Of(c).Messages(from, c)
}
