package archiver

import (
	"bufio"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"muster/test/testkit"
)

// BenchmarkImport imports b.N messages into one searchable room, with the command and the server as processes of their
// own. Run it with -benchtime 1000000x.
func BenchmarkImport(b *testing.B) {
	name := filepath.Join(b.TempDir(), "chat.jsonl")
	file, err := os.Create(name)
	if err != nil {
		b.Fatal(err)
	}
	w := bufio.NewWriter(file)
	if writeHistory(w, "team:long", b.N); w.Flush() != nil || file.Close() != nil {
		b.Fatal("cannot write", name)
	}
	server, _, api := testkit.Serve(b, "--data", b.TempDir(), "--search", "team")
	start := time.Now()
	command := testkit.Start(b, "import", name, "--api", api)
	if command.WaitWithin(time.Hour) != 0 {
		b.Fatal(command.Output())
	}
	b.ReportMetric(time.Since(start).Seconds(), "import-s")
	reportUsage(b, "command", command)
	search := testkit.Call(b, api, "/v1/rooms/team:long/search?query=word1", "")
	if !strings.Contains(search, "word1") {
		b.Errorf("the search found nothing: %s", search)
	}
	server.Signal(syscall.SIGTERM)
	server.Wait()
	reportUsage(b, "server", server)
}

// reportUsage reports the CPU time and the peak resident memory of a process that has exited.
func reportUsage(b *testing.B, label string, p *testkit.Process) {
	state := p.Cmd.ProcessState
	b.ReportMetric((state.UserTime() + state.SystemTime()).Seconds(), label+"-cpu-s")
	b.ReportMetric(float64(state.SysUsage().(*syscall.Rusage).Maxrss)/1024, label+"-peak-MiB")
}
