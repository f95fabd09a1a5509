package muster

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"muster/clients/wire"
)

// takeSend takes the client's next command, which has to write a body into a room.
func (p *peer) takeSend(room, body string) *wire.Command {
	p.t.Helper()
	cmd := p.read()
	if m := cmd.GetSend(); m.GetRoom() != room || m.GetBody() != body {
		p.t.Fatalf("got %v, want %s in %s", cmd, body, room)
	}
	return cmd
}

func (p *peer) stored(cmd *wire.Command, offset uint64) {
	p.t.Helper()
	p.send(`{"id":%d,"send":{"client_id":%q,"epoch":"a","offset":%d,"at":7}}`, cmd.Id, cmd.GetSend().ClientId, offset)
	synctest.Wait()
}

func (p *peer) refused(cmd *wire.Command, code wire.Code, retry time.Duration) {
	p.t.Helper()
	i, _ := code.Info()
	p.send(`{"id":%d,"error":{"code":%d,"name":%q,"retryable":%t,"retry_after_ms":%d}}`,
		cmd.Id, code, i.Name, i.Retryable, retry.Milliseconds())
	synctest.Wait()
}

// What is written into a room is shown at once, and stored in order and once, over as many sockets as that takes.
// What is refused holds up nothing.
func TestPost(t *testing.T) {
	bubble(t, func(t *testing.T, srv *server) {
		c, p, _ := srv.dial(srv.options(), `,"done":true`)
		post := func(body int) *Sending { return c.Post(t.Context(), Draft{Room: "team:a", Body: body, ReplyTo: 3}) }
		one, two, three, four := post(1), post(2), post(3), post(4)
		if m := two.Message(); m.From != "me" || string(m.Body) != "2" || m.ID == "" || m.Offset != 0 ||
			m.ReplyTo != 3 {
			t.Errorf("shows %+v", m)
		}
		first := p.takeSend("team:a", "1")
		synctest.Wait()
		if len(p.in) > 0 {
			t.Error("the second goes out before the first is stored")
		}
		p.close(0)
		p, _ = srv.next(`,"done":true`)
		again := p.takeSend("team:a", "1")
		if again.GetSend().ClientId != first.GetSend().ClientId || first.GetSend().ClientId != one.Message().ID {
			t.Error("another id")
		}
		p.stored(again, 8)
		if m := one.Message(); one.Err() != nil || !isDone(one.Done()) || m.Position != (Position{"a", 8}) ||
			m.At != instant(7) {
			t.Errorf("stored as %+v: %v", m, one.Err())
		}
		p.refused(p.takeSend("team:a", "2"), wire.CodePermissionDenied, 0)
		if !isDone(two.Done()) || !errors.Is(two.Err(), &Error{Code: wire.CodePermissionDenied}) {
			t.Error(two.Err())
		}
		p.refused(p.takeSend("team:a", "3"), wire.CodeMoving, time.Second)
		p.stored(p.takeSend("team:a", "3"), 9)
		p.takeSend("team:a", "4")
		c.Close()
		p.end()
		if <-three.Done(); three.Err() != nil {
			t.Error(three.Err())
		}
		if <-four.Done(); !errors.Is(four.Err(), ErrClosed) {
			t.Error(four.Err())
		}
		if late := post(5); !errors.Is(late.Err(), ErrClosed) {
			t.Error(late.Err())
		}
	})
}

// A message that nobody waits for any more is not sent, and lets none pass.
func TestPostGivenUp(t *testing.T) {
	bubble(t, func(t *testing.T, srv *server) {
		c, p, _ := srv.dial(srv.options(), `,"done":true`)
		ctx, cancel := context.WithCancel(t.Context())
		c.Post(t.Context(), Draft{Room: "team:a", Body: 1})
		two := c.Post(ctx, Draft{Room: "team:a", Body: 2})
		c.Post(t.Context(), Draft{Room: "team:a", Body: 3})
		first := p.takeSend("team:a", "1")
		cancel()
		if <-two.Done(); !errors.Is(two.Err(), context.Canceled) {
			t.Error(two.Err())
		}
		synctest.Wait()
		if len(p.in) > 0 {
			t.Error("the third passes the first")
		}
		p.stored(first, 1)
		p.stored(p.takeSend("team:a", "3"), 2)
		if len(c.queue.last) > 0 {
			t.Error("remembers", c.queue.last)
		}
		for _, d := range []Draft{{Body: make(chan int)}, {Body: fmt.Sprintf("%16384d", 1)}} {
			if s := c.Post(t.Context(), d); !isDone(s.Done()) || s.Err() == nil {
				t.Error("takes", d)
			}
		}
		c.Close()
		p.end()
	})
}

