package muster

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"muster/clients/wire"
)

// bucket is how a server limits: so many commands at once, and one more each so often.
type bucket struct {
	each time.Duration
	most int
	full time.Time
}

func (b *bucket) take() (wait time.Duration) {
	now := time.Now()
	if b.full.Before(now) {
		b.full = now
	}
	if wait = b.full.Sub(now) - time.Duration(b.most-1)*b.each; wait > 0 {
		return wait
	}
	b.full = b.full.Add(b.each)
	return 0
}

// limit answers commands as a server of that rate does, until so many are done, and counts those it refuses. At three
// times the rate the server would close the socket.
func (p *peer) limit(each time.Duration, most, commands int) (limited int) {
	soft, hard := &bucket{each: each, most: most}, &bucket{each: each / 3, most: 3 * most}
	for done := 0; done < commands; {
		cmd := p.read()
		if hard.take() > 0 {
			p.t.Fatalf("would be thrown out after %d commands", done+limited)
		}
		if wait := soft.take(); wait > 0 {
			limited++
			p.send(`{"id":%d,"error":{"code":111,"name":"RATE_LIMITED","retryable":true,"retry_after_ms":%d}}`,
				cmd.Id, wait.Milliseconds()+1)
			continue
		}
		done++
		if room := cmd.GetRoomEnter().GetRoom(); room != "" {
			p.send(`{"id":%d,"room_enter":{"room":"%s","ver":[1,1]}}`, cmd.Id, room)
		} else {
			p.send(`{"id":%d,"contact":{"contact":{"user":"%s","pending_out":true}}}`,
				cmd.Id, cmd.GetContact().GetUser())
		}
	}
	return limited
}

// Many rooms and many invitations at once are more than a server takes. All of them get there, and the socket stays.
func TestManyCommandsAtOnce(t *testing.T) {
	for _, each := range []time.Duration{50 * time.Millisecond, time.Millisecond, 500 * time.Millisecond} {
		bubble(t, func(t *testing.T, srv *server) {
			o := srv.options()
			for i := range wire.MaxRooms {
				o.Rooms = append(o.Rooms, RoomOptions{Room: fmt.Sprint("r", i), Info: strings.Repeat("x", 1000)})
			}
			c, p, connect := srv.dial(o, `,"done":true`)
			defer c.Close()
			begin := time.Now()
			const invited = 200
			results := make(chan error, invited)
			for i := range invited {
				go func() {
					_, err := c.Contact(t.Context(), fmt.Sprint("u", i), Subscribe)
					results <- err
				}()
			}
			commands := invited + len(o.Rooms) - len(connect.Rooms)
			limited := p.limit(each, 50, commands)
			if took := time.Since(begin); limited > commands || took > time.Duration(commands)*each*3/2+5*time.Second {
				t.Errorf("one in %v: %d commands took %v and were refused %d times", each, commands, took, limited)
			}
			for range invited {
				if err := <-results; err != nil {
					t.Error(err)
				}
			}
			go p.end()
		})
	}
}

func TestBurstOfReadsDelaysNoMessage(t *testing.T) {
	bubble(t, func(t *testing.T, srv *server) {
		const reads, burst = 500, 10
		limits := fmt.Sprintf(`,"limits":{"commands":{"interval_us":50000,"burst":%d}}`, burst)
		c, p, _ := srv.dial(srv.options(), limits+`,"done":true`)
		for i := range reads {
			read := &wire.Read{Room: fmt.Sprint("team:", i), Offset: 1}
			c.Start(t.Context(), &wire.Command{Method: &wire.Command_Read{Read: read}})
		}
		synctest.Wait()
		startSend(t, c, "team:499")
		readsAhead := reads
		for i := range reads + 1 {
			cmd := p.read()
			p.send(`{"id":%d,"%s":{}}`, cmd.Id, cmd.Name())
			if cmd.GetSend() != nil {
				readsAhead = i
			}
		}
		if readsAhead > burst {
			t.Errorf("the message followed %d reads, want at most %d", readsAhead, burst)
		}
		c.Close()
		p.end()
	})
}
