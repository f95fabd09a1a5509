package api

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/access"
	"muster/edge/feature/archive"
	"muster/edge/request"
	"muster/internal/release"
)

type archiveStartRequest struct {
	What string `query:"what" enum:"export,import" required:"true"`
	Room string `query:"room"`
	User string `query:"user"`

	Needs string `query:"needs" enum:"update,files"` // ignored; the CLI of 0.6 sends it
}

type archivePageRequest struct {
	Room  string `query:"room"`
	User  string `query:"user"`
	After string `query:"after" maxLength:"2048"`

	Accounts bool `query:"accounts"` // instead of room and user
	Erasures bool `query:"erasures"` // likewise

	Rooms string `query:"rooms"` // likewise: one ID per line, for the first page of each
}

func (r *archivePageRequest) readPage(s archive.Service) (any, error) {
	if r.Accounts && r.Room == "" && r.User == "" {
		return s.ExportAccounts(r.After)
	}
	if r.Erasures && r.Room == "" && r.User == "" {
		return s.ExportErasures(r.After)
	}
	return s.Export(r.Room, r.User, r.After)
}

type archiveBatchRequest struct {
	Room    string `query:"room"`
	Needs   string `query:"needs"` // ignored; the CLI of 0.6 sends it
	RawBody []byte `contentType:"application/json"`
}

type archiveGroupRequest struct {
	RawBody []byte `contentType:"application/json"`
}

func init() { operations = append(operations, addArchiveRoutes, addArchiveContentRoutes) }

func (a *API) archiveService(ctx context.Context) archive.Service {
	files, _ := a.cfg.Files.(archive.Store)
	level := release.Current
	if a.cfg.Level != nil {
		level = a.cfg.Level()
	}
	return archive.Service{
		App: appOf(ctx), Checker: archive.Checker{Now: a.cfg.Now()}, Level: level, Files: files,
		Call: func(up *link.Up) (*link.Down, error) { return a.call(ctx, up) },
		Run: func(user string, c *wire.Command) (*wire.Reply, error) {
			x := a.runCommand(ctx, request.Caller{User: user, Imported: true}, c)
			return x.reply, x.err
		},
	}
}

// addArchiveRoutes registers the calls of muster export and muster import, which are not in the OpenAPI document.
func addArchiveRoutes(a *API) {
	// The start announces the whole job, which can span many rooms. A caller who skips it is logged by their pages.
	handle(a, access.Writes(access.Export|access.Import).Logged("export"), huma.Operation{
		OperationID: "archive", Method: http.MethodPost, Path: archive.StartPath, Hidden: true,
	}, func(ctx context.Context, in *archiveStartRequest) (empty, error) {
		from := callerOf(ctx)
		from.action.What = in.What
		describeArchive(ctx, in.Room, in.User)
		if refused := a.routes[archiveRoutes[in.What]].refuse(from.key); refused != nil {
			return empty{}, refused
		}
		a.cfg.Actions.StartJob(from.app, from.key.Name, from.action)
		return empty{}, nil
	})
	handle(a, access.Writes(access.Export).LoggedAs(access.Log{What: "export", Paged: true}), huma.Operation{
		OperationID: "export", Method: http.MethodGet, Path: archive.ExportPath, Hidden: true,
	}, func(ctx context.Context, in *archivePageRequest) (Document, error) {
		describeArchive(ctx, in.Room, in.User)
		if in.Rooms != "" && in.Room == "" && in.User == "" {
			pages, err := a.archiveService(ctx).ExportRooms(strings.Split(in.Rooms, "\n"))
			return pages, archiveError(err)
		}
		page, err := in.readPage(a.archiveService(ctx))
		if err != nil {
			return nil, archiveError(err)
		}
		return json.Marshal(page)
	})
	handle(a, access.Writes(access.Import).LoggedAs(access.Log{What: "import", Paged: true}), huma.Operation{
		OperationID: "import", Method: http.MethodPost, Path: archive.ImportPath, Hidden: true,
		SkipValidateBody: true,
	}, func(ctx context.Context, in *archiveBatchRequest) (Document, error) {
		describeArchive(ctx, in.Room, "")
		result, err := a.archiveService(ctx).Import(in.Room, in.RawBody)
		return result, archiveError(err)
	})
	handle(a, access.Writes(access.Import).LoggedAs(access.Log{What: "import", Paged: true}), huma.Operation{
		OperationID: "import-group", Method: http.MethodPost, Path: archive.GroupPath, Hidden: true,
		SkipValidateBody: true,
	}, func(ctx context.Context, in *archiveGroupRequest) (Document, error) {
		results, err := a.archiveService(ctx).ImportGroup(in.RawBody)
		return results, archiveError(err)
	})
}

