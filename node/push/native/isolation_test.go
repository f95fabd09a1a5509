package native

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"muster/clients/wire"
	"muster/node/push/native/providertest"
	"muster/node/push/queue"
	"muster/test/testkit/simtest"
	"muster/test/testkit/virtualtime"
)

// overreach is a provider with a bug: it takes one answer for more than it is.
type overreach struct {
	queue.Provider
	answer  string
	verdict queue.Verdict
}

func (o overreach) Send(ctx context.Context, n *queue.Notification, token string) queue.Result {
	r := o.Provider.Send(ctx, n, token)
	if strings.Contains(r.Answer, o.answer) {
		r.Verdict = o.verdict
	}
	return r
}

// brokenPhones gives every answer of the error table to some phones, and has others get no answer at all. In each
// provider, one answer about single devices or payloads is an epidemic.
func brokenPhones(r *rig, seed uint64) (broken []wire.PushDevice, epidemics [][]wire.PushDevice) {
	answers := map[string]answer{}
	add := func(provider string, a answer, n int) []wire.PushDevice {
		for range n {
			d := phone(provider, 1000+len(broken))
			answers[d.Token], broken = a, append(broken, d)
		}
		return slices.Clone(broken[len(broken)-n:])
	}
	for _, c := range errorTable {
		add(c.provider, c.answer, 1)
	}
	const silence = -1
	for _, provider := range providers {
		add(provider, answer{Status: silence}, 5)
		narrow := slices.DeleteFunc(slices.Clone(errorTable), func(c errorCase) bool {
			return c.provider != provider || c.action != skipToken && c.action < retryLater
		})
		epidemics = append(epidemics, add(provider, narrow[seed%uint64(len(narrow))].answer, 40))
	}
	r.server.Respond(func(request *http.Request, p push) answer {
		if answers[p.Token].Status == silence {
			<-request.Context().Done()
			return answer{Status: 500}
		}
		return answers[p.Token]
	})
	return broken, epidemics
}

// isolation mixes notifications for healthy and broken phones. Each one for a healthy phone must be sent as soon as the
// sender has read it.
func isolation(wrap func(queue.Provider) queue.Provider) simtest.Simulator {
	return func(t *testing.T, seed uint64) (trace, failure string) {
		virtualtime.Test(t, func(t *testing.T) {
			defer simtest.Recover(&failure)
			r, random := newRig(t, providertest.New(t), true), rand.New(rand.NewPCG(seed, 0))
			r.wrap = wrap
			r.lead()
			broken, epidemics := brokenPhones(r, seed)
			for step := range 20 {
				random.Shuffle(len(broken), func(i, j int) { broken[i], broken[j] = broken[j], broken[i] })
				victims := broken[:random.IntN(20)]
				if step%10 == 0 {
					victims = slices.Concat(epidemics...)
				}
				e := wire.PushEvent{Room: fmt.Sprint("team:", random.IntN(3)), Offset: uint64(step)}
				r.store(e, victims...)
				pass(time.Duration(random.IntN(3)) * queue.ReadInterval)

				healthy := []wire.PushDevice{phone("apns", random.IntN(5)), phone("fcm", 5+random.IntN(5))}
				r.store(e, healthy...)
				pass(queue.ReadInterval)
				for _, d := range healthy {
					got := r.server.Accepted(d.Token)
					if len(got) == 0 || got[len(got)-1].Data["offset"] != fmt.Sprint(step) {
						simtest.Fail("step %d: a healthy phone of %s waits", step, d.Provider)
					}
				}
				trace += fmt.Sprintf("step %d: %d broken phones\n", step, len(victims))
				pass(time.Duration(random.IntN(3000)) * time.Millisecond)
			}
		})
		return trace, failure
	}
}

const isolationSeeds = 8

func TestHealthyPhonesNeverWait(t *testing.T) {
	simtest.Run(t, simtest.Options{Seeds: isolationSeeds}, isolation(nil))
}

func TestIsolationFindsBugs(t *testing.T) {
	bug := func(name, answer string, v queue.Verdict) simtest.Bug {
		wrap := func(p queue.Provider) queue.Provider { return overreach{p, answer, v} }
		checkers := simtest.Checkers{{Name: "isolation", Says: "a healthy phone"}}
		return simtest.Bug{Name: name, Within: isolationSeeds, Try: checkers.Try(isolation(wrap))}
	}
	pause := queue.Verdict{Scope: queue.ScopeKey, Outcome: queue.Retrying, Pause: time.Minute}
	simtest.Found(t, []simtest.Bug{
		bug("one TopicDisallowed pauses APNs", "TopicDisallowed", pause),
		bug("errors of iPhones at FCM count against the key", "AUTH_ERROR", badKey("")),
	})
}
