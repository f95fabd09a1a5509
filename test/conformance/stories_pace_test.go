package conformance

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"muster/clients/wire"
)

// paceStories are about casts and rate limits. The proxy announces limits that make a check independent of time, or the
// check allows what the time that has passed allows, so a slow machine can't make them fail.
var paceStories = storiesOf(sharedServers,
	typingLeavesSlack, commandsFollowTheLimit, castsFollowTheLimit, onlyTheLatestCastWaits, lateCastsAreDropped,
	castsDoNotDelayCommands, castWaitsForItsRoom, transientRateLimitsAreHidden, watchesFollowTheLimit,
	burstOfCastsArrives, droppedCastsAreReported,
)

func rateLimit(interval time.Duration, burst int) object {
	return object{"interval_us": interval.Microseconds(), "burst": burst}
}

// openWithLimits opens a tab whose server announces other limits.
func (r *run) openWithLimits(limits object, rooms ...string) *tab {
	t := r.newTab("ann", uniqueName("storage"))
	t.rooms, t.link = rooms, r.newLink(healthy)
	t.link.play(script{rewrite: func(output object) bool {
		announced := output.obj("connect.limits")
		if announced != nil {
			maps.Copy(announced, limits)
		}
		return announced != nil
	}})
	r.logf("the server announces the limits %s", encode(limits))
	t.start(t.link.url(), r.token("ann"))
	t.awaitConnected()
	return t
}

func (t *tab) cast(key string, body any) *call {
	params := object{"room": team, "body": body}
	if key != "" {
		params["key"] = key
	}
	return t.call("cast", params)
}

// castUntilSent casts until one is sent. A single cast may be dropped, if the machine pauses for a second.
func (t *tab) castUntilSent() {
	t.run.await("a cast to be sent", func() string {
		t.run.awaitResult(t.cast("", "hello"))
		return when(find(t.sentParams("cast"), "body", "hello") == nil, "none was")
	})
}

// The network can bring two commands closer together, so the client waits for a second more than the server asks.
func typingLeavesSlack(r *run) {
	const interval, slack = 2500 * time.Millisecond, 900 * time.Millisecond
	ann := r.openWithLimits(object{"typing_ms": interval.Milliseconds()}, team)
	r.checkViews()
	began := time.Now()
	r.await("a second indicator", func() string {
		ann.call("typing", object{"room": team})
		return when(len(ann.sentParams("typing")) < 2, "there is none")
	})
	if elapsed := time.Since(began); elapsed < interval+slack {
		r.fail("the client sent typing twice within %v, although the server's limit is %v", elapsed, interval)
	}
	ann.send(team) // it ends the indicator
}

func commandsFollowTheLimit(r *run) {
	const interval, burst = 80 * time.Millisecond, 3
	began := time.Now()
	ann := r.openWithLimits(object{"commands": rateLimit(interval, burst)})
	for range 10 {
		ann.publish()
	}
	ann.awaitCalls()
	methods, _ := ann.link.sent()
	counted := slices.DeleteFunc(slices.Clone(methods), func(method string) bool {
		return slices.Contains([]string{"", "connect", "ping", "ack"}, method)
	})
	if elapsed := time.Since(began); len(counted) > burst+int(elapsed/interval) {
		r.fail("the client sent %d commands within %v: %v", len(counted), elapsed, counted)
	}
}

// The budget never refills, so the other casts are dropped. Commands don't wait for it.
func castsFollowTheLimit(r *run) {
	const burst = 5
	ann := r.openWithLimits(object{"casts": rateLimit(time.Hour, burst)}, team)
	ann.castUntilSent()
	for i := range 4 * burst {
		ann.cast("", i)
	}
	ann.send(team)
	r.checkCalls()
	if n := len(ann.sentParams("cast")); n > burst {
		r.fail("the client sent %d casts, although the server allows %d", n, burst)
	}
}

func onlyTheLatestCastWaits(r *run) {
	const last = 10
	ann := r.open("ann", team)
	ann.goOffline()
	for i := 1; i <= last; i++ {
		ann.cast("cursor", i)
	}
	ann.goOnline()
	ann.castUntilSent() // it is behind the others
	for _, cast := range ann.sentParams("cast") {
		if cast.str("key") == "cursor" && cast.num("body") != last {
			r.fail("the client sent the cast %d, although it had a later one with the same key", cast.num("body"))
		}
	}
}

func lateCastsAreDropped(r *run) {
	ann := r.open("ann", team)
	ann.goOffline()
	ann.cast("cursor", "late")
	r.awaitResult(ann.cast("", "late"))
	ann.awaitCalls()
	ann.goOnline()
	ann.castUntilSent()
	if find(ann.sentParams("cast"), "body", "late") != nil {
		r.fail("the client sent a cast after its call had ended")
	}
}

