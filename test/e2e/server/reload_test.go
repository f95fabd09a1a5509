package server

import (
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	sdk "muster/clients/go"
	"muster/edge/auth"
	"muster/node"
	"muster/test/testkit"
)

// A hangup replaces the key of clients' tokens and cuts nobody off; a bad key is not taken.
func TestHangupReadsKeysAgain(t *testing.T) {
	t.Parallel()
	const was, is = "the key of long ago, which is long enough", "the key of tomorrow, which is long enough"
	file := filepath.Join(t.TempDir(), "key")
	write := func(text string) {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write(was)
	p := testkit.Start(t, "serve", "--listen", "127.0.0.1:0", "--api-listen", "127.0.0.1:0", "--data", t.TempDir(),
		"--jwt-key-file", file,
		"--api-key", "a key of the test alone")
	address, _ := p.WaitReady()
	dial := func(user, key string) (*sdk.Client, error) {
		cfg := node.Config{JWTKey: key}
		token, err := cfg.Sign(auth.Claims{User: user}, time.Hour)
		if err != nil {
			t.Fatal(err)
		}
		return sdk.Dial(t.Context(), "ws://"+address+"/v1/ws", sdk.Options{Token: token})
	}
	stays, err := dial("alice", was)
	if err != nil {
		t.Fatal(err)
	}
	defer stays.Close()

	write("too short")
	p.Signal(syscall.SIGHUP)
	p.WaitLine("keeping the previous ones")
	if c, err := dial("bob", was); err != nil {
		t.Errorf("the known key is gone: %v", err)
	} else {
		c.Close()
	}
	write(is)
	p.Signal(syscall.SIGHUP)
	p.WaitLine("keys reloaded")
	if c, err := dial("bob", is); err != nil {
		t.Errorf("the new key is not taken: %v", err)
	} else {
		c.Close()
	}
	if c, err := dial("bob", was); err == nil {
		t.Error("the old key is still good")
		c.Close()
	}
	if _, err := stays.Query(t.Context(), "bob"); err != nil { // with its token it could not come back
		t.Errorf("a client that was there: %v", err)
	}
	p.Signal(syscall.SIGTERM)
	p.WaitLine("draining")
	p.Signal(syscall.SIGTERM)
	if code := p.Wait(); code != 0 {
		t.Errorf("exit code %d", code)
	}
}

// A terminal that is closed ends what was tried out in it, in order.
func TestHangupEndsDev(t *testing.T) {
	t.Parallel()
	own := make(chan os.Signal, 1)
	signal.Notify(own, syscall.SIGHUP) // else the server ignores it where these tests run below nohup
	defer signal.Stop(own)
	p, _, _ := testkit.Serve(t)
	p.Signal(syscall.SIGHUP)
	p.WaitLine("draining")
	if code := p.Wait(); code != 0 {
		t.Errorf("exit code %d", code)
	}
}
