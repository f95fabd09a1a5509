package edge_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"muster/clients/wire"
	"muster/edge/transport/conn"
)

const askForBeats = `"ping":{"beats":true}`

// countBeats returns how many beats arrive within some time.
func (c *client) countBeats(within time.Duration) (n int) {
	time.Sleep(within)
	for _, f := range c.frames() {
		if f.GetPush().GetBeat() != nil {
			n++
		}
	}
	return n
}

func TestBeatsFillOnlyTheSilenceOfForegroundClientsThatAsk(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		ann, bob := w.dial(), user(w, "bob")
		ann.connectAs(&wire.Connect{Token: "ann", DeviceId: "d1", Strict: true, WebsocketPings: true})
		ann.asks(askForBeats)
		for range 30 {
			last := time.Now()
			frame := ann.next()
			gap := time.Since(last)
			early := frame.GetPush().GetBeat() != nil && gap < (conn.BeatInterval-250)*time.Millisecond
			if early || gap > conn.BeatInterval*time.Millisecond {
				t.Fatalf("%s came after %v", asJSON(frame), gap)
			}
		}
		if n := bob.countBeats(0); n != 0 {
			t.Errorf("%d beats for a client that has not asked", n)
		}
		for range 10 {
			ann.asks(`"ping":{}`)
			if ann.countBeats(1500*time.Millisecond) != 0 {
				t.Fatal("a beat although the socket is in use")
			}
		}
		ann.asks(toBackground)
		if n := ann.countBeats(time.Minute); n != 0 {
			t.Errorf("%d beats in the background", n)
		}
		ann.asks(toForeground)
		if n := ann.countBeats(conn.BeatInterval * time.Millisecond); n != 1 {
			t.Errorf("%d beats after the return to the foreground, want 1", n)
		}
	})
}

func TestBeatAnnouncesLargeFrame(t *testing.T) {
	talking(t, func(t *testing.T, w *world) {
		ann := user(w, "ann")
		w.backend(`"room.create":{"room":"team:1","members":["ann"]}`)
		for range 3 {
			ann.asks(fmt.Sprintf(`"send":{"room":"team:1",$id,"body":%q}`, strings.Repeat("x", 2000)))
		}
		ann.asks(askForBeats)
		ann.send(commandOf(t, `"history":{"room":"team:1"}`))
		beat, page := ann.next(), ann.next()
		if size := len(page.AppendJSON(nil)); int(beat.GetPush().GetBeat().GetNextBytes()) != size {
			t.Errorf("%s came ahead of a frame of %d bytes", asJSON(beat), size)
		}
	})
}
