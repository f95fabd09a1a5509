package node

import (
	"context"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/prometheus/client_golang/prometheus"

	"muster/clients/wire"
	"muster/edge"
	"muster/edge/access"
	"muster/edge/api"
	"muster/internal/sleep"
)

// GhostsPath is where the HTTP API runs the ghost audit.
const GhostsPath = "/v1/ghosts"

const ghostsTimeout = 25 * time.Second // for an audit on request; the HTTP server allows 30 s

// startGhostAudit makes a core node audit the shards that it leads, at the interval Config.GhostAudit.
func (n *Node) startGhostAudit(ctx context.Context) {
	if n.core == nil {
		return
	}
	findings := prometheus.NewGaugeVec(prometheus.GaugeOpts{
		Name: "muster_audit_findings",
		Help: "Users that this core node's last ghost audit found shown as online without a connection (ghost), or " +
			"connected but not shown.",
	}, []string{"kind"})
	checked := prometheus.NewCounter(prometheus.CounterOpts{
		Name: "muster_audit_checked_total", Help: "Users checked by this core node's ghost audits.",
	})
	ghosts, unshown := findings.WithLabelValues(edge.Ghost), findings.WithLabelValues(edge.Unshown)
	n.registry.MustRegister(findings, checked)
	n.serving.Go(func() {
		for n.cfg.GhostAudit > 0 && sleep.For(ctx, n.cfg.GhostAudit) {
			found := n.edge.Audit(ctx, n.core.Serves)
			ghosts.Set(float64(found.Ghosts))
			unshown.Set(float64(found.Unshown))
			checked.Add(float64(found.Checked))
			if len(found.Findings) > 0 {
				n.log.Warn("presence does not match the open connections; run `muster ghosts` to list the users",
					"ghosts", found.Ghosts, "unshown", found.Unshown)
			}
		}
	})
}

func (n *Node) addGhostsRoute(a *api.API) {
	running := make(chan struct{}, 1)
	api.Operator(a, access.Reads(access.Cluster), huma.Operation{
		OperationID: "ghosts", Method: http.MethodGet, Path: GhostsPath,
		Summary: "Audit online users against open sockets",
		Description: "Compares the users who are shown as online with the sockets that exist, across all shards and " +
			"edge nodes. The audit changes nothing and takes at most 25 seconds.",
	}, map[wire.Code]string{
		wire.CodeBusy: "another audit is already running",
	}, func(ctx context.Context, _ *struct{}) (edge.GhostAudit, error) {
		select {
		case running <- struct{}{}:
			defer func() { <-running }()
		default:
			return edge.GhostAudit{}, api.Fail(wire.CodeBusy, time.Second,
				"another request is already running the audit; try again later")
		}
		ctx, cancel := context.WithTimeout(ctx, ghostsTimeout)
		defer cancel()
		return n.edge.Audit(ctx, func(uint32) bool { return true }), nil
	})
}
