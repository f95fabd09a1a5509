package reports

import (
	"fmt"
	"iter"
	"math"

	"google.golang.org/protobuf/proto"

	"muster/actors/core"
	"muster/actors/erasure"
	"muster/clients/wire"
)

// Key prefixes of a queue's rows.
const (
	OfReport = 'R' // by ID: a wire.OpenReport without ExpiresAt
	OfQuota  = 'u' // by a hash of the reporter, and the ID: the report counts towards their quota
)

func reportRow(id uint64) core.Row { return core.Row{Kind: OfReport, Offset: id} }

func quotaRow(reporter string, id uint64) core.Row {
	return core.Row{Kind: OfQuota, ID: fmt.Sprintf("%s%016x", wire.RoomName("", reporter), id)}
}

// readReport returns nil if the report is not in the queue.
func readReport(rows core.Rows, id uint64) *wire.OpenReport {
	if r := new(wire.OpenReport); rows.Get(reportRow(id), r) {
		return r
	}
	return nil
}

func scanReports(rows core.Rows, from uint64) iter.Seq2[core.Row, *wire.OpenReport] {
	return core.Scan[wire.OpenReport](rows, reportRow(from), reportRow(math.MaxUint64))
}

// countReports counts the reports that a user's clients have made, up to a limit.
func countReports(rows core.Rows, reporter string, limit int) (n int) {
	rows.Each(quotaRow(reporter, 0), quotaRow(reporter, math.MaxUint64), func(core.Row, func(proto.Message)) bool {
		n++
		return n < limit
	})
	return n
}

// appendDeletion appends the writes that delete a report.
func appendDeletion(writes []core.Put, r *wire.OpenReport) []core.Put {
	writes = append(writes, core.Put{Row: reportRow(r.Id)})
	if r.From != "" {
		writes = append(writes, core.Put{Row: quotaRow(r.From, r.Id)})
	}
	return writes
}

// Erase returns the writes that remove erased users from a report.
//
// The copy of a message follows the message: it loses its author, or is deleted if the author's messages are. A report
// without a copy is deleted with the reported user. A report outlasts its reporter, but not their ID and comment.
func Erase(rows core.Rows, id uint64, tombstone func(user string) *erasure.Tombstone) (writes []core.Put) {
	r := readReport(rows, id)
	if r == nil {
		return nil
	}
	at := int64(r.At)
	reported, reporter := tombstone(r.User), tombstone(r.From)
	switch {
	case reported.CoversMessage(at), reported.Covers(at) && r.Message == nil:
		return appendDeletion(nil, r)
	case reported.Covers(at):
		removeAuthor(r)
	case !reporter.Covers(at):
		return nil
	}
	if reporter.Covers(at) {
		writes = append(writes, core.Put{Row: quotaRow(r.From, id)})
		r.From, r.FromErased, r.Comment = "", true, ""
	}
	return append(writes, core.Put{Row: reportRow(id), Value: r})
}

func removeAuthor(r *wire.OpenReport) { r.User, r.Message.From, r.Message.FromErased = "", "", true }
