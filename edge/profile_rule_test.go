package edge_test

import (
	"sync/atomic"
	"testing"
	"time"

	"muster/actors"
	"muster/actors/link"
)

const watchAnnsProfile = `"profiles":{"users":["ann"],"watch":true}`

func TestWatchedProfileFollowsItsRule(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		w.rename("ann", "Ann")
		bob := user(w, "bob")
		cat := user(w, "cat")
		bob.asks(watchAnnsProfile, "Ann")
		cat.asks(watchAnnsProfile, "Ann")

		w.backendFor("ann", `"audience":{"profile":{"rule":"contacts"}}`)
		bob.heard(2*time.Second, `"profiles":[{"user":"ann"}]`)
		cat.frames()
		bob.asks(`"contact":{"user":"ann","action":"subscribe"}`)
		w.backendFor("ann", `"contact":{"user":"bob","action":"approve"}`)
		bob.heard(time.Minute, `"name":"Ann"`) // after which Ann is no longer in memory
		w.rename("ann", "Anna")
		bob.heard(2*time.Second, "Anna")
		cat.heard(0, "!profiles")
		cat.asks(watchAnnsProfile, "!Ann")
		user(w, "ann").asks(watchAnnsProfile, "Anna")

		w.backendFor("ann", `"audience":{"profile":{"rule":"everyone"}}`)
		cat.heard(2*time.Second, "Anna")
		bob.heard(0, "!profiles")
	})
}

func TestPrivateProfileWaitsForTheBackendsContacts(t *testing.T) {
	var friend atomic.Value
	friend.Store("bob")
	graph := func(_ string, _ []string, done func(map[string][]string, error)) {
		time.AfterFunc(time.Second, func() { done(map[string][]string{"ann": {friend.Load().(string)}}, nil) })
	}
	withCore(t, actors.Config{Graph: graph}, func(t *testing.T, w *world) {
		w.rename("ann", "Ann")
		w.backendFor("ann", `"audience":{"profile":{"rule":"contacts"}}`)
		time.Sleep(3 * time.Minute) // until the contacts have left the cache
		bob := user(w, "bob")
		bob.asks(watchAnnsProfile, "Ann")
		friend.Store("cat")
		w.act("ann", &link.Act{What: &link.Act_Regraph{Regraph: true}})
		bob.heard(5*time.Second, `"profiles":[{"user":"ann"}]`)
	})
}
