package muster

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/coder/websocket"
)

// enterBackground moves a connected client to the background, and answers what it must send at once.
func enterBackground(c *Client, p *peer) {
	p.t.Helper()
	c.SetBackground(true)
	p.reply(p.expect(`"activity":{"away":true}`), "")
	p.reply(p.expect(`"inactive":true`), "")
}

// expectSuspension checks that the client disconnects as away, and without ending its session.
func (p *peer) expectSuspension() {
	p.t.Helper()
	p.reply(p.expect(`"activity":{"away":true}`), "")
	if frame, open := <-p.in; open || websocket.CloseStatus(p.err) != websocket.StatusGoingAway {
		p.t.Fatalf("got %q and %v, want the close code 1001", frame, p.err)
	}
}

func TestBackgroundFinishesWritesAndDisconnects(t *testing.T) {
	bubble(t, func(t *testing.T, srv *server) {
		o, events := srv.options(), make(chan Connection, 10)
		o.OnConnection = func(e Connection) { events <- e }
		c, p, _ := srv.dial(o, currentServer)
		defer c.Close()
		<-events
		sending := c.Post(t.Context(), Draft{Room: "team:a", Body: 1})
		write := p.takeSend("team:a", "1")
		enterBackground(c, p)
		time.Sleep(3 * time.Second)
		p.stored(write, 1)
		start := time.Now()
		p.expectSuspension()
		if e := <-events; sending.Err() != nil || e.Err != ErrBackground || time.Since(start) > lingerFor {
			t.Error(sending.Err(), e, time.Since(start))
		}
		c.Activity()
		srv.quiet(time.Hour)

		start = time.Now()
		c.SetBackground(false)
		_, connect := srv.next(currentServer)
		got := fmt.Sprint(time.Since(start), connect.Away, connect.Inactive, connect.GetIdleMs())
		wantText(t, "the return", got+" "+connect.SessionId, "0s false false 0 s1")
		time.Sleep(2 * finishWithin)
		if !c.Connected() {
			t.Error("the client has disconnected in the foreground")
		}
	})
}

func TestBackgroundGivesUpOnAWriteUntilTheForeground(t *testing.T) {
	bubble(t, func(t *testing.T, srv *server) {
		c, p, _ := srv.dial(srv.options(), currentServer)
		defer c.Close()
		c.Post(t.Context(), Draft{Room: "team:a", Body: 1})
		p.takeSend("team:a", "1")
		start := time.Now()
		enterBackground(c, p)
		p.expectSuspension()
		wantText(t, "the time", time.Since(start).String(), "5s")
		srv.quiet(time.Hour)
		c.SetBackground(false)
		p, _ = srv.next(currentServer)
		p.takeSend("team:a", "1")
	})
}

func TestCallInTheBackgroundConnectsOnce(t *testing.T) {
	for name, call := range map[string]func(context.Context, *Client) error{
		"send": func(ctx context.Context, c *Client) error {
			return errOf(c.Send(ctx, "team:a", 1))
		},
		"room.get": func(ctx context.Context, c *Client) error { return errOf(c.GetRoom(ctx, "team:a")) },
		"bye":      func(ctx context.Context, c *Client) error { return c.Bye(ctx) },
	} {
		bubble(t, func(t *testing.T, srv *server) {
			c, p, _ := srv.dial(srv.options(), currentServer)
			defer c.Close()
			reports := 0
			go func() {
				for range c.Stale(t.Context()) {
					reports++
				}
			}()
			enterBackground(c, p)
			p.expectSuspension()
			before, result := reports, make(chan error)
			go func() { result <- call(t.Context(), c) }()
			p, connect := srv.next(currentServer)
			if !connect.Away || !connect.Inactive {
				t.Errorf("%s connects in the foreground: %v", name, connect)
			}
			p.reply(p.expect(name), "")
			if err := <-result; err != nil || reports != before {
				t.Error(name, err, reports, before)
			}
			if name == "bye" {
				return
			}
			p.expectSuspension()
			srv.quiet(time.Hour)
			srv.setDown(true)
			c.SetBackground(false)
			if synctest.Wait(); reports == before {
				t.Error("the foreground does not report what has become stale")
			}
		})
	}
}

func TestBackgroundStopsReconnecting(t *testing.T) {
	bubble(t, func(t *testing.T, srv *server) {
		c, p, timeline := openTimeline(t, srv)
		defer c.Close()
		go func() {
			for range timeline.Room().Messages(t.Context(), Position{"a", 100}) {
			}
		}()
		p.expect(`"after":100`)
		srv.setDown(true)
		p.close(0)
		sending := c.Post(t.Context(), Draft{Room: "team:a", Body: 1})
		c.SetBackground(true)
		time.Sleep(finishWithin + time.Millisecond)
		srv.setDown(false)
		srv.quiet(time.Hour)
		c.Close()
		if !errors.Is(sending.Err(), ErrClosed) {
			t.Error(sending.Err())
		}
	})
}

func TestForegroundEndsABackoff(t *testing.T) {
	bubble(t, func(t *testing.T, srv *server) {
		o := srv.options()
		o.Backoff = Backoff{Min: time.Hour, Max: time.Hour}
		c, p, _ := srv.dial(o, currentServer)
		defer c.Close()
		enterBackground(c, p)
		p.close(0)
		synctest.Wait()
		start := time.Now()
		c.SetBackground(false)
		srv.next(currentServer)
		wantText(t, "the delay", time.Since(start).String(), "0s")
	})
}
