package node

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"muster/clients/wire"
	"muster/cluster/meta"
	"muster/edge/actions"
	"muster/edge/api"
)

// OperatorCalls adds what concerns no app to the HTTP API.
func (n *Node) OperatorCalls(a *api.API) {
	api.Operator(a, huma.Operation{
		OperationID: "cluster", Method: http.MethodGet, Path: ClusterPath,
		Summary:    "Get the cluster's nodes and shards",
		Parameters: []*huma.Param{bareParam("counters", "Include each node's counters.")},
	}, map[wire.Code]string{
		wire.CodeNotAvailable: "this is an edge node; send the request to a core node",
		wire.CodeNotReady:     "the meta group did not respond within 5 seconds",
	}, n.tellCluster)
	api.Operator(a, huma.Operation{
		OperationID: "replicas", Method: http.MethodGet, Path: ReplicasPath,
		Summary: "List this node's replicas with hashes of their data",
		Description: "Replicas of one group must have the same hash at the same generation and applied index. The " +
			"request reads every row of the selected groups.",
	}, map[wire.Code]string{
		wire.CodeBadRequest:   "the shard does not exist",
		wire.CodeNotAvailable: "this is an edge node; send the request to a core node",
		wire.CodeBusy:         "another request is already reading the replicas",
	}, n.tellReplicas)
	n.backupCalls(a)
	n.orders(a)
	registerStopCheck(a, n)
	n.ghostsCall(a)
	n.addUsageRoute(a)
	addPurgeRoute(a, n)
}

const (
	orderTime = 10 * time.Second // how long the meta group may take to commit an order
	viewTime  = 5 * time.Second  // how long it may take to tell what it knows
)

// view is the cluster as the meta group knows it, or a refusal.
func (n *Node) view(ctx context.Context) (meta.View, error) {
	ctx, cancel := context.WithTimeout(ctx, viewTime)
	defer cancel()
	view, err := n.members.View(ctx)
	if err != nil {
		return view, n.noAnswer(err)
	}
	return view, nil
}

// noAnswer is the refusal when the meta group did not answer.
func (n *Node) noAnswer(err error) error {
	if errors.Is(err, meta.ErrNoLeader) || errors.Is(err, context.DeadlineExceeded) {
		return n.noLeader("the meta group")
	}
	return api.Fail(wire.CodeNotReady, 0, "%v", err)
}

// noLeader is the refusal when a group has no leader: most often because too few of its nodes are there.
func (n *Node) noLeader(group string) error {
	missing := n.members.Missing()
	if len(missing) == 0 {
		return api.Fail(wire.CodeNotReady, 0, "%s has no leader yet; try again", group)
	}
	return api.Fail(wire.CodeNotReady, 0, "%s has no leader because nodes are missing: %s. Restart them. If a "+
		"majority is permanently lost, stop this node and run muster unsafe-recover",
		group, strings.Join(missing, ", "))
}

type nodeRequest struct {
	Name string `path:"name" doc:"The node's name."`
	flags
}

type order func(context.Context, *meta.Agent, *nodeRequest) error

// orders adds the calls that order something about a node.
func (n *Node) orders(a *api.API) {
	add := func(id, path, summary string, do order, parameters ...*huma.Param) {
		refusals := map[wire.Code]string{
			wire.CodeNotAvailable:  "this is a standalone or edge node; send the request to a core node of a cluster",
			wire.CodeUnknownTarget: "no node has this name",
			wire.CodeNotReady:      "the meta group did not commit the change within 10 seconds; retry the request",
		}
		switch id {
		case "remove-node":
			refusals[wire.CodeConflict] = "the node is still running; drain it instead"
		case "undrain-node":
			refusals[wire.CodeConflict] = "the node has already left the cluster"
		}
		api.Operator(a, huma.Operation{
			OperationID: id, Method: http.MethodPost, Path: path, Summary: summary, Parameters: parameters,
			DefaultStatus: http.StatusNoContent,
		}, refusals, recorded(a, id, n.orderNode(do)))
	}
	add("drain-node", "/v1/nodes/{name}/drain", "Drain a core node by moving its shards to other nodes",
		func(ctx context.Context, a *meta.Agent, in *nodeRequest) error {
			return a.Drain(ctx, in.Name, true, in.given.Has("reduce"))
		}, bareParam("reduce", "Drain the node even if its shards are left with fewer voters."))
	add("undrain-node", "/v1/nodes/{name}/undrain", "Cancel a node's drain",
		func(ctx context.Context, a *meta.Agent, in *nodeRequest) error {
			return a.Drain(ctx, in.Name, false, false)
		})
	add("remove-node", "/v1/nodes/{name}/remove", "Permanently remove a core node that is down",
		func(ctx context.Context, a *meta.Agent, in *nodeRequest) error {
			return a.Remove(ctx, in.Name)
		})
}

type nodeHandler = func(context.Context, *nodeRequest) (func(huma.Context), error)

// recorded puts each order into the action log.
func recorded(a *api.API, what string, handle nodeHandler) nodeHandler {
	return func(ctx context.Context, in *nodeRequest) (func(huma.Context), error) {
		action := actions.Action{What: what, Target: in.Name}
		if in.given.Has("reduce") {
			action.Detail = "reduce"
		}
		answer, err := handle(ctx, in)
		return answer, a.Recorded(ctx, action, err)
	}
}

// orderNode answers a request about a node, by its name.
func (n *Node) orderNode(do order) nodeHandler {
	return func(ctx context.Context, in *nodeRequest) (func(huma.Context), error) {
		if n.members == nil || n.members.Meta() == nil {
			return nil, api.Fail(wire.CodeNotAvailable, 0,
				"this is a standalone node or an edge node; send the request to a core node of a cluster")
		}
		ctx, cancel := context.WithTimeout(ctx, orderTime)
		defer cancel()
		err := do(ctx, n.members.Meta(), in)
		switch {
		case err == nil:
			return func(to huma.Context) { to.SetStatus(http.StatusNoContent) }, nil
		case errors.Is(err, meta.ErrNoNode):
			return nil, api.Fail(wire.CodeUnknownTarget, 0, "%v", err)
		case errors.Is(err, meta.ErrGone):
			return nil, api.Fail(wire.CodeConflict, 0, "%s has already left the cluster; to add it again, start it "+
				"with an empty data directory", in.Name)
		case errors.Is(err, meta.ErrAlive):
			return nil, api.Fail(wire.CodeConflict, 0, "%v", err)
		default:
			return nil, n.noAnswer(err)
		}
	}
}

// flags are parameters that count by being there, with any value or none, as in ?reduce. huma has none such.
type flags struct{ given url.Values }

// Resolve is called by huma.
func (f *flags) Resolve(ctx huma.Context) []error {
	u := ctx.URL()
	f.given = u.Query()
	return nil
}

// bareParam describes one. Its schema has no false, as that would count, too.
func bareParam(name, doc string) *huma.Param {
	return &huma.Param{
		Name: name, In: "query", Description: doc, AllowEmptyValue: true,
		Schema: &huma.Schema{Type: huma.TypeBoolean, Enum: []any{true}},
	}
}
