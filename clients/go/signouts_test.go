package muster

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"muster/clients/wire"
)

const withSignOutKey = `,"sign_out_key":"k1"` + currentServer

func (srv *server) optionsWith(store QueueStore) Options {
	o := srv.options()
	o.Queue = store
	return o
}

// signOutOffline returns the error of Bye.
func signOutOffline(srv *server, c *Client, p *peer) error {
	srv.setDown(true)
	defer srv.setDown(false)
	p.close(0)
	synctest.Wait()
	return c.Bye(srv.t.Context())
}

func wantKeys(t *testing.T, store QueueStore, want string) {
	t.Helper()
	synctest.Wait()
	logins, _ := store.Load(loginsName)
	signOuts, _ := store.Load(signOutsName)
	wantText(t, "the stored keys", fmt.Sprintf("logins=%d sign-outs=%d", len(logins), len(signOuts)), want)
}

func TestSignOutIsSentUntilTheAnswerIsFinal(t *testing.T) {
	bubble(t, func(t *testing.T, srv *server) {
		o := srv.optionsWith(QueueDir(t.TempDir()))
		c, p, _ := srv.dial(o, withSignOutKey)
		_ = signOutOffline(srv, c, p)
		srv.quiet(time.Hour)

		o.Token = ""
		result := make(chan error, 1)
		go func() { result <- CompleteSignOuts(t.Context(), "ws://muster.test", o) }()
		p = srv.socket()
		p.expect(`"age_ms":3600000`)
		p.end() // without a reply
		p = srv.socket()
		p.refused(p.expect(`"bye":{"key":"k1"}`), wire.CodeBusy, time.Minute)
		srv.quiet(59 * time.Second)
		p = srv.socket()
		p.refused(p.expect(`"bye":{"key":"k1"}`), wire.CodeBadRequest, 0)
		if err := <-result; err != nil {
			t.Error(err)
		}
		wantKeys(t, o.Queue, "logins=0 sign-outs=0")
	})
}

func TestCloseLeavesASignOutToTheNextClient(t *testing.T) {
	bubble(t, func(t *testing.T, srv *server) {
		o := srv.optionsWith(QueueDir(t.TempDir()))
		c, p, _ := srv.dial(o, withSignOutKey)
		_ = signOutOffline(srv, c, p)

		c, _, _ = srv.dial(o, currentServer)
		p = srv.socket()
		p.expect(`"key":"k1"`)
		c.Close()
		p.end()
		srv.quiet(time.Hour)
		wantKeys(t, o.Queue, "logins=0 sign-outs=1")
	})
}

func TestOnlyAnUnconfirmedSignOutStaysStored(t *testing.T) {
	bye := func(answer func(*peer, *wire.Command)) func(*Client, *peer) {
		return func(c *Client, p *peer) {
			go c.Bye(context.Background())
			answer(p, p.expect(`"bye"`))
		}
	}
	for name, test := range map[string]struct {
		end  func(*Client, *peer)
		want string
	}{
		"close":     {func(c *Client, _ *peer) { c.Close() }, "logins=1 sign-outs=0"},
		"revoked":   {func(_ *Client, p *peer) { p.close(wire.CloseRevoked) }, "logins=0 sign-outs=0"},
		"confirmed": {bye(func(p *peer, cmd *wire.Command) { p.reply(cmd, "") }), "logins=0 sign-outs=0"},
		"lost":      {bye(func(p *peer, _ *wire.Command) { p.close(0) }), "logins=0 sign-outs=1"},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(t *testing.T, srv *server) {
				o := srv.optionsWith(QueueDir(t.TempDir()))
				c, p, _ := srv.dial(o, withSignOutKey)
				test.end(c, p)
				<-c.Done()
				wantKeys(t, o.Queue, test.want)
			})
		})
	}
}

func TestSignOutKeySurvivesAFailingStore(t *testing.T) {
	store := &lockedStore{QueueDir: QueueDir(t.TempDir())}
	bubble(t, func(t *testing.T, srv *server) {
		o := srv.optionsWith(store)
		reported := collectErrors(&o)
		store.saves.Store(true)
		c, p, _ := srv.dial(o, withSignOutKey)
		srv.quiet(5 * time.Second)
		store.saves.Store(false)
		srv.quiet(5 * time.Second)
		wantKeys(t, store, "logins=1 sign-outs=0")
		if got := reported(); strings.Count(got, errLocked.Error()) != 1 {
			t.Errorf("the client has reported %q, want the store's error once", got)
		}

		store.saves.Store(true)
		if err := signOutOffline(srv, c, p); !errors.Is(err, ErrStorageFailed) {
			t.Errorf("Bye returned %v, want ErrStorageFailed", err)
		}
		store.saves.Store(false)
		_ = c.Bye(t.Context())
		wantKeys(t, store, "logins=0 sign-outs=1")
	})
}

func TestSignOutWithoutAClient(t *testing.T) {
	store := QueueDir(t.TempDir())
	bubble(t, func(t *testing.T, srv *server) {
		c, p, _ := srv.dial(srv.optionsWith(store), withSignOutKey)
		c.Post(t.Context(), Draft{Room: "team:a", Body: 1})
		p.takeSend("team:a", "1")
		c.Close()

		if err := errors.Join(SignOut(store, "other", "me"), SignOut(store, "", "bob")); err != nil {
			t.Error(err)
		}
		wantKeys(t, store, "logins=1 sign-outs=0")
		if err := SignOut(store, "", "me"); err != nil {
			t.Error(err)
		}
		wantKeys(t, store, "logins=0 sign-outs=1")
		if values, err := store.Load("me"); err != nil || len(values) > 0 {
			t.Errorf("the queue has %q (%v), want nothing", values, err)
		}
	})
}