// A room that wants time between two messages has only those wait that go there.
func TestPostInSlowMode(t *testing.T) {
	bubble(t, func(t *testing.T, srv *server) {
		c, p, _ := srv.dial(srv.options(), `,"done":true`)
		slow := c.Post(t.Context(), Draft{Room: "team:slow", Body: 1})
		p.refused(p.takeSend("team:slow", "1"), wire.CodeRateLimited, 20*time.Second)
		begin := time.Now()
		for i := range 10 {
			c.Post(t.Context(), Draft{Room: "team:a", Body: i})
			p.stored(p.takeSend("team:a", fmt.Sprint(i)), uint64(i+1))
		}
		if d := time.Since(begin); d > 0 {
			t.Errorf("another room waits for %v", d)
		}
		p.stored(p.takeSend("team:slow", "1"), 1)
		if <-slow.Done(); slow.Err() != nil || time.Since(begin) < 20*time.Second {
			t.Errorf("after %v: %v", time.Since(begin), slow.Err())
		}
		c.Close()
		p.end()
	})
}

// A message may wait for a connection for longer than its id is good.
func TestPostAfterADay(t *testing.T) {
	bubble(t, func(t *testing.T, srv *server) {
		c, p, _ := srv.dial(srv.options(), `,"done":true`)
		srv.setDown(true)
		p.close(0)
		synctest.Wait()
		fresh := c.Post(t.Context(), Draft{Room: "team:a", Body: 1})
		before := fresh.Message().ID
		known := c.Post(t.Context(), Draft{Room: "team:b", Body: 1, ID: before})
		time.Sleep(25 * time.Hour)
		srv.setDown(false)
		p, _ = srv.next(`,"done":true`)
		for range 2 {
			cmd := p.read()
			if now := cmd.GetSend().ClientId; (now == before) != (cmd.GetSend().Room == "team:b") {
				t.Errorf("%v was %s", cmd, before)
			}
			p.stored(cmd, 1)
		}
		if <-known.Done(); fresh.Message().ID == before {
			t.Error("the message keeps the id that it was not sent with")
		}
		c.Close()
		p.end()
	})
}

// Edits go out once, as messages do, and whoever reads along gets them in their place.
func TestEdit(t *testing.T) {
	bubble(t, func(t *testing.T, srv *server) {
		c, p, _ := srv.dial(srv.options(), `,"done":true`)
		go func() {
			first := p.read()
			p.refused(first, wire.CodeMoving, 0)
			again := p.read()
			if m := again.GetEdit(); m.GetRoom() != "team:a" || m.GetOffset() != 3 || m.GetBody() != "4" ||
				m.ClientId != first.GetEdit().ClientId {
				t.Errorf("%v after %v", again, first)
			}
			p.send(`{"id":%d,"edit":{"offset":9}}`, again.Id)
			p.send(`{"id":%d,"delete":{"offset":10}}`, p.read().Id)
		}()
		if err := errors.Join(c.Edit(t.Context(), "team:a", 3, 4), c.Delete(t.Context(), "team:a", 3)); err != nil {
			t.Error(err)
		}
		post := c.Post(t.Context(), Draft{User: "bob", Body: 1, Mentions: []string{"bob"}, Preview: "one"})
		cmd := p.takeSend("", "1")
		if m := cmd.GetSend(); m.User != "bob" || len(m.Mentions) != 1 || m.Preview != "one" {
			t.Error(cmd)
		}
		p.stored(cmd, 1)
		if synctest.Wait(); post.Err() != nil || len(c.queue.last) > 0 {
			t.Error(post.Err(), c.queue.last)
		}
		m := roomMessage(&wire.RoomMessage{
			Offset: 10, Edits: 3, EditedAt: 5, Deleted: true, Mentions: []string{"bob"}, Preview: "p",
		}, "a")
		if m.Edits != 3 || !m.Deleted || m.Edited != instant(5) || m.Mentions[0] != "bob" || m.Preview != "p" {
			t.Errorf("%+v", m)
		}
		c.Close()
		p.end()
	})
}
