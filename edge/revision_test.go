package edge_test

import (
	"fmt"
	"testing"
	"time"

	"muster/clients/wire"
	"muster/edge"
)

func TestWriteIsInputAtItsAge(t *testing.T) {
	for _, c := range []struct {
		name     string
		revision uint32
		envelope string
		past     time.Duration // how long after a full minute the write gets its ID and is sent
		online   time.Duration // for how long the user is online afterwards
	}{
		{"new write at a full minute", 3, ``, 0, 10 * time.Second},
		{"recent write", 3, `"age_ms":6000,`, time.Second, 4 * time.Second},
		{"old write", 3, `"age_ms":11000,`, time.Second, 0},
		{"absurd age", 3, `"age_ms":9007199254740991,`, time.Second, 0},
		{"age without a revision", 0, `"age_ms":0,`, 0, 10 * time.Second},
	} {
		t.Run(c.name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, w *world) {
				ann, bob := w.dial(), user(w, "bob")
				ann.connectAs(&wire.Connect{Token: "ann", DeviceId: "d1", Revision: c.revision})
				time.Sleep(time.Until(time.Now().Truncate(time.Minute).Add(2*time.Minute + c.past)))
				at := fmt.Sprintf("%012x", time.Now().UnixMilli())
				ann.asks(c.envelope + `"status":{"text":"x","client_id":"` + at[:8] + "-" + at[8:] +
					`-7000-8000-000000000000"}`)
				if c.online > 0 {
					time.Sleep(c.online - time.Second)
					bob.asks(queryAnn, `"online"`)
					time.Sleep(2 * time.Second)
				}
				bob.asks(queryAnn, `"away"`)
			}, func(c *edge.Config) { c.IdleAfter = 10 * time.Second })
		})
	}
}

func TestRetryWithAnotherAgeHasTheFirstOutcome(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		aged := func(c *wire.Command, ms uint64) *wire.Command {
			return &wire.Command{Method: c.Method, AgeMs: &ms, Strict: true}
		}
		ann, rejected, stored := user(w, "ann"), commandOf(t, say), commandOf(t, say)
		w.backend(`"room.create":{"room":"x:1"}`)
		ann.resends(aged(rejected, 1000), "UNKNOWN_TARGET")
		w.backend(`"room.add":{"room":"x:1","users":["ann"]}`)
		ann.resends(aged(rejected, 2000), "UNKNOWN_TARGET")
		ann.resends(aged(stored, 1000), `"offset":3`)
		ann.resends(aged(stored, 2000), `"offset":3`)
	})
}

func TestOnlyOldJavaScriptSDKIsAssumedToResend(t *testing.T) {
	const stored, rejected = `"offset":3`, "UNKNOWN_TARGET"
	for fields, want := range map[string]string{
		`"client":"my-app","class":"web","idle_ms":0`:                        stored,
		`"client":"muster.js","class":"mobile","idle_ms":0`:                  stored,
		`"client":"my-app","revision":3,"resends":true`:                      stored,
		`"client":"my-app","class":"web"`:                                    rejected,
		`"client":"my-app","class":"web","idle_ms":0,"revision":3`:           rejected,
		`"client":"my-app","class":"web","idle_ms":0,"strict":true`:          rejected,
		`"client":"my-app","class":"web","idle_ms":0,"max_frame_bytes":8192`: rejected,
		`"client":"muster.js","revision":3`:                                  rejected,
	} {
		t.Run(fields, func(t *testing.T) {
			talking(t, func(t *testing.T, w *world) {
				ann, message := w.dial(), commandOf(t, say)
				ann.asks(`"connect":{"token":"ann","device_id":"d1","attempt":2000000000000,` + fields + `}`)
				w.backend(`"room.create":{"room":"x:1"}`)
				ann.resends(message, rejected)
				w.backend(`"room.add":{"room":"x:1","users":["ann"]}`)
				ann.resends(message, want)
			})
		})
	}
}
