package archiver

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"muster/actors/chat/archive"
	"muster/actors/link"
	"muster/clients/wire"
	edgearchive "muster/edge/feature/archive"
)

const (
	fileLanes = 4
	// deletedAgainFor is longer than the time after a message in which package files deletes its deleted files again.
	deletedAgainFor = 24 * time.Hour
)

// FileSummary counts the files of a restored room.
type FileSummary struct{ Usable, Gone int }

// CheckServer returns an error unless the server can restore a room for this client's key.
func (c *Client) CheckServer(ctx context.Context) error {
	if _, err := c.ensureFile(ctx, url.Values{}, ""); err != nil {
		return err
	}
	var key struct{ Operations []string }
	if err := c.call(ctx, http.MethodGet, "/v1/key", nil, nil, &key); err != nil {
		return err
	}
	if !slices.Contains(key.Operations, "export") { // RestoreFiles reads the room back
		return errors.New("nothing was restored: the API key needs the scope import+export")
	}
	return nil
}

// ensureFile calls edgearchive.FilePath with the content of the file at path, unless that is empty.
func (c *Client) ensureFile(ctx context.Context, query url.Values, path string) (exists bool, err error) {
	result, err := c.putFile(ctx, edgearchive.FilePath, query, path)
	return result.Exists, err
}

// putFile sends the content of the file at path to a route, or nothing if path is empty.
func (c *Client) putFile(
	ctx context.Context, route string, query url.Values, path string,
) (result edgearchive.FileResult, err error) {
	err = c.retry(ctx, func() error {
		var body io.Reader = http.NoBody
		if path != "" {
			f, err := os.Open(path)
			if err != nil {
				return localError{err}
			}
			defer f.Close()
			body = f
		}
		ctx, cancel := context.WithTimeout(ctx, edgearchive.FileTimeout+requestTimeout)
		defer cancel()
		target := c.url + route + "?" + query.Encode()
		return c.send(ctx, http.MethodPut, target, "application/octet-stream", body, &result)
	})
	return result, err
}

// renameRecentFiles gives new IDs to the files that may be put back while a deletion of their old ID is still planned.
func (r *Restore) renameRecentFiles(m *archive.Message) {
	if r.As != r.From.Room.ID {
		return
	}
	for _, file := range m.Files {
		if !link.ValidFileID(file.Id) || !exists(r.From.filePath(file.Id)) {
			continue
		}
		id := link.NewFileID("restored", file.Id)
		r.renamed[id] = file.Id // also if it is no longer recent, because an earlier run may have renamed it
		if time.Since(time.UnixMilli(m.At)) < deletedAgainFor {
			file.Id = id
		}
	}
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

// RestoreFiles makes the files of the restored room usable, and reports those that are gone. Call it after Run. It
// reads the room from the cluster, so it stores no file of a message that has expired or was erased.
func (r *Restore) RestoreFiles(ctx context.Context) (sum FileSummary, err error) {
	lanes, ctx := errgroup.WithContext(ctx)
	lanes.SetLimit(fileLanes)
	var mu sync.Mutex
	restore := func(m *archive.Message, file *wire.Attachment) error {
		usable, err := r.restoreFile(ctx, file)
		mu.Lock()
		defer mu.Unlock()
		switch {
		case err != nil:
			return fmt.Errorf("the file %q: %w", file.Name, err)
		case usable:
			sum.Usable++
		default:
			sum.Gone++
			r.Report(fmt.Sprintf("the file %q of the message from %s is gone; its key in the file store is %s",
				file.Name, time.UnixMilli(m.At).UTC().Format(time.RFC3339),
				link.FileKey(r.From.Room.App, r.As, file.Id)))
		}
		return nil
	}
	export := Export{Client: r.Client, Progress: func(int) {}}
	export.To = messageWriter(func(m *archive.Message) {
		for _, file := range m.Files {
			lanes.Go(func() error { return restore(m, file) })
		}
	})
	err = export.copyPages(ctx, r.As)
	if failed := lanes.Wait(); failed != nil {
		err = failed
	}
	return sum, err
}

// restoreFile takes a file from the store if it is still there, and otherwise from the backup.
func (r *Restore) restoreFile(ctx context.Context, file *wire.Attachment) (usable bool, err error) {
	query := url.Values{
		"app": {r.From.Room.App}, "room": {r.As}, "from": {r.From.Room.ID}, "id": {file.Id},
		"size": {strconv.FormatUint(file.Size, 10)},
	}
	if usable, err = r.Client.ensureFile(ctx, query, ""); usable || err != nil {
		return usable, err
	}
	id, renamed := r.renamed[file.Id]
	if !renamed {
		id = file.Id
	}
	if !link.ValidFileID(id) || !exists(r.From.filePath(id)) {
		return false, nil
	}
	query.Del("from")
	return r.Client.ensureFile(ctx, query, r.From.filePath(id))
}

// messageWriter visits the messages with files in the pages of an export.
type messageWriter func(*archive.Message)

func (visit messageWriter) Write(page []byte) (int, error) {
	for line := range strings.Lines(string(page)) {
		if !strings.Contains(line, `"files":`) {
			continue
		}
		record, err := decodeRecord([]byte(strings.TrimSpace(line)))
		if err != nil {
			return 0, err
		}
		if m, ok := record.(*archive.Message); ok {
			visit(m)
		}
	}
	return len(page), nil
}
