package archiver

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"

	"muster/actors/chat/archive"
	"muster/clients/go/backend"
	edgearchive "muster/edge/feature/archive"
)

// Export writes an archive. With neither Room nor User, it covers the whole app.
type Export struct {
	Client     *Client
	Room, User string
	To         io.Writer
	Progress   func(messages int) // called after each page

	Files   bool               // include the bytes of files
	Missing func(cause string) // receives what the server should have provided, such as a file that its store lacks
	LeftOut *archive.LeftOut   // counts what the format cannot hold; may be nil

	listed []listedRoom // what Estimate has found, if it was called
}

type listedRoom struct {
	Room  string
	Count int64 // of its messages
}

// Estimate returns about how many messages the export will have, or 0 if that is unknown. A later Run writes the rooms
// that it has found, so that they are listed only once.
func (e *Export) Estimate(ctx context.Context) (messages int64, err error) {
	if e.User != "" {
		return 0, nil
	}
	var listed []listedRoom
	err = e.eachRoom(ctx, func(room string, count int64) error {
		listed = append(listed, listedRoom{room, count})
		if e.Room == "" || e.Room == room {
			messages += count
		}
		return nil
	})
	e.listed = listed
	return messages, err
}

// Run writes the records.
func (e Export) Run(ctx context.Context) error {
	if err := e.Client.start(ctx, "export", e.Room, e.User); err != nil {
		return err
	}
	if e.Room != "" {
		return e.copyPages(ctx, e.Room)
	}
	if e.User != "" {
		return e.copyPages(ctx, "")
	}
	return e.copyApp(ctx)
}

func (e Export) copyApp(ctx context.Context) error {
	// Accounts come first, so that an import has the rules before what they protect.
	err := e.copyQuery(ctx, url.Values{"accounts": {"true"}})
	isOld := errors.Is(err, backend.ErrNotAvailable) || errors.Is(err, errNoAccounts)
	if isOld {
		e.Missing("blocks, bans, privacy rules, contacts, push tokens and erasures are missing: upgrade all nodes to " +
			"release 0.7 to export them")
	} else if err != nil {
		return err
	}
	if err := e.copyPages(ctx, ""); err != nil {
		return err
	}
	if isOld { // a node of 0.6 reads one room per request
		return e.eachRoom(ctx, func(room string, _ int64) error { return e.copyListedRoom(ctx, room) })
	}
	if err := e.copyRooms(ctx); err != nil {
		return err
	}
	return e.copyQuery(ctx, url.Values{"erasures": {"true"}})
}

// smallRoom is the number of messages up to which a room is likely to fit on one page.
const smallRoom = 100

// copyRooms writes all rooms, sorted by ID. It reads several at once. A large room ends its batch, so that the pages of
// others don't become outdated while it is written.
func (e Export) copyRooms(ctx context.Context) error {
	var batch []string
	err := e.eachRoom(ctx, func(room string, messages int64) error {
		batch = append(batch, room)
		if len(batch) < edgearchive.MaxExportRooms && messages <= smallRoom {
			return nil
		}
		rooms := batch
		batch = nil
		return e.copyBatch(ctx, rooms)
	})
	if err != nil || len(batch) == 0 {
		return err
	}
	return e.copyBatch(ctx, batch)
}

// copyBatch writes some rooms, whose first pages it reads with one request. It leaves out those that have ended.
func (e Export) copyBatch(ctx context.Context, rooms []string) error {
	var pages []*archive.Page
	query := url.Values{"rooms": {strings.Join(rooms, "\n")}}
	if err := e.Client.call(ctx, http.MethodGet, edgearchive.ExportPath, query, nil, &pages); err != nil {
		return err
	}
	if len(pages) != len(rooms) {
		return fmt.Errorf("the server returned %d pages for %d rooms", len(pages), len(rooms))
	}
	for i, page := range pages {
		if page == nil {
			continue
		}
		err := e.copyPage(ctx, page)
		if err == nil && page.Next != "" {
			err = e.copyQuery(ctx, url.Values{"room": {rooms[i]}, "after": {page.Next}})
		}
		if err != nil && !errors.Is(err, backend.ErrUnknownTarget) {
			return err
		}
	}
	return nil
}

var (
	errNoAccounts = errors.New("the server does not know accounts")
	errFoundData  = errors.New("the app has data")
)

// dataDetector is a writer that fails at the first byte.
type dataDetector struct{}

func (dataDetector) Write(b []byte) (int, error) {
	if len(b) > 0 {
		return 0, errFoundData
	}
	return 0, nil
}

// AppIsEmpty reports whether an export of the whole app would find nothing. It needs only the rights of an export.
func (c *Client) AppIsEmpty(ctx context.Context) (bool, error) {
	probe := Export{Client: c, To: dataDetector{}, LeftOut: &archive.LeftOut{}}
	probe.Progress, probe.Missing = func(int) {}, func(string) {}
	err := probe.copyApp(ctx)
	if errors.Is(err, errFoundData) {
		return false, nil
	}
	return err == nil && *probe.LeftOut == archive.LeftOut{}, err
}

// eachRoom visits the rooms whose ID starts with e.Room, sorted by ID.
func (e Export) eachRoom(ctx context.Context, visit func(room string, messages int64) error) error {
	visitAll := func(rooms []listedRoom) error {
		for _, room := range rooms {
			if err := visit(room.Room, room.Count); err != nil {
				return err
			}
		}
		return nil
	}
	if e.listed != nil {
		return visitAll(e.listed)
	}
	query := url.Values{"limit": {"1000"}, "prefix": {e.Room}}
	for {
		var page struct {
			Rooms []listedRoom
			Next  string
		}
		if err := e.Client.call(ctx, http.MethodGet, "/v1/rooms", query, nil, &page); err != nil {
			return err
		}
		if err := visitAll(page.Rooms); err != nil {
			return err
		}
		query.Set("after", page.Next)
		if page.Next == "" {
			return nil
		}
	}
}

// copyListedRoom is copyPages for a room that may end before or during its export.
func (e Export) copyListedRoom(ctx context.Context, room string) error {
	if err := e.copyPages(ctx, room); !errors.Is(err, backend.ErrUnknownTarget) {
		return err
	}
	return nil
}

// copyPages writes the records of a room. Without one, it writes all profiles, or the data and rooms of e.User.
func (e Export) copyPages(ctx context.Context, room string) error {
	return e.copyQuery(ctx, url.Values{"room": {room}, "user": {e.User}})
}

// copyQuery writes all pages of a request.
func (e Export) copyQuery(ctx context.Context, query url.Values) error {
	for {
		var page archive.Page
		if err := e.Client.call(ctx, http.MethodGet, edgearchive.ExportPath, query, nil, &page); err != nil {
			return err
		}
		if query.Has("accounts") && !page.Accounts {
			return errNoAccounts
		}
		if err := e.copyPage(ctx, &page); err != nil {
			return err
		}
		for _, room := range page.Rooms {
			if err := e.copyListedRoom(ctx, room); err != nil {
				return err
			}
		}
		query.Set("after", page.Next)
		if page.Next == "" {
			return nil
		}
	}
}

// copyPage writes the records of a page, and counts them.
func (e Export) copyPage(ctx context.Context, page *archive.Page) error {
	if err := e.writePage(ctx, page.Lines); err != nil {
		return err
	}
	e.Progress(page.Messages)
	if e.LeftOut != nil {
		e.LeftOut.Add(page.LeftOut)
	}
	return nil
}
