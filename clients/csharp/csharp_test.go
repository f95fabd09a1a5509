//go:build !race

// Mono runs these tests, so the race detector would see nothing of them.
package csharp

import (
	"bufio"
	"bytes"
	"context"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/coder/websocket"

	_ "muster/node" // so that go test keeps no result over a change of the server
)

var runner = flag.String("runner", "", "run the tests of testdata with this `command` instead of Mono")

func TestClient(t *testing.T) {
	for _, pattern := range []string{"Runtime/*", "Runtime/*/*", "testdata/*", "testdata/*/*", "../testdata/*/*"} {
		files, _ := filepath.Glob(pattern)
		for _, file := range files {
			_, _ = os.Stat(file) // go test does not see what other programs read
		}
	}
	dir := t.TempDir()
	muster, library, tests := dir+"/muster", dir+"/Muster.dll", dir+"/tests.exe"
	run(t, "go", "build", "-ldflags=-s -w", "-o", muster, "../../cmd/muster")
	compile(t, "-target:library", "-out:"+library, "-recurse:Runtime/*.cs")
	compile(t, "-r:"+library, "-out:"+tests, "testdata/*.cs")

	program := []string{"mono", "--debug", tests}
	if *runner != "" {
		program = strings.Fields(*runner)
	}
	suite := func(name string) []string { return append(slices.Clone(program), name) }

	const simulated = "Vectors Sessions Stalls Endings Apps Commands Limits Writes Rooms Views Timelines Chat Turns " +
		"Syncs SavedRooms Lifecycles SignOuts"
	for name := range strings.FieldsSeq(simulated) {
		t.Run(name, func(t *testing.T) { run(t, program[0], suite(name)[1:]...) })
	}
	t.Run("WebGL", func(t *testing.T) {
		compile(t, "-target:library", "-define:UNITY_WEBGL", "-out:"+dir+"/webgl.dll", "-recurse:Runtime/*.cs")
		compile(t, "-target:library", "-define:UNITY_5_3_OR_NEWER", "-out:"+dir+"/unity.dll", "-recurse:Runtime/*.cs")
		run(t, "node", "testdata/webgl.mjs")
	})
	t.Run("Live", func(t *testing.T) {
		s := serve(t, muster, "testdata/muster.yaml")
		play(t, s, func(order string, game io.Writer) {
			map[string]func(){"kill": s.kill, "start": s.start}[order]()
			fmt.Fprintln(game, "done")
		}, suite("Live"))
	})
	t.Run("WebRTC", func(t *testing.T) {
		play(t, serve(t, muster, "testdata/muster.yaml"), peers(t), suite("WebRtc"))
	})
	t.Run("Page", func(t *testing.T) { followPage(t, muster, library) })
}

// followPage compiles all C# of the page, and has two players do what it says. The engines are not here: what the
// page uses of them is declared in testdata/page.
func followPage(t *testing.T, muster, library string) {
	dir := filepath.Dir(library)
	page := read(t, "../../docs/reference/unity-godot.md")
	blocks := regexp.MustCompile("(?s)<!-- file: (\\S+) -->\n```\\w+\n(.*?)```").FindAllStringSubmatch(page, -1)
	files := map[string]string{}
	for _, b := range blocks {
		files[b[1]] += b[2]
	}
	if n := strings.Count(page, "```csharp"); n == 0 || n != strings.Count(page, ".cs -->\n```csharp") {
		t.Fatal("each block of C# names its file")
	}
	write(t, dir+"/duel.yaml", files["duel.yaml"])
	s := serve(t, muster, dir+"/duel.yaml")
	for name, text := range files {
		write(t, filepath.Join(dir, name), strings.ReplaceAll(text, "127.0.0.1:8000", s.address))
	}
	compile(t, "-r:"+library, "-out:"+dir+"/duel.exe", dir+"/*.cs", "testdata/page/Engines.cs")

	var players sync.WaitGroup
	for _, user := range []string{"ann", "bob"} {
		cmd := command(t, "mono", dir+"/duel.exe", user)
		cmd.Env = append(os.Environ(), "no_proxy=*")
		players.Go(func() {
			out, err := cmd.CombinedOutput()
			if err != nil || !bytes.Contains(out, []byte("The game begins for "+user)) {
				t.Errorf("%s: %v\n%s", user, err, out)
			}
		})
	}
	players.Wait()

	compile(t, "-r:"+library, "-out:"+dir+"/scenes.exe", "-main:Scenes", dir+"/*.cs", "testdata/page/*.cs")
	cmd := command(t, "mono", dir+"/scenes.exe")
	cmd.Env = append(os.Environ(), "no_proxy=*")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("the scripts for the engines: %v\n%s", err, out)
	}
}

