package batching

import (
	"math/rand/v2"
	"testing"
	"time"
)

func TestOnlySteadyLoadIsBatched(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	poisson := func(perSecond float64) time.Duration {
		return time.Duration(random.ExpFloat64() / perSecond * float64(time.Second))
	}
	choose := func(first bool, a, b time.Duration) time.Duration {
		if first {
			return a
		}
		return b
	}
	const inputs = 50_000
	for _, c := range []struct {
		name        string
		gap         func(n int64, batched bool) time.Duration // until the next input
		least, most float64                                   // share of the inputs that are batched
	}{
		{"many clients", func(int64, bool) time.Duration { return poisson(400) }, 0.98, 1},
		{"light load", func(int64, bool) time.Duration { return poisson(200) }, 0, 0},
		{"short bursts", func(n int64, _ bool) time.Duration { return choose(n%100 == 0, time.Second, 0) }, 0, 0},
		{"a client that waits for each reply", func(_ int64, batched bool) time.Duration {
			return choose(batched, 10*time.Millisecond, time.Millisecond)
		}, 0, 0.01},
		{"load that ends halfway", func(n int64, _ bool) time.Duration {
			return choose(n < inputs/2, poisson(1000), poisson(100))
		}, 0.48, 0.5},
	} {
		d, now, count := Detector{MinRate: 300}, time.Unix(1000, 0), 0.0
		for n := range int64(inputs) {
			batched := d.Steady(now, n)
			if now = now.Add(c.gap(n, batched)); batched {
				count++
			}
		}
		if share := count / inputs; share < c.least || share > c.most {
			t.Errorf("%s: %.3f of the inputs are batched, want %v to %v", c.name, share, c.least, c.most)
		}
	}
}
