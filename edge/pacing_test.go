package edge_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// roomList returns a JSON list of n objects that each name a room.
func roomList(prefix string, n int) string {
	list := make([]string, n)
	for i := range list {
		list[i] = fmt.Sprintf(`{"room":"%s%d"}`, prefix, i)
	}
	return "[" + strings.Join(list, ",") + "]"
}

// Virtual time stands still while any goroutine can run, so a command that takes time has paused for the others.
func TestLargeCommandsPauseForOtherUsers(t *testing.T) {
	for command, pauses := range map[string]bool{
		`"watch":{"add":` + numbered("u", 100) + `}`:       false,
		`"watch":{"add":` + numbered("u", 1000) + `}`:      true,
		`"query":{"users":` + numbered("u", 1000) + `}`:    true,
		`"histories":{"rooms":` + roomList("x:", 10) + `}`: false,
		`"histories":{"rooms":` + roomList("x:", 50) + `}`: true,
		`"profiles":{"users":` + numbered("u", 200) + `}`:  true,
	} {
		talking(t, func(t *testing.T, w *world) {
			ann := user(w, "ann")
			start := time.Now()
			has(t, asJSON(ann.reply(ann.send(commandOf(t, command)))), `!"error":{"code":107`)
			if took := time.Since(start); took > 0 != pauses || took > 100*time.Millisecond {
				t.Errorf("%.40s took %v", command, took)
			}
		})
	}
}

func TestSmallWatchDoesNotOvertakeLargeOne(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		ann := user(w, "ann")
		ann.raw(`{"id":10,"watch":{"add":` + numbered("u", 1000) + "}}\n" +
			`{"id":11,"watch":{"add":["v"],"replace":true}}`)
		ann.reply(11)
		time.Sleep(time.Second)
		if n := w.edge.Stats().Watches; n != 1 {
			t.Errorf("%d watches remain, want 1", n)
		}
	})
}

func TestSocketClosesDuringLargeConnect(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		ann, rooms := w.dial(), roomList("r", 100)
		ann.raw(`{"id":1,"connect":{"token":"ann","device_id":"d","grace_ms":0,"rooms":` + rooms + `,"watch":` +
			numbered("u", 1000) + `}}`)
		time.Sleep(10 * time.Millisecond)
		synctest.Wait()
		if n := w.edge.Stats().Watches; n == 0 || n == 1000 {
			t.Fatalf("%d watches: the connect is not in progress", n)
		}
		ann.ws.CloseNow()
		time.Sleep(time.Minute)
		if n := w.edge.Stats().Watches; n != 0 {
			t.Errorf("%d watches remain", n)
		}
		user(w, "bob").asks(`"room.enter":{"room":"r99"}`, "bob", "!ann")
	})
}

func TestLargeCommandsOfOneUserStartOneAfterAnother(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		ann, bob, query := user(w, "ann"), user(w, "bob"), `"query":{"users":`+numbered("u", 1000)+`}`
		start := time.Now()
		ann.raw(`{"id":10,` + query + "}\n" + `{"id":11,` + query + "}\n" + `{"id":12,"status":{"text":"last"}}`)
		bob.reply(bob.send(commandOf(t, query)))
		alone := time.Since(start)
		has(t, asJSON(ann.reply(12)), `!"error"`)
		if took := time.Since(start); alone > 100*time.Millisecond || took < 125*time.Millisecond {
			t.Errorf("Bob's query took %v, and the command behind Ann's second one %v", alone, took)
		}
		has(t, asJSON(ann.reply(11)), `!"error"`)
	})
}

func TestDelayedCommandsRunWhenTheClientLeaves(t *testing.T) {
	for _, saysBye := range []bool{true, false} {
		talking(t, func(t *testing.T, w *world) {
			ann, query := user(w, "ann"), `{"query":{"users":`+numbered("u", 1000)+"}}\n"
			ann.raw(query + query + `{"block":{"add":["eve"]}}`)
			if synctest.Wait(); saysBye {
				ann.raw(`{"bye":{}}`)
			} else {
				ann.ws.CloseNow()
			}
			time.Sleep(time.Second)
			user(w, "ann").asks(`"contacts":{}`, "eve")
		})
	}
}
