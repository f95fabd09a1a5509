package archive

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"

	"muster/actors/chat/archive"
	"muster/actors/link"
	"muster/clients/wire"
)

// roomsPerPage is the number of a user's rooms on one page.
const roomsPerPage = 500

var errInvalidRoom = Rejection{wire.CodeBadRequest, "room: must be the ID of a persistent room, such as team:general"}

// Export returns a page of a room's records, or of a user's records in it. Without a room, it returns the user's own
// data and the IDs of their rooms. Without either, it returns the profiles of all users.
func (s Service) Export(room, user, after string) (*archive.Page, error) {
	switch {
	case room != "" && !wire.ValidRoom(room):
		return nil, errInvalidRoom
	case user != "" && !wire.ValidUser(user):
		return nil, Rejection{wire.CodeBadRequest, "user: " + wire.WantUser}
	case room != "":
		return s.askPage(link.ShardOf(s.App, link.KindRoom, room), &link.Export{Room: room, User: user, After: after})
	case user != "":
		return s.exportUser(user, after)
	}
	return s.exportProfiles(after)
}

// MaxExportRooms is the most rooms that one call of ExportRooms reads.
const MaxExportRooms = 32

// ExportRooms concurrently reads the first page of each room. It returns a JSON array of archive.Page, with null for a
// room that does not exist.
func (s Service) ExportRooms(rooms []string) ([]byte, error) {
	if len(rooms) > MaxExportRooms || slices.Contains(rooms, "") {
		return nil, Rejection{wire.CodeBadRequest, fmt.Sprintf("rooms: must be up to %d room IDs", MaxExportRooms)}
	}
	pages, errs := make([][]byte, len(rooms)), make([]error, len(rooms))
	var reading sync.WaitGroup
	for i, room := range rooms {
		reading.Go(func() { pages[i], errs[i] = s.readFirstPage(room) })
	}
	reading.Wait()
	return jsonArray(pages), cmp.Or(errs...)
}

// readFirstPage returns a page as its shard has encoded it, or nil if the room does not exist.
func (s Service) readFirstPage(room string) ([]byte, error) {
	if !wire.ValidRoom(room) {
		return nil, errInvalidRoom
	}
	query := &link.Ask{What: &link.Ask_Export{Export: &link.Export{Room: room}}}
	answer, err := s.ask(link.ShardOf(s.App, link.KindRoom, room), query)
	if r, ok := errors.AsType[Rejection](err); ok && r.Code == wire.CodeUnknownTarget {
		return nil, nil
	}
	return []byte(answer.GetJson()), err
}

// exportUser returns a page of one of the parts of a user's export. The cursor is the part's index, a colon and the
// part's own cursor.
func (s Service) exportUser(user, cursor string) (*archive.Page, error) {
	parts := []func(user, after string) (*archive.Page, error){s.exportUserData, s.exportReports, s.listRooms}
	index, after, _ := strings.Cut(cmp.Or(cursor, "0"), ":")
	part, err := strconv.Atoi(index)
	if err != nil || part < 0 || part >= len(parts) {
		return nil, Rejection{wire.CodeBadRequest, "after: must be a cursor that this endpoint returned"}
	}
	page, err := parts[part](user, after)
	if err != nil {
		return nil, err
	}
	if page.Next == "" {
		part++
	}
	if part < len(parts) {
		page.Next = strconv.Itoa(part) + ":" + page.Next
	}
	return page, nil
}

func (s Service) exportUserData(user, after string) (*archive.Page, error) {
	return s.askPage(link.ShardOf(s.App, link.KindUser, user), &link.Export{User: user, After: after})
}

// report is the value of a data record for a report that the user has made.
type report struct {
	At      uint64 `json:"at"`
	User    string `json:"user,omitempty"`
	Room    string `json:"room,omitempty"`
	Reason  string `json:"reason,omitempty"`
	Comment string `json:"comment,omitempty"`
}

// exportReports returns the unresolved reports that a user has made, without their copies of others' content.
func (s Service) exportReports(user, after string) (*archive.Page, error) {
	list := &wire.ReportList{}
	list.After, _ = strconv.ParseUint(after, 10, 64)
	reply, err := s.Run("", &wire.Command{Method: &wire.Command_ReportList{ReportList: list}})
	var lines []byte
	for _, r := range reply.GetReportList().GetReports() {
		if r.From != user {
			continue
		}
		reported := r.User
		if r.Subject == wire.SubjectRoom || r.Subject == wire.SubjectReaction { // the reporter may not know who that is
			reported = ""
		}
		first := &wire.ReportAddition{At: r.At, Reason: r.Reason, Comment: r.Comment}
		for _, a := range append([]*wire.ReportAddition{first}, r.Additions...) {
			value := report{At: a.At, User: reported, Room: r.Room, Reason: a.Reason, Comment: a.Comment}
			data := &archive.Data{Type: archive.TypeData, User: user, Kind: "report", Value: value}
			lines = archive.AppendLine(lines, data)
		}
	}
	page := &archive.Page{Lines: string(lines)}
	if next := reply.GetReportList().GetNext(); next != 0 {
		page.Next = strconv.FormatUint(next, 10)
	}
	return page, err
}

// listRooms returns the rooms that name a user, including those that they have left.
func (s Service) listRooms(user, after string) (*archive.Page, error) {
	query := &link.RoomQuery{Filter: &wire.RoomList{Member: user, After: after, Limit: roomsPerPage}}
	answer, err := s.ask(link.ShardOf(s.App, link.KindUser, user), &link.Ask{What: &link.Ask_Rooms{Rooms: query}})
	page := &archive.Page{}
	for _, room := range answer.GetRooms() {
		page.Rooms = append(page.Rooms, room.Room)
	}
	if answer.GetMore() {
		page.Next = answer.After
	}
	return page, err
}

// compareIDs orders user IDs as a shard stores them.
func compareIDs(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) }

// exportProfiles merges a page of each shard, up to the first ID after which one of them has more.
func (s Service) exportProfiles(after string) (*archive.Page, error) {
	var queries [link.Shards]*link.Export
	for shard := range queries {
		queries[shard] = &link.Export{After: after}
	}
	pages, err := s.askPages(&queries)
	var users []*archive.User
	next := ""
	for _, page := range pages {
		users = append(users, page.Profiles...)
		if page.Next != "" && (next == "" || compareIDs(page.Next, next) < 0) {
			next = page.Next
		}
	}
	slices.SortFunc(users, func(a, b *archive.User) int { return compareIDs(a.ID, b.ID) })
	var lines []byte
	for _, user := range users {
		if next == "" || compareIDs(user.ID, next) <= 0 {
			lines = archive.AppendLine(lines, user)
		}
	}
	return &archive.Page{Lines: string(lines), Next: next}, err
}
