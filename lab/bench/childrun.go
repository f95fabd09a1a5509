//go:build linux

package bench

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"time"

	"muster/lab/launch"
)

// childJSON runs this binary with args and reads the JSON that it prints. pinned: on the
// server's core alone, as servers run; else on all cores. expect is how long it is busy.
func (r *runner) childJSON(v any, expect time.Duration, step string, pinned bool, args ...string) error {
	cmd := command("", args...)
	var out, problem bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &problem
	place := r.place
	if pinned {
		cmd.Env = append(cmd.Env, "GOMAXPROCS=1")
	} else {
		place.everywhere = true
	}
	child, err := launch.Start(cmd, launch.Options{OnThread: place.pin})
	if err != nil {
		return err
	}
	cancelKill := context.AfterFunc(r.ctx, child.Kill)
	defer cancelKill()
	begin := time.Now()
	tick := time.NewTicker(200 * time.Millisecond)
	defer tick.Stop()
	for {
		select {
		case <-child.Done():
			if err := child.Wait(); err != nil {
				return fmt.Errorf("%s: %w: %s", args[1], err, bytes.TrimSpace(problem.Bytes()))
			}
			return json.Unmarshal(out.Bytes(), v)
		case <-tick.C:
			r.bar.Show(step, time.Since(begin).Seconds(), expect.Seconds())
		}
	}
}
