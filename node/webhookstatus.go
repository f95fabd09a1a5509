package node

import "context"

// WebhookDoc describes a webhook whose receiver is failing.
type WebhookDoc struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	Shards int    `json:"shards" doc:"The number of shards whose events are being retried."`
	LagMs  int64  `json:"lag_ms" doc:"The age of the oldest undelivered event."`
	Error  string `json:"error" doc:"Why the last request failed."`
}

// webhookFailure describes the failures of the shards that this node leads. It returns nil if there are none.
func (n *Node) webhookFailure() *WebhookDoc {
	d := n.webhook.current.Load()
	if d == nil {
		return nil
	}
	shards, reason := d.Failures()
	if shards == 0 {
		return nil
	}
	return &WebhookDoc{Shards: shards, LagMs: int64(d.Lag() * 1000), Error: reason}
}

// clusterWebhookFailure adds up the failures of all nodes that respond.
func (n *Node) clusterWebhookFailure(ctx context.Context) (sum *WebhookDoc) {
	if n.webhook.current.Load() == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, compareTimeout)
	defer cancel()
	for _, c := range n.fetchCounters(ctx) {
		switch failure := c.Webhook; {
		case failure == nil:
		case sum == nil:
			sum = failure
		default:
			sum.Shards += failure.Shards
			if failure.LagMs > sum.LagMs {
				sum.LagMs, sum.Error = failure.LagMs, failure.Error
			}
		}
	}
	return sum
}
