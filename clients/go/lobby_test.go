package muster

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"muster/clients/wire"
)

const seated = `{"room":"g:1","epoch":"e1","head":1,"role":"member",` +
	`"lobby":{"capacity":4,"seats":[{"user":"me","number":1,"state":"taken"}]}}`

// comes is the entry at an offset, which gives a user the seat of that number.
func comes(offset int, user string) string {
	return fmt.Sprintf(`{"room":"g:1","offset":%d,"members":[{"user":%q,"role":"member",`+
		`"seat":{"number":%[1]d,"state":"taken"}}]}`, offset, user)
}

// asked takes the next command, which must have a text in it, and answers it.
func (p *peer) asked(text, answer string) *wire.Command {
	p.t.Helper()
	cmd := p.read()
	if got := string(cmd.AppendJSON(nil)); !strings.Contains(got, text) {
		p.t.Fatalf("got %s, want %s", got, text)
	}
	p.send(`{"id":%d,%s}`, cmd.Id, answer)
	synctest.Wait()
	return cmd
}

func logged(epoch string, entries ...string) string {
	return fmt.Sprintf(`"history":{"room":"g:1","epoch":%q,"messages":[%s]}`, epoch, strings.Join(entries, ","))
}

func refused(code wire.Code) string { return `"error":` + string(code.Error("", 0).AppendJSON(nil)) }

// joining has a client join g:1 while script is the server. The log has not been asked for yet.
func joining(t *testing.T, c *Client, m *Join, script func()) (l *Lobby, err error) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		l, err = c.JoinLobby(t.Context(), m)
	}()
	script()
	<-done
	return l, err
}

func inLobby(t *testing.T, srv *server) (*Client, *peer, *Lobby) {
	c, p, _ := srv.dial(srv.options(), `,"done":true`)
	l, err := joining(t, c, &Join{Room: "g:1"}, func() { p.seats() })
	if err != nil {
		t.Fatal(err)
	}
	return c, p, l
}

// seats answers a join. The push before the reply makes the client ask for the log.
func (p *peer) seats() *wire.Command {
	synctest.Wait()
	p.send(`{"push":{"missed":["g:other"]}}`)
	return p.asked("room.join", `"room.join":`+seated)
}

func wantSeats(t *testing.T, l *Lobby, want ...string) {
	t.Helper()
	var got []string
	for _, s := range l.State().Lobby.Seats {
		got = append(got, s.User)
	}
	if !slices.Equal(got, want) {
		t.Fatalf("seats of %v, want %v", got, want)
	}
}

func TestJoinIsRepeatedUnderOneID(t *testing.T) {
	bubble(t, func(t *testing.T, srv *server) {
		c, p, _ := srv.dial(srv.options(), `,"done":true`)
		defer c.Close()
		var ids []string
		_, err := joining(t, c, &Join{Room: "g:1"}, func() {
			for _, code := range []wire.Code{wire.CodeNotReady, wire.CodeBusy, wire.CodeFull} {
				ids = append(ids, p.asked("room.join", refused(code)).GetRoomJoin().ClientId)
			}
		})
		if !errors.Is(err, &Error{Code: wire.CodeFull}) || ids[0] == "" || len(slices.Compact(ids)) != 1 {
			t.Errorf("%v after the ids %v", err, ids)
		}
	})
}

func TestUndisturbedJoinDoesNotFetchTheLog(t *testing.T) {
	bubble(t, func(t *testing.T, srv *server) {
		c, p, _ := srv.dial(srv.options(), `,"done":true`)
		defer c.Close()
		l, err := joining(t, c, &Join{Room: "g:1"}, func() { p.asked("room.join", `"room.join":`+seated) })
		if err != nil {
			t.Fatal(err)
		}
		p.push(`"messages":[%s]`, comes(2, "ann"))
		wantSeats(t, l, "me", "ann")
		p.push(`"missed":["g:1"]`)
		p.asked(`"after":2`, logged("e1"))
	})
}

func TestLobbyHasNoHole(t *testing.T) {
	bubble(t, func(t *testing.T, srv *server) {
		c, p, l := inLobby(t, srv)
		defer c.Close()
		p.asked(`"after":1`, logged("e1", comes(2, "ann")))
		p.push(`"messages":[%s]`, comes(4, "cat"))
		wantSeats(t, l, "me", "ann")
		p.asked(`"after":2`, logged("e1", comes(3, "bob"), comes(4, "cat")))
		wantSeats(t, l, "me", "ann", "bob", "cat")

		p.close(0)
		p, connect := srv.next(`,"done":true,"rooms":[{"room":"g:1"}]`)
		if len(connect.Rooms) != 1 {
			t.Fatalf("it enters %v again", connect.Rooms)
		}
		p.asked(`"after":4`, logged("e1", comes(900, "dan"))) // the log does not keep what lay between
		p.asked("room.get", `"room.get":`+strings.Replace(seated, `"head":1`, `"head":901`, 1))
		p.asked(`"after":901`, logged("e1", comes(902, "eve")))
		wantSeats(t, l, "me", "eve")

		p.push(`"messages":[{"room":"g:1","offset":903,"erased":true}]`)
		p.asked("room.get", `"room.get":`+strings.Replace(seated, `"head":1`, `"head":903`, 1))
		wantSeats(t, l, "me")
	})
}

func TestLobbySaysWhyItEnded(t *testing.T) {
	const kick = `"messages":[{"room":"g:1","offset":2,"members":[{"user":"me","reason":"kicked"}]}]`
	for _, test := range []struct {
		push   string
		log    string
		reason string
	}{
		{kick, logged("e1"), "kicked"},
		{kick, refused(wire.CodeUnknownTarget), "kicked"},
		{`"messages":[]`, refused(wire.CodeUnknownTarget), ""},
		{`"messages":[]`, refused(wire.CodeExpired), "closed"},
	} {
		bubble(t, func(t *testing.T, srv *server) {
			c, p, l := inLobby(t, srv)
			defer c.Close()
			synctest.Wait()
			p.push("%s", test.push)
			p.asked("history", test.log)
			select {
			case <-l.Done():
			case <-time.After(time.Minute):
			}
			if gone := (*Departure)(nil); !errors.As(l.Err(), &gone) || gone.Reason != test.reason {
				t.Errorf("%v, want %q", l.Err(), test.reason)
			}
			if c.Room("g:1") != nil {
				t.Error("the room would be entered again")
			}
		})
	}
}

// The answer to a join that was sent again need not have entered the new socket.
func TestJoinOverTwoSocketsEnters(t *testing.T) {
	bubble(t, func(t *testing.T, srv *server) {
		c, p, _ := srv.dial(srv.options(), `,"done":true`)
		defer c.Close()
		if _, err := joining(t, c, &Join{Room: "g:1"}, func() {
			p.read()
			p.close(0)
			p, _ = srv.next(`,"done":true`)
			p.seats()
			p.asked("room.enter", `"room.enter":{"room":"g:1"}`)
		}); err != nil {
			t.Error(err)
		}
	})
}

func TestHostIsAskedOnce(t *testing.T) {
	bubble(t, func(t *testing.T, srv *server) {
		c, p, _ := srv.dial(srv.options(), `,"done":true`)
		defer c.Close()
		_, err := joining(t, c, &Join{Room: "g:1"}, func() {
			p.asked("room.join", `"room.join":{"room":"g:1","asking":true}`)
			p.asked("room.get", `"room.get":{"room":"g:1"}`)
		})
		if gone := (*Departure)(nil); !errors.As(err, &gone) || gone.Reason != "declined" {
			t.Errorf("the join ends with %v", err)
		}
	})
}
