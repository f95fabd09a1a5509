package main

import (
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	sdk "muster/clients/go"
	"muster/edge/auth"
	"muster/node"
)

// A hangup replaces the key of clients' tokens and cuts nobody off; a bad key is not taken.
func TestHangupReadsKeysAgain(t *testing.T) {
	const was, is = "the key of long ago, which is long enough", "the key of tomorrow, which is long enough"
	file := filepath.Join(t.TempDir(), "key")
	write := func(text string) {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write(was)
	p := spawn(t, "serve", "--listen", "127.0.0.1:0", "--api-listen", "127.0.0.1:0", "--data", t.TempDir(),
		"--jwt-key-file", file,
		"--api-key", "a key of the test alone")
	address, _, _ := strings.Cut(strings.SplitAfter(p.line("ready listen="), "listen=")[1], " ")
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
	p.signal(syscall.SIGHUP)
	p.line("the last ones stay")
	if c, err := dial("bob", was); err != nil {
		t.Errorf("the known key is gone: %v", err)
	} else {
		c.Close()
	}
	write(is)
	p.signal(syscall.SIGHUP)
	p.line("read again")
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
	p.signal(syscall.SIGTERM)
	p.line("draining")
	p.signal(syscall.SIGTERM)
	if code := p.exit(); code != 0 {
		t.Errorf("exit code %d", code)
	}
}

// A terminal that is closed ends what was tried out in it, in order.
func TestHangupEndsDev(t *testing.T) {
	own := make(chan os.Signal, 1)
	signal.Notify(own, syscall.SIGHUP) // else the server ignores it where these tests run below nohup
	defer signal.Stop(own)
	p, _, _ := serveChild(t)
	p.signal(syscall.SIGHUP)
	p.line("draining")
	if code := p.exit(); code != 0 {
		t.Errorf("exit code %d", code)
	}
}
