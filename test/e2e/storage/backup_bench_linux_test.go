package storage

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"filippo.io/age"
	"github.com/google/uuid"

	"muster/internal/bucket"
	"muster/lab/bench/corpus"
	"muster/node"
	"muster/test/testkit"
	"muster/test/testkit/wait"
)

const (
	activeRooms = 150 // get one message each for an increment
	roomMembers = 3
	weekOfFiles = 672
)

// BenchmarkIncrement measures the largest of three scheduled increments, and those that span a restart and a kill.
// "added" is every new file at the location but the manifest, which replaces the one before it.
func BenchmarkIncrement(b *testing.B) {
	for _, size := range [][2]int{{1500, 40}, {15000, 40}, {1500, 400}} {
		for _, build := range []string{"0.4", "current"} {
			b.Run(fmt.Sprintf("%dx%d/%s", size[0], size[1], build), func(b *testing.B) {
				s := newChatSite(b, build, size[0], size[1])
				s.startBackups("20s")
				s.awaitBackups(1)
				b.ReportMetric(s.megabytes()[s.backups()[0]], "full-MB")
				var largest float64
				for range 3 {
					added, manifest := s.measureIncrement(func() {})
					largest = max(largest, added)
					b.ReportMetric(manifest, "manifest-MB")
				}
				b.ReportMetric(largest, "added-MB")
				for name, end := range map[string]func(){"restart": s.stop, "kill": func() { s.server.Kill() }} {
					added, _ := s.measureIncrement(func() {
						end()
						s.startBackups("20s")
					})
					b.ReportMetric(added, "added-after-"+name+"-MB")
				}
			})
		}
	}
}

// BenchmarkFailover measures the increment that spans the loss of the node that writes the backups, one of three.
func BenchmarkFailover(b *testing.B) {
	s := newEmptySite(b, "current", 1500)
	nodes, err := node.StartCluster(b.Context(), 3, node.Config{
		Dev: true, BackupLocation: s.location, BackupInterval: 30 * time.Second,
		BackupRecipient: []string{s.identity.Recipient().String()},
	})
	s.check(err)
	defer nodes.Stop()
	s.api = nodes[0].APIURL()
	s.run("import", s.writeArchive(40), "--api", s.api)
	s.awaitBackups(len(s.backups()) + 1) // may have only part of the import
	writer := testkit.CallJSON[node.ClusterDoc](b, nodes[0], node.ClusterPath, "").Backup.Node
	added, _ := s.measureIncrement(func() {
		nodes[slices.IndexFunc(nodes, func(n *node.Node) bool { return n.Name() == writer })].Stop()
	})
	b.ReportMetric(added, "added-MB")
}

// BenchmarkChain measures the peak memory for reading a week's chain, which each build writes at one file per second.
func BenchmarkChain(b *testing.B) {
	for _, build := range []string{"0.4", "current"} {
		b.Run(build, func(b *testing.B) {
			s := newChatSite(b, build, 1500, 40)
			s.startBackups("1s")
			for n := 1; len(s.backups()) < weekOfFiles; n++ {
				s.awaitBackups(n)
				s.sendMessages()
				b.ReportMetric(float64(n*activeRooms)/weekOfFiles, "messages/file")
			}
			s.stop()
			for _, extra := range s.backups()[weekOfFiles:] {
				s.check(os.Remove(extra + ".sha256"))
			}
			plain, url := s.copyChain()
			s.measureReads(build, plain, url)
			if build != "current" {
				s.binary = testkit.Binary(b)
				s.measureReads("current", plain, url)
			}
		})
	}
}

// chatSite is a server with rooms and messages, which writes encrypted backups to a directory.
type chatSite struct {
	b                      *testing.B
	binary, data, location string
	identity               *age.X25519Identity
	rooms                  int
	text                   *corpus.Language
	random                 *rand.Rand
	server                 *testkit.Process
	api                    string
}

func newChatSite(b *testing.B, build string, rooms, messages int) *chatSite {
	s := newEmptySite(b, build, rooms)
	s.start()
	s.run("import", s.writeArchive(messages), "--api", s.api)
	s.stop()
	return s
}

