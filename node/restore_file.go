package node

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/access"
	"muster/edge/api"
	"muster/edge/feature/archive"
	"muster/edge/filestore"
	"muster/node/owner"
)

// restoreFileRequest is a call of archive.FilePath.
type restoreFileRequest struct {
	App  string `query:"app"`
	Room string `query:"room"`
	From string `query:"from"`
	ID   string `query:"id"`
	Size uint64 `query:"size" maximum:"1099511627776"`
	body io.Reader
}

// Resolve implements huma.Resolver.
func (r *restoreFileRequest) Resolve(ctx huma.Context) []error {
	r.body = ctx.BodyReader()
	return nil
}

func (n *Node) addRestoreFileRoute(a *api.API) {
	// The import that adds the file's message is logged. Without that, nobody can read the file.
	api.Operator(a, access.Writes(access.Import).Unlogged(), huma.Operation{
		OperationID: "restore-file", Method: http.MethodPut, Path: archive.FilePath, Hidden: true,
		RequestBody: &huma.RequestBody{Content: map[string]*huma.MediaType{api.BinaryType: {}}},
	}, nil, n.restoreFile)
}

func (n *Node) restoreFile(ctx context.Context, in *restoreFileRequest) (result archive.FileResult, err error) {
	if in.ID == "" || n.files == nil {
		return result, nil
	}
	if !wire.ValidID(in.App) || !wire.ValidRoom(in.Room) || in.From != "" && !wire.ValidRoom(in.From) ||
		!link.ValidFileID(in.ID) || in.Size == 0 {
		return result, api.Fail(wire.CodeBadRequest, 0, "app, room, from, id and size must describe a file")
	}
	ctx, cancel := context.WithTimeout(ctx, archive.FileTimeout)
	defer cancel()
	key, body := link.FileKey(in.App, in.Room, in.ID), bufio.NewReader(in.body)
	result.Exists, err = n.files.Has(ctx, key, in.Size)
	switch _, noBody := body.Peek(1); {
	case result.Exists || err != nil:
	case noBody == nil:
		result.Exists, err = true, n.files.Put(ctx, key, body, in.Size)
	case in.From != "" && in.From != in.Room:
		result.Exists, err = n.files.Copy(ctx, link.FileKey(in.App, in.From, in.ID), key, in.Size)
	}
	switch {
	case errors.Is(err, filestore.ErrWrongSize):
		return archive.FileResult{}, nil
	case errors.Is(err, owner.ErrCopy):
		return result, api.Fail(wire.CodeNotAvailable, 0, "%v", err)
	case err != nil:
		return result, api.Fail(wire.CodeNotReady, 0, "the file store has failed: %v", err)
	}
	return result, nil
}