// The server rejects some casts once, which holds up the others for over a second however slowly they are made.
func burstOfCastsArrives(r *run) {
	const casts = 400
	bob := r.open("bob", team)
	ann := r.openWithLimits(object{"casts": rateLimit(5*time.Millisecond, 50)}, team)
	r.checkViews()
	var mu sync.Mutex
	received := map[int64]int{}
	bob.link.play(script{rewrite: func(output object) bool {
		mu.Lock()
		defer mu.Unlock()
		for _, cast := range output.obj("push").list("cast") {
			received[cast.num("body")]++
		}
		return false
	}})
	rejections := map[int64]wire.Code{1: wire.CodeRateLimited, 200: wire.CodeBusy, casts: wire.CodeRateLimited}
	ann.link.play(script{reject: func(method string, params object) *wire.Error {
		code, rejects := rejections[params.num("body")]
		if method != "cast" || !rejects {
			return nil
		}
		delete(rejections, params.num("body"))
		return code.Error("try again", 1500*time.Millisecond)
	}})
	for i := 1; i <= casts; i++ {
		ann.cast("", i)
	}
	r.await("every cast to arrive once", func() string {
		mu.Lock()
		defer mu.Unlock()
		for body, n := range received {
			if n > 1 {
				return fmt.Sprintf("the cast %d has arrived %d times", body, n)
			}
		}
		return when(len(received) < casts, "%d of %d have arrived", len(received), casts)
	})
	if err := find(ann.view().list("errors"), "name", "CAST_DROPPED"); err != nil {
		r.fail("the client reported %s", encode(err))
	}
}

// One client has no connection, and the other loses it before the reply.
func droppedCastsAreReported(r *run) {
	offline, interrupted := r.open("ann", team), r.open("bob", team)
	r.checkViews()
	offline.goOffline()
	r.awaitResult(offline.cast("", "lost"))
	offline.awaitError("CAST_DROPPED")

	interrupted.setFault(holdReplies)
	lost := interrupted.cast("", "lost")
	interrupted.awaitHeld(`"cast":`)
	interrupted.cut()
	r.awaitResult(lost)
	interrupted.awaitError("CAST_DROPPED")
}

// No cast is answered, and there are more of them than a client lets commands be in flight.
func castsDoNotDelayCommands(r *run) {
	const maxUnanswered, replyTimeout = 32, 5 * time.Second
	ann := r.open("ann", team)
	r.checkViews()
	ann.link.play(script{hold: func(method string, _ object) bool { return method == "cast" }})
	began := time.Now()
	for i := range 60 {
		ann.cast(fmt.Sprint("key", i), i)
	}
	r.awaitResult(ann.send(team))
	if n := len(ann.sentParams("cast")); n > maxUnanswered*(1+int(time.Since(began)/replyTimeout)) {
		r.fail("the client sent %d casts without a reply", n)
	}
	ann.link.play(script{})
	ann.link.set(healthy, false)
}

// The room.enter waits for its turn behind other commands, and the cast has a budget of its own.
func castWaitsForItsRoom(r *run) {
	ann := r.openWithLimits(object{"commands": rateLimit(100*time.Millisecond, 1)})
	for range 3 {
		ann.publish()
	}
	ann.show(team)
	ann.awaitView("open the room", func(view object) string { return when(view.room(team) == nil, "it has not") })
	ann.castUntilSent()
	if methods, _ := ann.link.sent(); !slices.Contains(methods[:slices.Index(methods, "cast")], "room.enter") {
		r.fail("the cast overtook room.enter, so an ephemeral room would reject it: %v", methods)
	}
}

func transientRateLimitsAreHidden(r *run) {
	ann := r.open("ann", team)
	r.checkViews()
	limited := wire.CodeRateLimited.Error("too many", time.Millisecond)
	ann.link.play(script{reject: func(method string, _ object) *wire.Error {
		return choose(method == "typing" || method == "cast", limited, nil)
	}})
	r.await("typing to be sent", func() string {
		ann.call("typing", object{"room": team})
		return when(len(ann.sentParams("typing")) == 0, "it was not")
	})
	ann.castUntilSent()
	r.awaitResult(ann.send(team)) // its reply follows the rejections
	if err := find(ann.view().list("errors"), "name", "RATE_LIMITED"); err != nil {
		r.fail("the client reported %s", encode(err))
	}
}

func watchesFollowTheLimit(r *run) {
	ann := r.openWithLimits(object{"watches": 2})
	ann.watchUsers("bob", "cat", "dan")
	ann.awaitError("LIMIT_EXCEEDED")
	ann.watchUsers("bob", "cat")
}