func newEmptySite(b *testing.B, build string, rooms int) *chatSite {
	s := &chatSite{
		b: b, binary: testkit.Binary(b), data: b.TempDir(), location: b.TempDir(), rooms: rooms,
		text: corpus.Latin(), random: rand.New(rand.NewPCG(1, 1)),
	}
	if build != "current" {
		s.binary = testkit.ReleaseBinary(b, build)
	}
	var err error
	//lint:ignore SA1019 many versions of age-keygen create only these keys
	s.identity, err = age.GenerateX25519Identity()
	s.check(err)
	return s
}

func (s *chatSite) check(err error) {
	s.b.Helper()
	if err != nil {
		s.b.Fatal(err)
	}
}

func (s *chatSite) member(room, n int) string { return fmt.Sprint("u", (room+n%roomMembers)%s.rooms) }

func (s *chatSite) writeArchive(messages int) string {
	file, err := os.Create(filepath.Join(s.b.TempDir(), "chat.jsonl"))
	s.check(err)
	defer file.Close()
	w, since := bufio.NewWriter(file), time.Now().Add(-time.Hour).UnixMilli()
	for room := range s.rooms {
		fmt.Fprintf(w, `{"type":"room","id":"team:%d","created_at":%d}`+"\n", room, since)
		for n := range roomMembers {
			fmt.Fprintf(w, `{"type":"member","room":"team:%d","user":%q,"role":"member"}`+"\n", room, s.member(room, n))
		}
		for n := range messages {
			fmt.Fprintf(w, `{"type":"message","room":"team:%d","id":%d,"at":%d,"from":%q,"body":%s}`+"\n",
				room, n+1, since+int64(n), s.member(room, n), s.text.Body(room*messages+n))
		}
	}
	s.check(w.Flush())
	return file.Name()
}

func (s *chatSite) start(flags ...string) {
	args := []string{"serve", "--dev", "--listen", "127.0.0.1:0", "--api-listen", "127.0.0.1:0", "--data", s.data}
	s.server = testkit.StartCommand(s.b, exec.Command(s.binary, append(args, flags...)...))
	_, api := s.server.WaitReady()
	s.api = "http://" + api
}

func (s *chatSite) startBackups(interval string) {
	s.start("--backup-location", s.location, "--backup-interval", interval,
		"--backup-recipient", s.identity.Recipient().String())
}

func (s *chatSite) stop() {
	s.server.Signal(syscall.SIGTERM)
	s.server.WaitWithin(time.Minute)
}

func (s *chatSite) run(args ...string) *testkit.Process {
	cmd := exec.Command(s.binary, args...)
	cmd.Env = append(os.Environ(),
		"MUSTER_BACKUP_ACCESS_KEY="+testkit.S3AccessKey, "MUSTER_BACKUP_SECRET_KEY="+testkit.S3SecretKey)
	p := testkit.StartCommand(s.b, cmd)
	if p.WaitWithin(time.Hour) != 0 {
		s.b.Fatal(p.Output())
	}
	return p
}

func (s *chatSite) sendMessages() {
	for n, room := range s.random.Perm(s.rooms)[:activeRooms] {
		message := fmt.Sprintf(`{"client_id":%q,"body":%s}`, uuid.Must(uuid.NewV7()), s.text.Body(s.random.IntN(1<<30)))
		testkit.Call(s.b, s.api, fmt.Sprintf("/v1/rooms/team:%d/messages?user=%s", room, s.member(room, n)), message)
	}
}

// megabytes returns the size of each file at the location. It skips those that the server deletes meanwhile.
func (s *chatSite) megabytes() map[string]float64 {
	sizes := map[string]float64{}
	s.check(filepath.Walk(s.location, func(path string, info fs.FileInfo, err error) error {
		if err == nil && !info.IsDir() {
			sizes[path] = float64(info.Size()) / 1e6
		}
		return nil
	}))
	return sizes
}

