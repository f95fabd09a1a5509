//go:build linux

package chaos

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"sync"

	sdk "muster/clients/go"
)

// runSpeaker changes the speaker's status at a fixed rate, however long the earlier changes take, until ctx ends.
func (d *drill) runSpeaker(ctx context.Context) {
	client, err := d.load.dial(ctx, speaker, sdk.Options{}, nil) // an offline user's status is not shown
	if err != nil {
		return
	}
	defer client.Close()
	var writes sync.WaitGroup
	defer writes.Wait()
	for _, g := range d.groups {
		d.seen.addListener(g.members[lobbyOwner].name)
	}
	frontends := d.servingFrontends()
	for n := 0; sleep(ctx, updateEvery); n++ {
		writes.Go(func() {
			const path = "/v1/users/" + speaker + "/status"
			body := fmt.Sprintf(`{"text":"%d"}`, n)
			for try := range frontends {
				front := frontends[(n+try)%len(frontends)]
				if d.load.call(ctx, front, callTimeout, http.MethodPost, path, body, new(struct{})) == nil {
					return
				}
			}
		})
	}
}

// servingFrontends returns the frontends that the fault spares or, if it spares none, all of them.
func (d *drill) servingFrontends() []nodeSpec {
	spared := slices.DeleteFunc(slices.Clone(d.load.frontends), func(p nodeSpec) bool {
		return slices.Contains(d.plan.nodes, p.name)
	})
	if len(spared) == 0 {
		return d.load.frontends
	}
	return spared
}
