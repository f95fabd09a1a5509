//go:build linux

package chaos

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"time"
)

// settle runs after the workload has stopped. It waits until presence has converged and all acknowledged messages have
// been delivered, and returns the verdict on presence.
func (c *campaign) settle(ctx context.Context) verdict {
	c.showProgress(1, c.scenario.Name+"  settling")
	unseen := c.awaitStatuses(ctx)
	allowed := max(c.opt.Settle, departureLimit)
	limited, cancel := context.WithTimeout(ctx, allowed)
	defer cancel()
	begin := time.Now()
	setFinalStates(limited, c.people)
	want, have := finalViews(c.people)
	v := checkConvergence(want, have)
	for len(v.Violations) > 0 && sleep(limited, pollInterval) {
		v = checkConvergence(want, have)
	}
	c.saveExplanations(ctx, want, have)
	for _, text := range unseen {
		v.fail("%s", text)
	}
	v.Note = fmt.Sprintf("after %v; allowed %v", time.Since(begin).Round(time.Millisecond), allowed)
	c.settleMessages(ctx)
	return v
}

// settleMessages waits until the readers have received all messages, and checks the final state of the rooms.
func (c *campaign) settleMessages(ctx context.Context) {
	deliveryCtx, cancel := context.WithTimeout(ctx, c.opt.Settle)
	defer cancel()
	for c.load.countUndelivered()+c.load.chat.countBehind() > 0 && sleep(deliveryCtx, pollInterval) {
	}
	c.load.checkFinalChat(ctx, c.persistentRooms(), c.opt.Settle)
}

// awaitStatuses waits until watchers have received every status that was set under load, because later changes would
// hide a lost one. It returns a description of each status that is still missing.
func (c *campaign) awaitStatuses(ctx context.Context) []string {
	ctx, cancel := context.WithTimeout(ctx, c.opt.Settle)
	defer cancel()
	for len(c.load.delays.undelivered()) > 0 && sleep(ctx, pollInterval) {
	}
	return c.load.delays.undelivered()
}

// maxExplained limits how many wrong views saveExplanations looks up.
const maxExplained = 5

// saveExplanations saves the servers' /v1/explain output for the first wrong views next to the report.
func (c *campaign) saveExplanations(ctx context.Context, want []expectedView, have func(expectedView) actualView) {
	n := 0
	for _, w := range want {
		if n == maxExplained {
			return
		}
		if w.diff(have(w)) == "" {
			continue
		}
		n++
		for _, front := range c.load.frontends {
			var reply json.RawMessage
			path := "/v1/explain/" + w.user + "?watcher=" + w.watcher
			if err := c.load.call(ctx, front, callTimeout, http.MethodGet, path, "", &reply); err != nil {
				reply = []byte(err.Error())
			}
			name := fmt.Sprintf("explain-%s-%s-%s.json", w.user, w.watcher, front.name)
			if err := os.WriteFile(filepath.Join(c.dir, name), reply, 0o644); err != nil {
				c.log(err.Error())
			}
		}
	}
}
