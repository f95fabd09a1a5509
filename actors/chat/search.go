package chat

import (
	"muster/actors/chat/history"
	"muster/actors/chat/schema"
	"muster/actors/chat/search"
	"muster/actors/chat/search/query"
	"muster/actors/domain"
	"muster/actors/kernel"
	"muster/clients/wire"
)

func init() {
	Register((*wire.Command).GetSearch, Command[*wire.Search]{Access: Readers, Handle: (*Step).handleSearch})
}

// handleSearch runs one step of a search. The edge node merges the steps of all rooms into the client's page.
func (s *Step) handleSearch(me *schema.Member, m *wire.Search) kernel.Reply {
	q, err := query.Parse(m)
	if err != nil {
		return kernel.Reject(domain.BadRequest, "search.query: %v", err)
	}
	page, sharing := &wire.SearchReply{Skipped: 1}, max(s.Env.Pages, 1)
	if s.Env.Search != nil {
		page, s.Out.Work = search.Find(s.head, search.Request{
			Query: q, Fields: s.Env.Search, Reader: s.reader(me), Before: query.ParsePosition(m.After).Before,
			Page: history.PageSize{Entries: int(max(m.Limit, 1)), Bytes: limits.HistoryBytes / sharing},
			Work: max(search.StepWork/sharing, 1),
		})
	}
	return kernel.Reply{Body: &wire.Reply{Body: &wire.Reply_Search{Search: page}}}
}

// keepLogTime lets history find entries by their time, although the one just appended may have an earlier time than its
// predecessor. The time of the room's creation does not count, because an archive can have older messages.
func (s *Step) keepLogTime(e *schema.Entry) {
	offset := e.Message.Offset - 1
	if offset <= 1 {
		return
	}
	previous, written := s.Rows.Written(schema.EntryRow(offset)).(*schema.Entry) // saves a copy
	if !written {
		previous = &schema.Entry{}
		s.Rows.Get(schema.EntryRow(offset), previous)
	}
	if previous.LogTime() > e.Message.At {
		e.FollowsAt = previous.LogTime()
	}
}

// updateSearchIndex lets the search index follow the step's changes of the log, and do the work that is due.
func (s *Step) updateSearchIndex() {
	if s.Env.Search == nil && s.head.Search == nil {
		return
	}
	index := search.Step{
		Step: &s.Step, Head: s.head, Fields: s.Env.Search, LowDisk: s.Env.LowDisk, WakeAt: s.room.indexAt,
	}
	if index.Run() {
		s.WriteHead()
	}
	s.room.indexAt = index.WakeAt
}
