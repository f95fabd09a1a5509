package webpush

import (
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"muster/clients/wire"
)

func TestOnly404And410EndASubscription(t *testing.T) {
	for status, want := range map[int]outcome{
		404: gone, 410: gone, 400: refused, 401: refused, 403: refused, 307: refused, 429: failed, 500: failed,
	} {
		t.Run(fmt.Sprint(status), func(t *testing.T) {
			inBubble(t, func(r *rig) {
				b, asked := r.subscribe(r.google), refuse(r.google, status, "")
				r.push(0, wire.PushEvent{Offset: 1}, b)
				rest(time.Hour)
				r.counted(want, 1)
				if ended := slices.Equal(r.dropped, []string{"app bob " + b.Token()}); ended != (want == gone) {
					r.t.Errorf("dropped %q", r.dropped)
				}
				if again := asked.Load() > 1; again != (want == failed) {
					r.t.Errorf("%d requests", asked.Load())
				}
				r.google.Refuse(nil) // none of these is held against the service for good
				other := r.subscribe(r.google)
				r.push(0, wire.PushEvent{Offset: 2}, other)
				r.got(other, 2)
			})
		})
	}
}

func TestRetryAfterHoldsOneServiceInAllShards(t *testing.T) {
	for _, status := range []int{429, 503} {
		inBubble(t, func(r *rig) {
			a, b, firefox := r.subscribe(r.google), r.subscribe(r.google), r.subscribe(r.mozilla)
			refuse(r.google, status, "3600")
			r.push(0, wire.PushEvent{Offset: 1}, a, firefox)
			r.google.Refuse(nil)
			r.push(0, wire.PushEvent{Offset: 2}, a, firefox)
			r.push(1, wire.PushEvent{Offset: 3}, b)
			r.got(firefox, 1, 2)
			rest(time.Hour - 4*time.Second)
			r.got(a)
			r.got(b)
			if lag := r.lanes[0].feed.Lag(); lag != 3599 {
				r.t.Errorf("lag %v", lag)
			}
			rest(3 * time.Second)
			r.got(a, 1, 2)
			r.got(b, 3)
			if ttl := a.Messages()[0].TTL; ttl != 23*time.Hour {
				r.t.Errorf("TTL %v after an hour", ttl)
			}
		})
	}
}

func TestAnOutageOfMinutesLosesNothing(t *testing.T) {
	inBubble(t, func(r *rig) {
		b := r.subscribe(r.google)
		refuse(r.google, 500, "")
		r.push(0, wire.PushEvent{Offset: 1}, b)
		rest(9 * time.Minute)
		r.google.Refuse(nil)
		rest(time.Minute)
		r.got(b, 1)
	})
}

func TestOneFailingSubscriptionHoldsUpOthersForSeconds(t *testing.T) {
	inBubble(t, func(r *rig) {
		bad, good := r.subscribe(r.google), r.subscribe(r.google)
		r.google.Refuse(func(req *http.Request) (int, string) {
			if req.URL.String() == bad.Endpoint {
				return 500, ""
			}
			return 0, ""
		})
		r.push(0, wire.PushEvent{Offset: 1}, bad)
		r.push(0, wire.PushEvent{Offset: 2}, good)
		r.push(1, wire.PushEvent{Offset: 3}, good)
		rest(21 * time.Second)
		r.got(good, 3, 2)
		r.counted(failed, 1)
	})
}

func TestWhatHasExpiredIsNotSent(t *testing.T) {
	inBubble(t, func(r *rig) {
		b := r.subscribe(r.google)
		refuse(r.google, 429, "600")
		r.push(0, wire.PushEvent{Offset: 1, ExpiresAt: time.Now().Add(time.Minute).UnixMilli()}, b)
		r.push(0, wire.PushEvent{Offset: 2}, b)
		r.google.Refuse(nil)
		rest(time.Hour)
		r.got(b, 2)
		r.counted(expired, 1)
	})
}

func TestTheNextLeaderSendsWhatWasNotTakenAndNoMore(t *testing.T) {
	inBubble(t, func(r *rig) {
		chrome, firefox := r.subscribe(r.google), r.subscribe(r.mozilla)
		r.push(0, wire.PushEvent{Offset: 1}, chrome, firefox)
		refuse(r.google, 503, "")
		r.push(0, wire.PushEvent{Offset: 2}, chrome, firefox)
		r.google.Refuse(nil)
		r.noKey.Store(true)
		r.lead(time.Hour)
		rest(time.Minute)
		r.noKey.Store(false)
		rest(time.Minute)
		r.got(chrome, 1, 2)
		r.got(firefox, 1, 2)
	})
}

func TestOtherEventsAreSeldomWorthAWrite(t *testing.T) {
	inBubble(t, func(r *rig) {
		for range 1500 {
			r.add(0, "user.online", "{}")
			rest(time.Second)
		}
		if at := r.cursors[cursor{"apple", 0}]; r.writes != len(r.lanes) || at != 1000 {
			r.t.Fatalf("%d writes, the cursor is at %d", r.writes, at)
		}
	})
}
