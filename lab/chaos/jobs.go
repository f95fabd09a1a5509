package chaos

import (
	"context"
	"sync"
)

// runJobs runs the scenarios, and returns their results in the same order. Each job runs one scenario at a time, and
// none runs beside one that needs the whole machine. No scenario starts after ctx has ended.
func runJobs(ctx context.Context, scenarios []Scenario, jobs []func(Scenario) Result) []Result {
	idle := make(chan func(Scenario) Result, len(jobs))
	for _, job := range jobs {
		idle <- job
	}
	results := make([]Result, len(scenarios))
	started := 0
	var running sync.WaitGroup
	for i, s := range scenarios {
		if s.alone {
			running.Wait()
		}
		job := <-idle
		if ctx.Err() != nil {
			break
		}
		started++
		running.Go(func() {
			results[i] = job(s)
			idle <- job
		})
		if s.alone {
			running.Wait()
		}
	}
	running.Wait()
	return results[:started]
}