type archiveContentRequest struct {
	Room    string `query:"room"`
	ID      string `query:"id"`
	Message uint64 `query:"message"`
	body    io.Reader
}

// Resolve implements huma.Resolver.
func (r *archiveContentRequest) Resolve(ctx huma.Context) []error {
	r.body = ctx.BodyReader()
	return nil
}

// addArchiveContentRoutes registers the calls that transfer the bytes of an archive's files.
func addArchiveContentRoutes(a *API) {
	binary := func() map[string]*huma.MediaType { return map[string]*huma.MediaType{BinaryType: {}} }
	handle(a, access.Writes(access.Export).LoggedAs(access.Log{What: "export", Paged: true}), huma.Operation{
		OperationID: "export-file", Method: http.MethodGet, Path: archive.ContentPath, Hidden: true,
		Responses: map[string]*huma.Response{"200": {Content: binary()}},
	}, func(ctx context.Context, in *archiveContentRequest) (func(huma.Context), error) {
		describeArchive(ctx, in.Room, "")
		ctx, cancel := context.WithTimeout(ctx, archive.FileTimeout)
		content, err := a.archiveService(ctx).OpenFile(ctx, in.Room, in.ID)
		if err != nil {
			cancel()
			return nil, archiveError(err)
		}
		return func(to huma.Context) {
			defer cancel()
			defer content.Close()
			to.SetHeader("Content-Type", BinaryType)
			if w, ok := to.BodyWriter().(http.ResponseWriter); ok {
				deadline, _ := ctx.Deadline()
				_ = http.NewResponseController(w).SetWriteDeadline(deadline)
			}
			if _, err := io.Copy(to.BodyWriter(), content); err != nil {
				panic(http.ErrAbortHandler) // a part must not look like the whole file
			}
		}, nil
	})
	handle(a, access.Writes(access.Import).LoggedAs(access.Log{What: "import", Paged: true}), huma.Operation{
		OperationID: "import-file", Method: http.MethodPut, Path: archive.ContentPath, Hidden: true,
		RequestBody: &huma.RequestBody{Content: binary()},
	}, func(ctx context.Context, in *archiveContentRequest) (archive.FileResult, error) {
		describeArchive(ctx, in.Room, "")
		// If the caller disconnects, the service must still find out whether to delete what it has stored.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), archive.FileTimeout)
		defer cancel()
		result, err := a.archiveService(ctx).PutFile(ctx, in.Room, in.Message, in.ID, in.body)
		return result, archiveError(err)
	})
}

// archiveRoutes maps each kind of job to the route that does its work.
var archiveRoutes = map[string]string{"export": "GET " + archive.ExportPath, "import": "POST " + archive.ImportPath}

// describeArchive sets the target of the request's entry in the action log.
func describeArchive(ctx context.Context, room, user string) {
	action := ActionOf(ctx)
	action.Target = cmp.Or(user, room)
	if user != "" && wire.ValidRoom(room) {
		action.Detail = "in " + room
	}
}

func archiveError(err error) error {
	if rejection, ok := errors.AsType[archive.Rejection](err); ok {
		return Fail(rejection.Code, 0, "%s", rejection.Message)
	}
	return err
}
