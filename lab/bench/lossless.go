//go:build linux

package bench

import (
	"fmt"
	"math/rand/v2"
	"time"
)

// saturateLossless changes statuses at full speed, but a user changes again only after all watchers have seen their
// previous status. A server therefore has no outdated update that it could skip. The ring must be settled.
func (r *ring) saturateLossless(d time.Duration, progress func(float64)) error {
	const maxUnanswered = 512
	unseen := make([]int, r.n) // for each user, the watchers who still lack their latest status
	ready := rand.Perm(r.n)    // so that neighbors don't change one after another
	defer func() { r.f.view = r.view }()
	r.f.view = func(m *member, v view) {
		before := r.delivered
		r.view(m, v)
		if r.delivered == before {
			return
		}
		unseen[v.user]--
		if unseen[v.user] == 0 {
			ready = append(ready, v.user)
		}
	}
	r.reset()
	var want uint64
	for begin := time.Now(); time.Since(begin) < d && r.f.err() == nil; progress(time.Since(begin).Seconds()) {
		for ; len(ready) > 0 && r.waiting < maxUnanswered; ready = ready[1:] {
			unseen[ready[0]] = r.width
			want += uint64(r.width)
			r.change(ready[0])
		}
		r.f.e.poll(5 * time.Millisecond)
	}
	if err := r.settle(10 * time.Second); err != nil {
		return err
	}
	if r.delivered != want {
		return fmt.Errorf("expected %d deliveries, received %d", want, r.delivered)
	}
	return nil
}
