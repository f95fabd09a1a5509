package api

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/actions"
	"muster/edge/archive"
)

type archiveStartRequest struct {
	What string `query:"what" enum:"export,import" required:"true"`
	Room string `query:"room"`
	User string `query:"user"`
}

type archivePageRequest struct {
	Room  string `query:"room"`
	User  string `query:"user"`
	After string `query:"after" maxLength:"2048"`
}

type archiveBatchRequest struct {
	Room    string `query:"room"`
	RawBody []byte `contentType:"application/json"`
}

func init() { operations = append(operations, addArchiveRoutes) }

// addArchiveRoutes registers the calls of muster export and muster import, which are not in the OpenAPI document.
func addArchiveRoutes(a *API) {
	service := func(ctx context.Context) archive.Service {
		return archive.Service{
			App: appOf(ctx), Checker: archive.Checker{Now: a.cfg.Now()},
			Call: func(up *link.Up) (*link.Down, error) { return a.call(ctx, up) },
			Run:  func(user string, c *wire.Command) (*wire.Reply, error) { return a.sendCommand(ctx, user, c) },
		}
	}
	handle(a, huma.Operation{OperationID: "archive", Method: http.MethodPost, Path: archive.StartPath, Hidden: true},
		func(ctx context.Context, in *archiveStartRequest) (empty, error) {
			action := actions.Action{What: in.What, Target: cmp.Or(in.User, in.Room)}
			if in.User != "" && wire.ValidRoom(in.Room) {
				action.Detail = "in " + in.Room
			}
			return empty{}, a.RecordAction(ctx, action, nil)
		})
	handle(a, huma.Operation{OperationID: "export", Method: http.MethodGet, Path: archive.ExportPath, Hidden: true},
		func(ctx context.Context, in *archivePageRequest) (Document, error) {
			page, err := service(ctx).Export(in.Room, in.User, in.After)
			if err != nil {
				return nil, archiveError(err)
			}
			return json.Marshal(page)
		})
	handle(a, huma.Operation{
		OperationID: "import", Method: http.MethodPost, Path: archive.ImportPath, Hidden: true,
		SkipValidateBody: true,
	}, func(ctx context.Context, in *archiveBatchRequest) (Document, error) {
		result, err := service(ctx).Import(in.Room, in.RawBody)
		return result, archiveError(err)
	})
}

func archiveError(err error) error {
	if rejection, ok := errors.AsType[archive.Rejection](err); ok {
		return Fail(rejection.Code, 0, "%s", rejection.Message)
	}
	return err
}
