package files

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/node"
	"muster/test/testkit"
)

func killSingleNode(t *testing.T) {
	c, data := testkit.NewCluster(t), t.TempDir()
	m := c.Add("n1")
	flags := []string{"serve", "--dev", "--data", data, "--listen", strings.TrimPrefix(httpBase(m.URL), "http://"),
		"--api-listen", strings.TrimPrefix(m.API, "http://")}
	start := func(m *testkit.Member, more ...string) { m.Process = testkit.Start(t, slices.Concat(flags, more)...) }
	runKills(c, []*testkit.Member{m}, start, func() []string { return localKeys(data) })
}

func killCluster(t *testing.T, s3 *testkit.S3) {
	c := testkit.NewCluster(t, "n1", "n2", "n3")
	start := func(m *testkit.Member, more ...string) { c.Start(m, slices.Concat(s3.Flags("cluster"), more)...) }
	runKills(c, []*testkit.Member{c.Nodes["n1"], c.Nodes["n2"], c.Nodes["n3"]}, start,
		func() []string { return s3.Keys("cluster") })
}

// runKills kills nodes while clients upload, send, forward and delete files. Afterwards every message must have its
// file, and a day later the store must hold nothing else.
func runKills(
	c *testkit.Cluster, nodes []*testkit.Member, start func(*testkit.Member, ...string), keys func() []string,
) {
	t, clock := c.T, filepath.Join(c.T.TempDir(), "clock")
	flags := []string{"--clock-file", clock, "--user-rate", "1000"}
	startAll := func() {
		for _, m := range nodes {
			start(m, flags...)
		}
		for _, m := range nodes {
			m.WaitReady()
		}
	}
	startAll()
	l := &load{t: t, nodes: nodes, rounds: make(chan struct{}, 1)}
	var clients sync.WaitGroup
	defer clients.Wait()
	defer l.stop.Store(true)
	for i := range 3 {
		token := testkit.Token(t, fmt.Sprint("user", i))
		clients.Go(func() { l.run(token, rand.New(rand.NewPCG(uint64(i), 0))) })
	}
	for kill := range 3 {
		l.awaitRounds(6)
		m := nodes[kill%len(nodes)]
		m.Kill()
		start(m, flags...)
		m.WaitReady()
	}
	l.awaitRounds(6)
	l.stop.Store(true)
	clients.Wait()

	var want []string
	for _, k := range l.kept {
		links := l.call(k.token, `"download":{"room":%q,"offset":%d}`, k.room, k.offset).GetDownload().GetFiles()
		if len(links) != 1 || fetch(t, http.MethodGet, httpBase(nodes[0].URL), links[0].Url, nil).body != k.content {
			t.Fatalf("the message %d in %s lacks its file: %v", k.offset, k.room, links)
		}
		want = append(want, link.FileKey("default", k.room, links[0].File.Id))
	}
	if slices.Sort(want); len(want) == 0 || len(keys()) <= len(want) {
		t.Fatalf("%d files are kept and %d stored, so there is nothing to clean up", len(want), len(keys()))
	}

	for _, m := range nodes {
		m.Kill()
	}
	if err := os.WriteFile(clock, []byte("24h"), 0o600); err != nil {
		t.Fatal(err)
	}
	startAll()
	c.Eventually("the store to hold exactly the files of messages", func() string {
		if got := slices.Sorted(slices.Values(keys())); !slices.Equal(got, want) {
			return fmt.Sprintf("got %v, want %v", got, want)
		}
		return ""
	})
}

// load is the clients of runKills. They repeat each request, through any node, until it has an outcome.
type load struct {
	t      *testing.T
	nodes  []*testkit.Member
	turn   atomic.Uint32
	stop   atomic.Bool
	rounds chan struct{} // takes a value before each round, so that the load stays small

	mu   sync.Mutex
	kept []keptFile
}

type keptFile struct {
	token, room, content string
	offset               uint64
}

func (l *load) keep(k keptFile) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.kept = append(l.kept, k)
}

// awaitRounds lets n more rounds begin. The last ones are still running when it returns.
func (l *load) awaitRounds(n int) {
	for range n {
		select {
		case l.rounds <- struct{}{}:
		case <-time.After(testkit.LongTimeout):
			l.t.Fatal("the clients make no progress")
		}
	}
}

func (l *load) retry(what string, attempt func(base string) (r response, done bool)) response {
	deadline := time.Now().Add(testkit.LongTimeout)
	for pace := time.Tick(25 * time.Millisecond); ; <-pace {
		r, done := attempt(httpBase(l.nodes[int(l.turn.Add(1))%len(l.nodes)].URL))
		if done {
			return r
		}
		if time.Now().After(deadline) || l.t.Failed() {
			l.t.Errorf("%s: %+v", what, r)
			return r
		}
	}
}

