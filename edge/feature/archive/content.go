package archive

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"io"
	"io/fs"

	"muster/actors/chat/archive"
	"muster/actors/link"
	"muster/clients/wire"
)

// Store is the part of a file store that archives use. Package filestore implements it.
type Store interface {
	Has(ctx context.Context, key string, size uint64) (bool, error)
	Open(ctx context.Context, key string) (io.ReadCloser, error)
	Put(ctx context.Context, key string, content io.Reader, size uint64) error
	Remove(key string) error
}

func (s Service) fileKey(room, id string) (string, error) {
	switch {
	case !wire.ValidRoom(room) || !link.ValidFileID(id):
		return "", Rejection{wire.CodeBadRequest, "room and id must name a file"}
	case s.Files == nil:
		return "", Rejection{wire.CodeNotAvailable, "the server has no file store"}
	}
	return link.FileKey(s.App, room, id), nil
}

// storeError returns the rejection for an error of the store, or nil.
func storeError(err error) error {
	if err == nil {
		return nil
	}
	return Rejection{wire.CodeNotReady, "the file store has failed: " + err.Error()}
}

// OpenFile returns the bytes of a room's file.
func (s Service) OpenFile(ctx context.Context, room, id string) (io.ReadCloser, error) {
	key, err := s.fileKey(room, id)
	if err != nil {
		return nil, err
	}
	content, err := s.Files.Open(ctx, key)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, Rejection{wire.CodeUnknownTarget, "the file store has no such file"}
	}
	return content, storeError(err)
}

// PutFile stores the bytes of an imported message's file, unless they exist. With empty content, it only checks.
//
// The message is imported first, so its room owns every object that this stores, and has left out the files of erased
// users. If the message is deleted meanwhile, the room's deletion may have come too early, so PutFile repeats it.
func (s Service) PutFile(
	ctx context.Context, room string, message uint64, id string, content io.Reader,
) (result FileResult, err error) {
	key, err := s.fileKey(room, id)
	if err != nil {
		return result, err
	}
	size, err := s.askFileSize(room, message, id)
	if err != nil {
		return result, err
	}
	body := bufio.NewReader(content)
	if _, empty := body.Peek(1); size > 0 {
		if result.Exists, err = s.Files.Has(ctx, key, size); result.Exists || err != nil || empty != nil {
			return result, storeError(err)
		}
		if err := s.Files.Put(ctx, key, body, size); err != nil {
			return result, storeError(err)
		}
		if size, err = s.askFileSize(room, message, id); size > 0 || err != nil {
			return FileResult{Exists: true}, err
		}
		err = s.Files.Remove(key)
	}
	return FileResult{Unwanted: true}, storeError(err)
}

// askFileSize returns the size of an imported message's file, or 0 if the room has no such file.
func (s Service) askFileSize(room string, message uint64, id string) (uint64, error) {
	batch := archive.Batch{Query: &archive.Query{Message: message, File: id}}
	reply, err := s.sendBatch(room, archive.AppendLine(nil, batch))
	if err != nil {
		return 0, err
	}
	var result archive.Result
	if json.Unmarshal(reply, &result) != nil || result.Answer == nil {
		return 0, errNoAnswer
	}
	return result.Answer.FileSize, nil
}
