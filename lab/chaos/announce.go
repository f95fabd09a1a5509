//go:build linux

package chaos

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"
)

const (
	announceBatch = 1000 // users per request
	announcers    = 4    // concurrent requests
	announceTime  = 10 * time.Minute
	verifyEvery   = 10 // one in this many requests is repeated, to verify that its message was stored
	announceSize  = 4 << 10
)

// announcer publishes one message to many users and collects statistics.
type announcer struct {
	id   string
	body string

	mu      sync.Mutex
	slowest time.Duration // slowest reply without a BUSY error
	busy    int           // BUSY errors
	missing int           // users for whom the repeated message was not a duplicate, so it had been lost
}

// announce publishes one message to i.amount users. It then repeats a sample of the requests, which the cluster must
// recognize as duplicates. No shard may lose its leader because of the load.
func (c *campaign) announce(ctx context.Context, i injection) error {
	ctx, cancel := context.WithTimeout(ctx, announceTime)
	defer cancel()
	c.awaitStableLeaders(ctx)
	before, begin := c.countFailovers(ctx), time.Now()
	a := &announcer{id: newID(), body: strings.Repeat("x", announceSize)}
	c.announced = append(c.announced, a.id)
	users := int(i.amount)
	err := c.publishBatches(ctx, users, 1, func(front nodeSpec, to []string) []string {
		return a.publishBatch(ctx, c.load, front, to, false)
	})
	took, failed := time.Since(begin), c.countFailovers(ctx)-before
	c.log(fmt.Sprintf("sent to %d users in %v; slowest reply %v; %d BUSY replies; %.0f failovers",
		users, took.Round(time.Millisecond), a.slowest.Round(time.Millisecond), a.busy, failed))
	if failed > 0 {
		c.failf("%.0f shards lost their leader during an announcement", failed)
	}
	if err != nil {
		return err
	}
	err = c.publishBatches(ctx, users, verifyEvery, func(front nodeSpec, to []string) []string {
		return a.publishBatch(ctx, c.load, front, to, true)
	})
	if a.missing > 0 {
		c.failf("%d users lost an acknowledged announcement", a.missing)
	}
	return err
}

// publishBatches splits the users into batches and calls publish for one in every so many batches. It retries the users
// that publish returns until none are left.
func (c *campaign) publishBatches(
	ctx context.Context, users, every int, publish func(nodeSpec, []string) (left []string),
) error {
	parts := make(chan []string)
	var all sync.WaitGroup
	for w := range announcers {
		all.Go(func() {
			for part := range parts {
				for n := w; len(part) > 0 && ctx.Err() == nil; n++ {
					if part = publish(c.load.frontends[n%len(c.load.frontends)], part); len(part) > 0 {
						sleep(ctx, backoffMin)
					}
				}
			}
		})
	}
	for from := 0; from < users; from += every * announceBatch {
		var part []string
		for n := from; n < min(users, from+announceBatch); n++ {
			part = append(part, fmt.Sprint("all", n))
		}
		parts <- part
	}
	close(parts)
	all.Wait()
	if ctx.Err() != nil {
		return fmt.Errorf("an announcement to %d users did not finish in time: %w", users, ctx.Err())
	}
	return nil
}

// publishBatch sends one request and returns the users for whom it must be retried.
func (a *announcer) publishBatch(
	ctx context.Context, l *workload, front nodeSpec, users []string, repeated bool,
) (left []string) {
	var reply struct {
		Results []struct {
			User      string `json:"user"`
			Duplicate bool   `json:"duplicate"`
			Error     *struct {
				Name string `json:"name"`
			} `json:"error"`
		} `json:"results"`
	}
	begin := time.Now()
	if l.call(ctx, front, announceTime, http.MethodPost, "/v1/publish",
		fmt.Sprintf(`{"users":["%s"],"client_id":%q,"body":%q}`, strings.Join(users, `","`), a.id, a.body),
		&reply) != nil {
		return users
	}
	took, busy, missing := time.Since(begin), 0, 0
	for _, r := range reply.Results {
		switch {
		case r.Error != nil:
			left = append(left, r.User)
			if r.Error.Name == "BUSY" {
				busy++
			}
		case repeated && !r.Duplicate:
			missing++
		}
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if busy == 0 {
		a.slowest = max(a.slowest, took)
	}
	a.busy, a.missing = a.busy+busy, a.missing+missing
	return left
}