// Unity compiles ahead of time and strips what nothing names; and only the loop keeps all on the thread of Update.
func TestSource(t *testing.T) {
	forbidden := regexp.MustCompile(`Reflection|Activator|Expressions|\bdynamic\b|typeof|GetType|\bnew\(\)|Enum\.`)
	await := regexp.MustCompile(`(?m)^[^/\n]*\bawait (\S+)`)
	top, _ := filepath.Glob("Runtime/*.cs")
	files, _ := filepath.Glob("Runtime/*/*.cs")
	if len(top) == 0 || len(files) == 0 {
		t.Fatal("no source")
	}
	for _, file := range append(top, files...) {
		text := read(t, file)
		if found := forbidden.FindString(text); found != "" {
			t.Errorf("%s has %s, which needs reflection", file, found)
		}
		for _, m := range await.FindAllStringSubmatch(text, -1) {
			if !strings.Contains(strings.ToLower(m[1]), "loop.") && !strings.HasPrefix(filepath.Base(file), "Net") {
				t.Errorf("%s awaits %s, which may go on on another thread", file, m[1])
			}
		}
	}
}

func TestEveryErrorHasAConstant(t *testing.T) {
	constants := read(t, "Runtime/Constants.cs")
	sources, _ := filepath.Glob("Runtime/*.cs")
	internal, _ := filepath.Glob("Runtime/*/*.cs")
	text := read(t, "../../docs/reference/errors.md")
	for _, file := range append(sources, internal...) {
		text += read(t, file)
	}
	names := regexp.MustCompile("(?:\\| 1\\d\\d \\| `|MusterException\\(\")([A-Z_]+)").FindAllStringSubmatch(text, -1)
	if len(names) < 29 {
		t.Fatalf("found only %d error names", len(names))
	}
	for _, name := range names {
		if !strings.Contains(constants, `"`+name[1]+`"`) {
			t.Errorf("ErrorNames in Runtime/Constants.cs lacks %s", name[1])
		}
	}
}

