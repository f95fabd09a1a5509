package edge_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"muster/clients/wire"
	"muster/edge"
	"muster/edge/request"
)

const watchAnnWithProfile = `"watch":{"add":["ann"],"profiles":["ann"]}`

func TestWatchPushesAndWatchesProfiles(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		w.rename("ann", "Ann")
		user(w, "ann")
		bob := user(w, "bob")
		for range 2 { // a retry gets the same
			bob.send(commandOf(t, `"watch":{"add":["ann"],"profiles":["dan","ann","ann"]}`))
			bob.heard(100*time.Millisecond, `"presences":[{"user":"ann"`,
				`"profiles":[{"user":"ann","name":"Ann"},{"user":"dan"}]`)
		}
		bob.heard(time.Second, "!profiles")
		bob.asks(`"profiles":{"unwatch":["dan"]}`)
		w.rename("ann", "Anna")
		w.rename("dan", "Dan")
		bob.heard(time.Second, "Anna", "!Dan")

		bob.asks(`"refresh":{"token":"bob|caps=watch"}`)
		w.rename("ann", "Another")
		bob.heard(time.Second, "!Another")
	})
}

func TestWatchWithProfilesFollowsPrivacy(t *testing.T) {
	for command, want := range map[string][]string{
		`"audience":{"profile":{"rule":"contacts"}}`: {"dnd", `"profiles":[{"user":"ann"}]`, "!Ann"},
		`"audience":{"state":{"rule":"contacts"}}`:   {"!dnd", "Ann"},
		`"block":{"add":["bob"]}`:                    {"!dnd", "Ann"},
	} {
		talking(t, func(t *testing.T, w *world) {
			w.rename("ann", "Ann")
			user(w, "ann").asks(`"status":{"state":"dnd"}`)
			w.backendFor("ann", command)
			bob := user(w, "bob")
			bob.send(commandOf(t, watchAnnWithProfile))
			bob.heard(time.Second, want...)
		})
	}
}

func TestRejectedWatchWithProfilesWatchesNothing(t *testing.T) {
	for name, c := range map[string]struct {
		token, command, want string
		watched              int // profiles
	}{
		"no cap for profiles": {"bob|caps=watch", watchAnnWithProfile, "does not allow profiles", 0},
		"no cap for watch":    {"bob|caps=profiles", watchAnnWithProfile, "does not allow watch", 0},
		"restricted token":    {"bob|only=page", `"watch":{"profiles":["ann"]}`, "restricted to specific rooms", 0},
		"invalid ID":          {"bob", `"watch":{"add":["ann"],"profiles":["ann",""]}`, "watch.profiles[1]", 0},
		"full session":        {"bob", watchAnnWithProfile, "at most 5000 profiles", wire.MaxProfileWatches},
		"too many profiles":   {"bob", `"watch":{"add":["ann"],"profiles":` + numbered("u", 201) + `}`, "most 200", 0},
		"too many watches":    {"bob", `"watch":{"profiles":["ann"],"add":` + numbered("u", 101) + `}`, "most 100", 0},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, w *world) {
				time.Sleep(4 * time.Second)
				bob := user(w, c.token)
				for i := range c.watched / wire.MaxProfiles {
					bob.asks(`"watch":{"profiles":` + numbered(fmt.Sprint(i, "-"), wire.MaxProfiles) + `}`)
				}
				bob.asks(c.command, c.want)
				w.rename("ann", "Ann")
				user(w, "ann")
				bob.heard(2*time.Second, `!"ann"`)
			}, hundredWatches)
		})
	}
}

func TestWatchWithProfilesCostsAsMuchAsTwoCommands(t *testing.T) {
	for bucket, limit := range map[string]func(*edge.Config){
		"socket": func(c *edge.Config) { c.ConnBurst = 10 },
		"user":   func(c *edge.Config) { c.UserRate = 5 },
	} {
		t.Run(bucket, func(t *testing.T) {
			inBubble(t, func(t *testing.T, w *world) {
				bob := user(w, "bob")
				time.Sleep(4 * time.Second)
				for range 5 {
					bob.send(commandOf(t, watchAnnWithProfile))
				}
				bob.heard(0, "!RATE_LIMITED")
				bob.send(commandOf(t, `"ping":{}`))
				bob.heard(0, "RATE_LIMITED")
			}, limit)
		})
	}
	work := func(command string) int { return request.Work(commandOf(t, command)) }
	want := work(`"watch":{"add":["ann"]}`) + work(watchAnnsProfile)
	if got := work(watchAnnWithProfile); got != want {
		t.Errorf("the work is %d, want %d", got, want)
	}
}

func TestWatchPushesAProfileWhenItsShardReturns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 2, false, faults{})
		defer c.close()
		time.Sleep(4 * time.Second)
		c.rename("ann", "Ann")
		shard := shardOf("ann")
		if c.home[shard] == c.home[shardOf("bob")] {
			c.move(shard, c.other(shard))
			time.Sleep(4 * time.Second)
		}
		bob := user(&c.world, "bob")
		c.home[shard].link.Cut()
		bob.send(commandOf(t, watchAnnWithProfile))
		bob.heard(15*time.Second, `"pending":["ann"]`, "!profiles")
		c.move(shard, c.other(shard))
		bob.heard(10*time.Second, `"name":"Ann"`)
	})
}
