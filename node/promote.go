package node

import (
	"context"
	"errors"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"muster/clients/wire"
	"muster/edge/access"
	"muster/edge/api"
	"muster/node/owner"
)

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
	if n.ownership == nil {
		return nil, api.Fail(wire.CodeNotAvailable, 0, "this is an edge node; send the request to a core node")
	}
	if in.Force {
		api.ActionOf(ctx).Detail = "force"
	} else if n.gate.Isolated() {
		objection, err := n.objectToPromotion(ctx)
		if err != nil {
			return nil, api.Fail(wire.CodeNotReady, 0, "cannot check the original cluster: %v", err)
		}
		if objection != "" {
			return nil, api.Fail(wire.CodeConflict, 0, "%s", objection)
		}
	}
	if err := n.setStanding(owner.Promoted); err != nil {
		return nil, api.Fail(wire.CodeNotReady, 0, "%v", err)
	}
	return func(to huma.Context) { to.SetStatus(http.StatusNoContent) }, nil
}

// objectToPromotion returns the harm that a promotion would do, or "".
func (n *Node) objectToPromotion(ctx context.Context) (string, error) {
	rival, err := n.ownership.findRival(ctx)
	if rival != "" {
		return "cluster " + rival + " is still running with the same buckets; stop it first", nil
	}
	if err == nil {
		_, err = n.checkLedger(ctx)
	}
	if errors.Is(err, errOutdated) {
		return err.Error(), nil
	}
	return "", err
}
