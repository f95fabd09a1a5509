package server

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	muster "muster/clients/go"
	"muster/test/testkit"
)

// With the fallbacks of macOS and Windows, users chat and share a file, and find both again after a crash, over TLS.
func TestFallbacksOfOtherSystems(t *testing.T) {
	t.Parallel()
	for _, system := range []string{"darwin", "windows"} {
		t.Run(system, func(t *testing.T) {
			dir := t.TempDir()
			must(testkit.Run(t, "init", dir))(t)
			roots := x509.NewCertPool()
			roots.AppendCertsFromPEM(must(os.ReadFile(dir + "/tls.crt"))(t))
			web := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}}
			defer web.CloseIdleConnections()
			dial := func(url, user string) *muster.Client {
				options := muster.Options{Token: testkit.Token(t, user), HTTPClient: web}
				return must(muster.Dial(t.Context(), url, options))(t)
			}
			content := strings.Repeat("0123456789", 100_000)

			p, address := serveAs(t, system, "--data", dir+"/data")
			ann, bob := dial("ws://"+address, "ann"), dial("ws://"+address, "bob")
			room := must(ann.CreateRoom(t.Context(), muster.NewRoom{Kind: "team", Members: []string{"bob"}}))(t)
			entered := must(bob.EnterRoom(t.Context(), muster.RoomOptions{Room: room}))(t)
			data := strings.NewReader(content)
			upload := muster.Upload{Room: room, Name: "a.txt", Data: data, Size: data.Size()}
			file := must(ann.Files().Upload(t.Context(), upload))(t)
			ann.Post(t.Context(), muster.Draft{Room: room, Body: content[:10_000], Files: []muster.Attachment{file}})
			live := firstWithFile(t, entered)
			if n := pollers(t, p); n != 1 {
				t.Errorf("%d epoll instances watch sockets, want only that of Go's runtime", n)
			}
			p.Kill()
			ann.Close()
			bob.Close()

			p, address = serveAs(t, system, "--data", dir+"/data",
				"--tls-cert", dir+"/tls.crt", "--tls-key", dir+"/tls.key")
			bob = dial("wss://"+address, "bob")
			stored := firstWithFile(t, must(bob.EnterRoom(t.Context(), muster.RoomOptions{Room: room}))(t))
			if want := `"` + content[:10_000] + `"`; string(live.Body) != want || string(stored.Body) != want {
				t.Errorf("Bob got %d bytes, and %d after the restart", len(live.Body), len(stored.Body))
			}
			download := must(web.Get(must(bob.Files().URLs(t.Context(), room, stored.Offset))(t)[0].URL))(t)
			defer download.Body.Close()
			if got := must(io.ReadAll(download.Body))(t); string(got) != content {
				t.Errorf("the download has status %d and %d bytes", download.StatusCode, len(got))
			}
			bob.Close()
			p.Signal(syscall.SIGINT)
			if code := p.Wait(); code != 0 {
				t.Errorf("exit code %d: %s", code, p.Output())
			}
		})
	}
}

// must fails the test that its result is called with, if there is an error.
func must[T any](value T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return value
	}
}

func serveAs(t *testing.T, system string, args ...string) (p *testkit.Process, address string) {
	args = append([]string{"serve", "--dev", "--listen", "127.0.0.1:0", "--api-listen", "127.0.0.1:0"}, args...)
	cmd := exec.Command(testkit.Binary(t), args...)
	cmd.Env = append(os.Environ(), "TEST_MUSTER_OS="+system)
	p = testkit.StartCommand(t, cmd)
	address, _ = p.WaitReady()
	return p, address
}

func firstWithFile(t *testing.T, room *muster.Room) (found muster.RoomMessage) {
	ctx, cancel := context.WithTimeout(t.Context(), testkit.Timeout)
	defer cancel()
	for message, err := range room.Messages(ctx, muster.Position{}) {
		if found = must(message, err)(t); len(found.Files) > 0 {
			break
		}
	}
	return found
}

// pollers counts the epoll instances of a process that watch any descriptor.
func pollers(t *testing.T, p *testkit.Process) (n int) {
	for _, name := range must(filepath.Glob(fmt.Sprintf("/proc/%d/fdinfo/*", p.Cmd.Process.Pid)))(t) {
		if info, _ := os.ReadFile(name); strings.Contains(string(info), "\ntfd:") {
			n++
		}
	}
	return n
}
