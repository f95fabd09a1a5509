package conformance

import (
	"fmt"
	"slices"
	"sync/atomic"
	"time"
)

// overloadStories are about servers that answer BUSY.
var overloadStories = storiesOf(sharedServers, sustainedOverload, oneBusyRoom, busySubscriptions, busyCalls)

// With writes waiting in many rooms, a client retries only one of them after each wait.
func sustainedOverload(r *run) {
	const retryAfter, wantRetries = 800 * time.Millisecond, 3
	var rooms []string
	for i := range 8 {
		rooms = append(rooms, fmt.Sprint("team:busy", i))
		r.createRoom(rooms[i], object{}, "ann")
	}
	ann := r.open("ann")
	began := time.Now()
	ann.setFault(holdCommands) // so that all rooms have a write in flight when the first BUSY arrives
	for _, room := range slices.Concat(rooms, rooms) {
		ann.send(room)
	}
	for _, room := range rooms {
		ann.awaitHeld(`"` + room + `"`)
	}
	var attempts atomic.Int64
	ann.overload(retryAfter, func(method string, _ object) bool {
		if method == "send" {
			attempts.Add(1)
		}
		return true
	})
	ann.setFault(healthy)
	retries := func() int { return int(attempts.Load()) - len(rooms) }
	r.await("retries", func() string { return when(retries() < wantRetries, "there were %d", retries()) })
	// A slow machine only raises the bound.
	if got, elapsed := retries(), time.Since(began); got > int(elapsed/retryAfter)+1 {
		r.fail("%d retries within %v, although each BUSY asked the client to wait %v", got, elapsed, retryAfter)
	}
}

// A room that stays busy does not keep the client from its other work.
func oneBusyRoom(r *run) {
	r.addMember(club, "ann")
	ann := r.open("ann")
	var rejected atomic.Int64
	ann.overload(10*time.Millisecond, func(_ string, params object) bool {
		return params.str("room") == club && rejected.Add(1) > 0
	})
	ann.send(club)
	for round := range int64(3) {
		r.await("a BUSY", func() string { return when(rejected.Load() <= round, "there were %d", rejected.Load()) })
		r.awaitResult(ann.send(team))
	}
}

// rejectFirstOfEach selects the first command of each method, so that later commands overtake it.
func rejectFirstOfEach() func(string, object) bool {
	seen := map[string]bool{}
	return func(method string, _ object) bool {
		first := !seen[method]
		seen[method] = true
		return first
	}
}

// What the application shows changes while the commands that say so are rejected.
func busySubscriptions(r *run) {
	r.addMember(club, "ann")
	ann := r.open("ann", team)
	ann.watchUsers("bob")
	r.open("bob", team) // he sees whether Ann is in the room
	r.checkViews()

	ann.overload(10*time.Millisecond, rejectFirstOfEach())
	ann.show(club)
	ann.watchUsers("cat")
	r.checkViews()
	r.await("Ann to leave", func() string {
		occupants := r.api("GET /rooms/"+team+"/occupants", nil).list("occupants")
		return when(find(occupants, "user", "ann") != nil, "she is still in %s", team)
	})

	ann.overload(10*time.Millisecond, rejectFirstOfEach())
	ann.watchUsers("bob")
	ann.show(team)
	ann.watchUsers("cat")
	ann.show(club)
	r.as("cat", "status", object{"state": "dnd", "text": "busy"})
	r.post("cat", club)
	r.checkViews()
}

// Calls stay in order although the server accepts some and rejects others.
func busyCalls(r *run) {
	ann := r.openPlayer("ann")
	variables := r.allVariables("ann")
	commands := 0
	ann.overload(10*time.Millisecond, func(string, object) bool {
		commands++
		return commands%7 == 1
	})
	ann.doEverything(variables, 2)
	ann.awaitCalls()
}
