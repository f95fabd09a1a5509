package request

import (
	"unicode/utf8"

	"google.golang.org/protobuf/proto"

	"muster/actors/link"
	"muster/clients/wire"
)

// reviewQueue is the ID of the actor that holds an app's reports.
const reviewQueue = "reports"

func checkReport(from Caller, m *wire.Report) *Fault {
	_, isServer := wire.LaunchOf(from.User)
	switch {
	case isServer:
		return Denied("report: a game server cannot make reports")
	case m.Reason != "" && (!wire.ValidID(m.Reason) || len(m.Reason) > wire.MaxReportReason):
		return Bad("report.reason: " + wantKind)
	case utf8.RuneCountInString(m.Comment) > wire.MaxReportComment:
		return Bad("report.comment: must be at most %d characters", wire.MaxReportComment)
	case m.Reaction+m.Reactor != "":
		return checkReportedReaction(from, m)
	case m.Offset != 0:
		return checkRoomOrUser(from, m.Room, m.User).In("report")
	case m.User == "" && m.Room == "":
		return Bad("report: requires a room or a user")
	case m.User == "":
		return checkPersistentID(m.Room).In("report.room")
	case m.Room != "" && !wire.ValidRoom(m.Room) && !wire.ValidID(m.Room):
		return Bad("report.room: " + wantRoom)
	}
	return from.other(m.User).In("report.user")
}

func checkReportedReaction(from Caller, m *wire.Report) *Fault {
	switch {
	case m.Reaction == "" || len(m.Reaction) > wire.MaxReactionKey:
		return Bad("report.reaction: must be 1 to %d bytes", wire.MaxReactionKey)
	case m.Offset == 0:
		return Bad("report.reaction: requires the offset of a message")
	case m.Reactor != "" && from.other(m.Reactor) != nil:
		return from.other(m.Reactor).In("report.reactor")
	}
	return checkRoomOrUser(from, m.Room, m.User).In("report")
}

func checkReportList(_ Caller, m *wire.ReportList) *Fault {
	switch {
	case m.Limit > wire.MaxReports:
		return Over("report.list.limit: must be at most %d", wire.MaxReports)
	case m.Room != "" && !wire.ValidRoom(m.Room) && !wire.ValidID(m.Room):
		return Bad("report.list.room: " + wantRoom)
	case m.Reported != "":
		return User(m.Reported).In("report.list.reported")
	}
	return nil
}

func checkReportFiles(from Caller, _ *wire.ReportFiles) *Fault {
	return checkStore(from, "report.files")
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

// EvidenceQueries returns the queries for what a report keeps. The last is the reporter's own read of the message or
// the persistent room, if the report names one. A report therefore passes the same checks as any read.
func EvidenceQueries(from Caller, m *wire.Report) (queries []*link.Up) {
	room := wire.ReportedRoom(from.User, m)
	ask := func(kind, id string, a *link.Ask) {
		a.App = from.App
		queries = append(queries, &link.Up{Shard: link.ShardOf(from.App, kind, id), Body: &link.Up_Ask{Ask: a}})
	}
	if wire.ReportSubject(m) == wire.SubjectUser {
		queries = ProfileQueries(from.App, "", []string{m.User})
		ask(link.KindUser, m.User, &link.Ask{What: &link.Ask_User{User: m.User}})
	}
	if q := (&link.EvidenceQuery{Room: room, Reporter: from.User, Report: m}); room != "" {
		ask(link.KindRoom, room, &link.Ask{What: &link.Ask_Evidence{Evidence: q}})
	}
	c := &wire.Command{}
	switch {
	case !wire.ValidRoom(room):
		return queries
	case m.Offset == 0:
		c.Method = &wire.Command_RoomGet{RoomGet: &wire.RoomGet{Room: room}}
	default:
		c.Method = &wire.Command_History{History: &wire.History{Room: room, After: new(m.Offset - 1), Limit: 1}}
	}
	return append(queries, Of(c).Messages(from, c)...)
}

// AddEvidence adds the successful response to one of those queries to the report's message.
func AddEvidence(act *link.Act, d *link.Down) {
	if act.Evidence == nil {
		act.Evidence = &link.Evidence{Content: &wire.ReportedContent{}}
	}
	content, answer, read := act.Evidence.Content, d.GetAnswer(), d.GetResult().GetReply()
	proto.Merge(act.Evidence, answer.GetEvidence())
	for _, p := range answer.GetProfiles() {
		if HasProfile(p) {
			content.Profile = p
		}
	}
	for _, row := range answer.GetRows() {
		content.Text, content.Emoji, content.Activity = row.View.GetText(), row.View.GetEmoji(), row.View.GetActivity()
	}
	if seen := read.GetRoomGet().GetDocument(); content.Document != nil {
		content.Document.Members, content.Document.Owner = seen.GetMembers(), seen.GetOwner()
	}
	for _, entry := range read.GetHistory().GetMessages() {
		act.Reported = entry
	}
}
