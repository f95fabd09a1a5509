package node

import (
	"context"
	"errors"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"muster/clients/wire"
	"muster/edge/access"
	"muster/edge/api"
	"muster/edge/request"
	"muster/node/usage"
)

// RetentionPath is where the HTTP API lists the rooms that keep less history than their kind.
const RetentionPath = "/v1/retention"

// retentionMethod is the call with which a core node reads a page of that list from another one's replica.
const retentionMethod = "retention"

type retentionRequest struct {
	After string `query:"after" maxLength:"1024" doc:"The value of next from the previous page."`
}

func (n *Node) addRetentionRoute(a *api.API) {
	api.Operator(a, access.Reads(access.Cluster), huma.Operation{
		OperationID: "retention", Method: http.MethodGet, Path: RetentionPath,
		Summary: "List the rooms that keep less history than their kind",
		Description: "A change of room-defaults affects only new rooms. This lists the existing ones, in all apps, " +
			"whose keep_ms or keep_bytes is lower than a new room's. It can lag behind recent changes.",
	}, map[wire.Code]string{
		wire.CodeBadRequest:   "after is invalid",
		wire.CodeNotAvailable: "this is an edge node; send the request to a core node",
		wire.CodeNotReady:     "no node could read a shard; retry the request",
	}, n.listRetention)
}

// listRetention answers GET /v1/retention.
func (n *Node) listRetention(ctx context.Context, in *retentionRequest) (usage.RetentionPage, error) {
	if n.meter == nil {
		return usage.RetentionPage{}, noDataError()
	}
	page, err := usage.FetchRetentionPage(ctx, n.coresServing(retentionMethod, n.serveRetention), in.After)
	switch {
	case errors.Is(err, usage.ErrCursor):
		return page, api.Fail(wire.CodeBadRequest, 0, "%v", err)
	case err != nil:
		return page, api.Fail(wire.CodeNotReady, 0, "%v", err)
	}
	return page, nil
}

func (n *Node) serveRetention(ctx context.Context, cursor []byte) ([]byte, error) {
	return n.meter.ServeRetention(ctx, cursor, n.currentRoomDefaults())
}

func (n *Node) currentRoomDefaults() map[string]*wire.RoomSettings {
	defaults, _ := request.RoomDefaults(n.current.Load().roomDefaults()) // Check has validated them
	return defaults
}

// watchRetention warns of rooms that keep less history than their kind, at the start and after room-defaults changes.
func (n *Node) watchRetention(ctx context.Context) {
	for {
		n.checkRetention(ctx)
		select {
		case <-n.defaultsChanged:
		case <-ctx.Done():
			return
		}
	}
}

func (n *Node) checkRetention(ctx context.Context) {
	defaults, statesLimit := n.currentRoomDefaults(), false
	for _, settings := range defaults {
		statesLimit = statesLimit || settings.KeepMs != nil || settings.KeepBytes != nil
	}
	if !statesLimit {
		return
	}
	switch rooms, err := n.meter.CountShortRetention(ctx, defaults); {
	case err != nil && ctx.Err() == nil:
		n.log.Warn("cannot compare the retention of rooms with room-defaults", "error", err)
	case rooms > 0:
		n.log.Warn("room-defaults: existing rooms delete history sooner than their kind now says; "+
			"run `muster retention` to see and change them", "rooms_on_this_node", rooms)
	}
}
