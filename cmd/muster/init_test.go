package main

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	muster "muster/clients/go"
)

// What init makes is all that a server, a token for it and a look at it need, whatever the folder is called.
func TestInit(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "my, first $server")
	out, err := command("init", dir, "--host", "presence.example", "--origin", "https://app.example,*.app.example")
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(dir, "muster.yaml")
	if !strings.Contains(out, "muster serve --config '"+file+"'") {
		t.Errorf("no word of how to go on:\n%s", out)
	}
	p := spawn(t, "serve", "--config", file, "--listen", "127.0.0.1:0", "--api-listen", "127.0.0.1:0")
	fields := strings.Fields(p.line("ready listen="))
	listen, api := strings.TrimPrefix(fields[1], "listen="), strings.TrimPrefix(fields[2], "api=")

	token, err := command("token", "ann", "--config", file)
	if err != nil {
		t.Fatal(err)
	}
	http, err := believing(filepath.Join(dir, "tls.crt"))
	if err != nil {
		t.Fatal(err)
	}
	options := muster.Options{Token: strings.TrimSpace(token), HTTPClient: http}
	client, err := muster.Dial(t.Context(), "wss://"+listen, options)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	spawn(t, "watch", "ann", "--config", file, "--listen", listen).line("ann online")
	spawn(t, "explain", "ann", "--config", file, "--api-listen", api).line("online")
}

func TestInitOverwritesNothing(t *testing.T) {
	dir := t.TempDir()
	mine := filepath.Join(dir, "tls.key")
	if err := os.WriteFile(mine, []byte("mine"), 0o600); err != nil {
		t.Fatal(err)
	}
	refused := func(why string, args ...string) {
		t.Helper()
		_, err := command(append([]string{"init"}, args...)...)
		if err == nil || !strings.Contains(err.Error(), why) || strings.Contains(err.Error(), "\n") {
			t.Errorf("init %q: %v", args, err)
		}
	}
	refused("tls.key exists already", dir)
	refused("not a directory", mine)
	refused("write presence.example", filepath.Join(dir, "a"), "--host", "https://presence.example")
	refused("can never match a page", filepath.Join(dir, "a"), "--origin", "htps://app.example")
	refused("at most 1 arg", "a", "b")
	left, err := fs.Glob(os.DirFS(dir), "*")
	if text, _ := os.ReadFile(mine); err != nil || len(left) != 1 || string(text) != "mine" {
		t.Errorf("%q: %q, %v", left, text, err)
	}
}