func (l *load) call(token, format string, args ...any) *wire.Reply {
	text, reply := "{"+command(format, args...)+"}", &wire.Reply{}
	r := l.retry(text, func(base string) (response, bool) {
		r := fetch(l.t, http.MethodPost, base, wire.CommandPath, []byte(text), "Authorization", "Bearer "+token)
		return r, r.status != 0 && !strings.Contains(r.body, `"retryable":true`)
	})
	if r.status != http.StatusOK || wire.Decode([]byte(r.body), reply) != nil {
		l.t.Errorf("%s: %d %s", text, r.status, r.body)
	}
	return reply
}

func (l *load) put(ticket *wire.UploadReply, content string) {
	l.retry("PUT", func(base string) (response, bool) {
		r := put(l.t, base, ticket, content)
		return r, r.status == http.StatusOK || r.status == http.StatusPreconditionFailed
	})
}

func (l *load) run(token string, random *rand.Rand) {
	idle := time.Tick(20 * time.Millisecond)
	for round := 0; !l.stop.Load() && !l.t.Failed(); {
		select {
		case <-l.rounds:
			l.playRound(token, random, round)
			round++
		case <-idle:
		}
	}
}

// playRound uploads five files to a new room, so that the rounds reach many shards. Each file has a different fate.
func (l *load) playRound(token string, random *rand.Rand, round int) {
	room, ends := l.call(token, `"room.create":{NEW_ID,"kind":"team"}`).GetRoomCreate().GetRoom(), round%3 == 2
	other := l.call(token, `"room.create":{NEW_ID,"kind":"team"}`).GetRoomCreate().GetRoom()
	for _, fate := range random.Perm(5) {
		content := strings.Repeat(fmt.Sprint(random.Uint64()), 1+random.IntN(10_000))
		ticket := l.call(token, `"upload":{NEW_ID,"room":%q,"name":"f","size":%d}`, room, len(content)).GetUpload()
		if ticket == nil {
			return
		}
		if l.put(ticket, content); fate == 0 { // it is never sent
			continue
		}
		sent := l.call(token, `"send":{NEW_ID,"room":%q,"body":1,"files":[%q]}`, room, ticket.File.Id).GetSend()
		if fate == 1 {
			const forward = `"send":{NEW_ID,"room":%q,"body":1,"forward":{"room":%q,"offset":%d}}`
			copied := l.call(token, forward, other, room, sent.GetOffset()).GetSend()
			l.keep(keptFile{token, other, content, copied.GetOffset()})
		}
		if fate <= 2 {
			l.call(token, `"delete":{"room":%q,"offset":%d}`, room, sent.GetOffset())
		} else if !ends {
			l.keep(keptFile{token, room, content, sent.GetOffset()})
		}
		if fate == 2 { // a late copy of the upload arrives, perhaps after the deletion
			defer l.put(ticket, content)
		}
	}
	if ends {
		l.call(token, `"room.end":{NEW_ID,"room":%q}`, room)
	}
}

// The nodes of a cluster cannot share a directory, so one without a bucket rejects uploads.
func TestClusterNeedsABucket(t *testing.T) {
	t.Parallel()
	n := testkit.StartNode(t, node.Config{Dev: true, Bind: "127.0.0.1"})
	_, text := testkit.Request(t, node.DevSecret, testkit.APIURL(n)+"/v1/rooms/team:a/uploads", `{"name":"a","size":1}`)
	if !strings.Contains(text, "require the setting file-store") {
		t.Errorf("an upload got %s", text)
	}
}

func TestBucketSettingsAreChecked(t *testing.T) {
	const bucket = "https://s3.example/bucket"
	for want, cfg := range map[string]node.Config{
		"requires file-access-key":     {FileStore: bucket},
		"require file-store":           {FileAccessKey: "a", FileSecretKey: "b"},
		"file-store: must be a URL":    {FileStore: "s3://bucket", FileAccessKey: "a", FileSecretKey: "b"},
		"without credentials":          {FileStore: "https://a:b@s3.example/bucket"},
		"file-credentials: must be":    {FileStore: bucket, FileCredentials: "azure"},
		"backup-credentials: must be":  {BackupLocation: bucket, BackupCredentials: "azure"},
		"aws does not use":             {FileStore: bucket, FileCredentials: "aws", FileAccessKey: "a"},
		"file-public-url: must be":     {FilePublicURL: "chat.example"},
		"max-file-size: 6GiB is out":   {MaxFileSize: "6GiB"},
		`max-user-file-bytes: "10" is`: {MaxUserFileBytes: "10"},
	} {
		if err := cfg.Check(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}
