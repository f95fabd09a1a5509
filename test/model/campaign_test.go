//go:build campaign

package model

import (
	"flag"
	"fmt"
	"testing"
	"time"

	"muster/clients/wire"
	"muster/test/testkit/simtest"
)

var duration = flag.Duration("duration", time.Hour, "how long TestCampaign runs")

// TestCampaign plays new seeds until its time is up, on a new cluster for every 50.
func TestCampaign(t *testing.T) {
	const batch = 50
	results := &results{}
	seed, _, _ := simtest.Seeds(t, 1)
	for end := time.Now().Add(*duration); time.Now().Before(end) && (*survey || !t.Failed()); seed += batch {
		t.Run(fmt.Sprint("from_", seed), func(t *testing.T) {
			results.playAll(t, startCluster(t), scenarios(seed, seed+batch-1, false))
		})
	}
	results.report(t)
	for _, method := range wire.Methods() {
		if !results.succeeded[method] {
			t.Errorf("%s never succeeded: its generator does not reach a state in which it is valid", method)
		}
	}
}
