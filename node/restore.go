package node

import (
	"bufio"
	"context"
	"errors"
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
	streamedBody
}

func addRestoreFileRoute(a *api.API, files *filestore.Store) {
	// The import that adds the file's message is logged. Without that, nobody can read the file.
	api.Operator(a, access.Writes(access.Import).Unlogged(), huma.Operation{
		OperationID: "restore-file", Method: http.MethodPut, Path: archive.FilePath, Hidden: true,
		RequestBody: &huma.RequestBody{Content: map[string]*huma.MediaType{api.BinaryType: {}}},
	}, nil, func(ctx context.Context, in *restoreFileRequest) (archive.FileResult, error) {
		return in.store(ctx, files)
	})
}

func (in *restoreFileRequest) store(ctx context.Context,
	files *filestore.Store) (result archive.FileResult, err error) {
	if in.ID == "" || files == nil {
		return result, nil
	}
	if !wire.ValidID(in.App) || !wire.ValidRoom(in.Room) || in.From != "" && !wire.ValidRoom(in.From) ||
		!link.ValidFileID(in.ID) || in.Size == 0 {
		return result, api.Fail(wire.CodeBadRequest, 0, "app, room, from, id and size must describe a file")
	}
	ctx, cancel := context.WithTimeout(ctx, archive.FileTimeout)
	defer cancel()
	key, body := link.FileKey(in.App, in.Room, in.ID), bufio.NewReader(in.body)
	result.Exists, err = files.Has(ctx, key, in.Size)
	switch _, noBody := body.Peek(1); {
	case result.Exists || err != nil:
	case noBody == nil:
		result.Exists, err = true, files.Put(ctx, key, body, in.Size)
	case in.From != "" && in.From != in.Room:
		result.Exists, err = files.Copy(ctx, link.FileKey(in.App, in.From, in.ID), key, in.Size)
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

// FileRestorePath is where the HTTP API refills the file bucket from the backup location.
const FileRestorePath = "/v1/file-store/restore"

// FileRestoreDoc is the response to POST /v1/file-store/restore.
type FileRestoreDoc struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	Restored int `json:"restored" doc:"The number of files that were put back."`
	Lost     int `json:"lost" doc:"The number of missing files without a usable backup. The logs name them."`
}

func (n *Node) addFileRestoreRoute(a *api.API) {
	api.Operator(a, access.Writes(access.Cluster).Logged("restore-file-store"), huma.Operation{
		OperationID: "restore-file-store", Method: http.MethodPost, Path: FileRestorePath,
		Summary:     "Restore the attachments that the bucket lacks",
		Description: "Copies them from the backup location, and responds when that is done.",
	}, map[wire.Code]string{
		wire.CodeNotAvailable: "this is an edge node or a copy, or it lacks backup-location or a file bucket",
		wire.CodeNotReady:     "a bucket or a node has failed, or an hour has passed; repeat the request to continue",
	}, func(ctx context.Context, _ *struct{}) (FileRestoreDoc, error) {
		if err := n.takeover.Refiller.Check(); err != nil {
			return FileRestoreDoc{}, api.Fail(wire.CodeNotAvailable, 0, "%v, or is an edge node", err)
		}
		if err := n.gate.Check(); err != nil {
			return FileRestoreDoc{}, api.Fail(wire.CodeNotAvailable, 0, "%v", err)
		}
		done, err := n.takeover.Refiller.Run(ctx)
		if err != nil {
			return FileRestoreDoc{}, api.Fail(wire.CodeNotReady, 0, "%v; repeat the request to continue", err)
		}
		return FileRestoreDoc{Restored: done.Restored, Lost: done.Lost}, nil
	})
}

// PromotePath is where the HTTP API promotes a restored copy.
const PromotePath = "/v1/promote"

type promoteRequest struct {
	Force bool `query:"force" doc:"Skip the checks."`
}

func (n *Node) addPromoteRoute(a *api.API) {
	api.Operator(a, access.Writes(access.Cluster).Logged("promote"), huma.Operation{
		OperationID: "promote", Method: http.MethodPost, Path: PromotePath, DefaultStatus: http.StatusNoContent,
		Summary: "Promote a restored copy",
		Description: "The cluster takes over its buckets, and carries out the webhooks, pushes and deletions that it " +
			"has held back. The checks take up to 30 seconds.",
	}, map[wire.Code]string{
		wire.CodeNotAvailable: "this is an edge node; send the request to a core node",
		wire.CodeConflict:     "the original is running, or has erased or revoked something since the restore",
		wire.CodeNotReady:     "a bucket cannot be read",
	}, n.promote)
}

func (n *Node) promote(ctx context.Context, in *promoteRequest) (func(huma.Context), error) {
	if n.durable == nil {
		return nil, api.Fail(wire.CodeNotAvailable, 0, "this is an edge node; send the request to a core node")
	}
	if in.Force {
		api.ActionOf(ctx).Detail = "force"
	} else if n.gate.Isolated() {
		objection, err := n.takeover.ObjectToPromotion(ctx)
		if err != nil {
			return nil, api.Fail(wire.CodeNotReady, 0, "cannot check the original cluster: %v", err)
		}
		if objection != "" {
			return nil, api.Fail(wire.CodeConflict, 0, "%s", objection)
		}
	}
	if err := n.gate.Set(owner.Promoted, n.durable.Store); err != nil {
		return nil, api.Fail(wire.CodeNotReady, 0, "%v", err)
	}
	return func(to huma.Context) { to.SetStatus(http.StatusNoContent) }, nil
}