// backups returns the paths of the complete backups, oldest first.
func (s *chatSite) backups() []string {
	paths, err := filepath.Glob(filepath.Join(s.location, "backups/*/*/*.sha256"))
	s.check(err)
	for i := range paths {
		paths[i] = strings.TrimSuffix(paths[i], ".sha256")
	}
	return paths
}

func (s *chatSite) awaitBackups(n int) {
	if !wait.Within(3*time.Minute, func() bool { return len(s.backups()) >= n }) {
		s.b.Fatalf("backup %d is missing:\n%s", n, s.server.Output())
	}
}

// measureIncrement sends the messages of one increment, and then calls interrupt.
func (s *chatSite) measureIncrement(interrupt func()) (added, manifest float64) {
	s.awaitBackups(len(s.backups()) + 1) // a slow backup would have used up part of the interval
	before, count := s.megabytes(), len(s.backups())
	s.sendMessages()
	if len(s.backups()) != count {
		s.b.Fatal("the machine is too slow: a backup has only some of the messages")
	}
	interrupt()
	s.awaitBackups(count + 1)
	for path, size := range s.megabytes() {
		if _, old := before[path]; old {
			continue
		}
		if strings.HasSuffix(path, ".manifest") {
			manifest = size
		} else {
			added += size
		}
	}
	return added, manifest
}

// copyChain copies the chain to a bucket, and decrypted to a directory. Checksums there only mark files as complete.
func (s *chatSite) copyChain() (plain, url string) {
	config := testkit.StartS3(s.b).Config("chain")
	store := bucket.New(config)
	defer store.Close()
	plain = s.b.TempDir()
	for _, backup := range s.backups() {
		for _, path := range []string{backup, backup + ".sha256"} {
			key := strings.TrimPrefix(path, s.location+"/")
			content, err := os.ReadFile(path)
			s.check(err)
			s.check(store.Put(s.b.Context(), key, bytes.NewReader(content)))
			if path == backup {
				content = s.decrypt(content)
			}
			to := filepath.Join(plain, strings.Replace(key, ".age", "", 1))
			s.check(os.MkdirAll(filepath.Dir(to), 0o700))
			s.check(os.WriteFile(to, content, 0o600))
		}
	}
	return plain, config.URL
}

func (s *chatSite) decrypt(content []byte) []byte {
	r, err := age.Decrypt(bytes.NewReader(content), s.identity)
	s.check(err)
	plain, err := io.ReadAll(r)
	s.check(err)
	return plain
}

func (s *chatSite) measureReads(reader, plain, url string) {
	key := filepath.Join(s.b.TempDir(), "key")
	s.check(os.WriteFile(key, []byte(s.identity.String()), 0o600))
	s.data = s.b.TempDir()
	s.start()
	defer s.stop()
	for name, args := range map[string][]string{
		"plain":     {"restore", plain, "--data", s.b.TempDir()},
		"encrypted": {"restore", s.location, "--data", s.b.TempDir()},
		"bucket":    {"restore", url, "--data", s.b.TempDir()},
		"verify":    {"verify", s.location},
		"room":      {"restore", s.location, "--room", "team:1", "--api", s.api},
	} {
		s.resetPeak()
		p := s.run(slices.Concat(args, []string{"--identity", key})...)
		if !strings.Contains(p.Output(), fmt.Sprintf("%d files", weekOfFiles)) {
			s.b.Errorf("%s did not read %d files: %s", name, weekOfFiles, p.Output())
		}
		state := p.Cmd.ProcessState
		s.b.ReportMetric(float64(state.SysUsage().(*syscall.Rusage).Maxrss)*1024/1e6, reader+"-"+name+"-MB")
		s.b.ReportMetric((state.UserTime() + state.SystemTime()).Seconds(), reader+"-"+name+"-cpu-s")
	}
}

// resetPeak lowers this process's peak memory, from which Linux starts that of a child.
func (s *chatSite) resetPeak() {
	debug.FreeOSMemory()
	s.check(os.WriteFile("/proc/self/clear_refs", []byte("5"), 0))
}