func read(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func write(t *testing.T, file, text string) {
	t.Helper()
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// command ends with the test, and all that it has started with it.
func command(t *testing.T, name string, args ...string) *exec.Cmd {
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	t.Cleanup(cancel)
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	cmd.WaitDelay = 10 * time.Second
	return cmd
}

func run(t *testing.T, name string, args ...string) {
	t.Helper()
	if out, err := command(t, name, args...).CombinedOutput(); err != nil {
		t.Fatalf("%s %q: %v\n%s", name, args, err, out)
	}
}

func compile(t *testing.T, args ...string) {
	t.Helper()
	run(t, "mcs", append([]string{"-debug", "-warnaserror", "-r:System.Net.Http"}, args...)...)
}

// server is a process of Muster, which keeps its data and its address when it is started again.
type server struct {
	t                     *testing.T
	program, config, data string
	address               string
	cmd                   *exec.Cmd
}

func serve(t *testing.T, program, config string) *server {
	// At an address of its own, no other test takes its port while it is dead.
	address := fmt.Sprintf("127.%d.%d.1:0", 1+rand.N(250), rand.N(250))
	s := &server{t: t, program: program, config: config, data: t.TempDir(), address: address}
	s.start()
	t.Cleanup(s.kill)
	return s
}

func (s *server) start() {
	s.cmd = command(s.t, s.program, "serve", "--dev", "--config", s.config, "--data", s.data,
		"--listen", s.address, "--api-listen", "127.0.0.1:0")
	log, err := s.cmd.StderrPipe()
	if err != nil || s.cmd.Start() != nil {
		s.t.Fatalf("%s does not start: %v", s.program, err)
	}
	var said strings.Builder
	for lines := bufio.NewScanner(log); lines.Scan(); fmt.Fprintln(&said, lines.Text()) {
		if _, err := fmt.Sscanf(lines.Text(), "ready listen=%s", &s.address); err == nil {
			go io.Copy(io.Discard, log)
			return
		}
	}
	s.t.Fatalf("the server has ended:\n%s", &said)
}

func (s *server) kill() {
	_ = s.cmd.Process.Signal(syscall.SIGKILL)
	_ = s.cmd.Wait()
}

// play runs a program against a server. Its lines that begin with > are orders, whose answers are its input.
func play(t *testing.T, s *server, obey func(order string, game io.Writer), args []string) {
	cmd := command(t, args[0], args[1:]...)
	cmd.Env = append(os.Environ(), "MUSTER_URL=ws://"+s.address+"/v1/ws", "no_proxy=*")
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	game, err1 := cmd.StdinPipe()
	out, err2 := cmd.StdoutPipe()
	if err := cmd.Start(); err != nil || err1 != nil || err2 != nil {
		t.Fatal(err, err1, err2)
	}
	for lines := bufio.NewScanner(out); lines.Scan(); {
		t.Log(lines.Text())
		if order, ok := strings.CutPrefix(lines.Text(), "> "); ok {
			obey(order, game)
		}
	}
	if err := cmd.Wait(); err != nil {
		t.Fatalf("%v\n%s", err, &stderr)
	}
}

// peers opens testdata/peers.html in Chromium, and passes lines between the page and the game.
func peers(t *testing.T) func(order string, game io.Writer) {
	opened := make(chan *websocket.Conn, 1)
	mux := http.NewServeMux()
	mux.Handle("/", http.FileServer(http.Dir("testdata")))
	mux.HandleFunc("/ws", func(w http.ResponseWriter, r *http.Request) {
		if page, err := websocket.Accept(w, r, nil); err == nil {
			opened <- page
		}
	})
	site := httptest.NewServer(mux)
	t.Cleanup(site.Close)
	page := browse(t, site.URL+"/peers.html", opened)

	listening := false
	return func(order string, game io.Writer) {
		if !listening {
			listening = true
			go func() {
				for _, line, err := page.Read(t.Context()); err == nil; _, line, err = page.Read(t.Context()) {
					fmt.Fprintf(game, "%s\n", line)
				}
			}()
		}
		if err := page.Write(t.Context(), websocket.MessageText, []byte(order)); err != nil {
			t.Fatal(err)
		}
	}
}

func browse(t *testing.T, url string, opened <-chan *websocket.Conn) *websocket.Conn {
	profile, err := os.MkdirTemp("", "chromium") // its helpers may write there while it is removed
	if err != nil {
		t.Fatal(err)
	}
	args := strings.Fields(`--headless --disable-gpu --no-first-run --disable-background-networking
		--disable-component-update --disable-sync --disable-dev-shm-usage --remote-debugging-port=0
		--use-fake-device-for-media-stream --use-fake-ui-for-media-stream --allow-loopback-in-peer-connection
		--disable-features=WebRtcHideLocalIpsWithMdns`)
	if os.Geteuid() == 0 {
		args = append(args, "--no-sandbox")
	}
	cmd := command(t, "chromium", append(args, "--user-data-dir="+profile, url)...)
	var said []byte
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		said, err = cmd.CombinedOutput()
	}()
	t.Cleanup(func() {
		<-ended
		_ = os.RemoveAll(profile)
	})
	select {
	case page := <-opened:
		return page
	case <-ended:
		t.Fatalf("chromium: %v\n%s", err, said)
		return nil
	}
}
