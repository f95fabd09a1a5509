package storage

import (
	"context"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/time/rate"

	"muster/internal/bucket"
	"muster/node"
	"muster/node/backups"
	"muster/persistence"
	"muster/test/testkit"
	"muster/test/testkit/wait"
)

// BenchmarkBucket measures what faults and restarts cost with SeaweedFS. The full backup needs a multipart upload.
func BenchmarkBucket(b *testing.B) {
	s := newChatSite(b, "current", 1500, 200)
	store := newMeteredBucket(b, testkit.StartS3(b), "faults")
	s.measureFailedCompletions(store)
	s.measureRestart(store)
	s.measureOutage(store)
	s.measureSlowFullBackup(newMeteredBucket(b, store.s3, "parts"))
}

// meteredBucket is a proxy before a bucket that counts traffic and injects faults.
type meteredBucket struct {
	s3     *testkit.S3
	prefix string
	config bucket.Config // leads through the proxy

	uploaded, downloaded atomic.Int64 // bytes of objects
	listed, listings     atomic.Int64 // bytes and requests

	failCompletions atomic.Int64                 // how many more get an error inside a 200
	uploadRate      atomic.Pointer[rate.Limiter] // of full backups
	outageAt        atomic.Int64                 // the value of downloaded at which an outage begins
	outageUntil     atomic.Int64                 // Unix ms
}

const outage = time.Minute

func newMeteredBucket(b *testing.B, s3 *testkit.S3, prefix string) *meteredBucket {
	m := &meteredBucket{s3: s3, prefix: prefix, config: s3.Config(prefix)}
	target, _ := url.Parse(m.config.URL)
	forward := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: target.Host})
	forward.Transport = &http.Transport{DisableKeepAlives: true, DisableCompression: true}
	forward.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)
	forward.ModifyResponse = func(r *http.Response) error {
		r.Body = meter{r.Body, func(n int) error { return m.countResponse(r.Request, n) }}
		return nil
	}
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !m.injectFault(w, r) {
			m.countRequest(r)
			forward.ServeHTTP(w, r)
		}
	}))
	b.Cleanup(proxy.Close)
	m.config.URL = proxy.URL + target.Path
	return m
}

// meter passes the size of each read to count, which can fail it.
type meter struct {
	io.ReadCloser
	count func(n int) error
}

func (m meter) Read(p []byte) (int, error) {
	n, err := m.ReadCloser.Read(p)
	if failure := m.count(n); failure != nil {
		return n, failure
	}
	return n, err
}

func (m *meteredBucket) injectFault(w http.ResponseWriter, r *http.Request) bool {
	switch {
	case time.Now().UnixMilli() < m.outageUntil.Load():
		w.WriteHeader(http.StatusServiceUnavailable)
	case r.Method == http.MethodPost && r.URL.Query().Has("uploadId") && m.failCompletions.Add(-1) >= 0:
		_, _ = io.WriteString(w, " <Error><Code>InternalError</Code></Error>")
	default:
		return false
	}
	return true
}

func (m *meteredBucket) countRequest(r *http.Request) {
	if r.URL.Query().Has("list-type") {
		m.listings.Add(1)
	}
	if r.Method != http.MethodPut || !strings.Contains(r.URL.Path, "-full.backup") || r.ContentLength == 0 {
		return
	}
	r.Body = meter{r.Body, func(n int) error {
		m.uploaded.Add(int64(n))
		if limit := m.uploadRate.Load(); limit != nil {
			return limit.WaitN(r.Context(), n)
		}
		return nil
	}}
}

func (m *meteredBucket) countResponse(r *http.Request, n int) error {
	switch {
	case r.Method != http.MethodGet:
	case r.URL.RawQuery != "":
		m.listed.Add(int64(n))
	default:
		total := m.downloaded.Add(int64(n))
		if at := m.outageAt.Load(); at != 0 && total >= at && m.outageAt.CompareAndSwap(at, 0) {
			m.outageUntil.Store(time.Now().Add(outage).UnixMilli())
			return io.ErrUnexpectedEOF
		}
	}
	return nil
}

// objects returns the size of each object whose key contains a text, without passing the proxy.
func (m *meteredBucket) objects(s *chatSite, text string) (sizes []int64, total int64) {
	direct := bucket.New(m.s3.Config(m.prefix))
	defer direct.Close()
	for o, err := range direct.List(s.b.Context(), "backups/") {
		s.check(err)
		if strings.Contains(o.Key, text) {
			sizes = append(sizes, o.Size)
			total += o.Size
		}
	}
	return sizes, total
}

// startWithBucket starts the server, and waits until it knows of a backup.
func (s *chatSite) startWithBucket(m *meteredBucket, interval string) {
	s.start("--backup-location", m.config.URL, "--backup-interval", interval,
		"--backup-access-key", testkit.S3AccessKey, "--backup-secret-key", testkit.S3SecretKey,
		"--backup-recipient", s.identity.Recipient().String())
	s.await("a backup", func() bool {
		return strings.Contains(testkit.Call(s.b, s.api, node.ClusterPath, ""), "last_at")
	})
}

func (s *chatSite) await(what string, done func() bool) {
	if !wait.Within(3*time.Minute, done) {
		s.b.Fatalf("timed out waiting for %s:\n%s", what, s.server.Output())
	}
}

// measureFailedCompletions fails CompleteMultipartUpload five times, and then writes a chain of ten files.
func (s *chatSite) measureFailedCompletions(m *meteredBucket) {
	m.failCompletions.Store(5)
	s.startWithBucket(m, "1s")
	defer s.stop()
	if m.failCompletions.Load() >= 0 {
		s.b.Fatal("no multipart upload was completed")
	}
	_, stored := m.objects(s, "-full.backup")
	s.b.ReportMetric(float64(stored)/1e6, "full-MB")
	s.b.ReportMetric(float64(m.uploaded.Load())/float64(stored), "uploaded/stored")
	s.await("ten backups", func() bool {
		s.sendMessages()
		sums, _ := m.objects(s, ".sha256")
		return len(sums) >= 10
	})
}

// measureRestart counts what the server reads until it has found its chain and stopped again.
func (s *chatSite) measureRestart(m *meteredBucket) {
	m.downloaded.Store(0)
	m.listed.Store(0)
	m.listings.Store(0)
	s.startWithBucket(m, "1h")
	s.stop()
	s.b.ReportMetric(float64(m.listings.Load()), "restart-listings")
	s.b.ReportMetric(float64(m.listed.Load()), "restart-listed-B")
	s.b.ReportMetric(float64(m.downloaded.Load()), "restart-downloaded-B")
}

// measureOutage compares a restore with one whose download breaks at 83 %, and then gets only 503s for a minute.
func (s *chatSite) measureOutage(m *meteredBucket) {
	key := filepath.Join(s.b.TempDir(), "key")
	s.check(os.WriteFile(key, []byte(s.identity.String()), 0o600))
	restore := func() (downloaded int64, took time.Duration) {
		m.downloaded.Store(0)
		began := time.Now()
		s.run("restore", m.config.URL, "--identity", key, "--data", s.b.TempDir())
		return m.downloaded.Load(), time.Since(began)
	}
	needed, undisturbed := restore()
	m.outageAt.Store(needed * 83 / 100)
	downloaded, took := restore()
	s.b.ReportMetric(float64(downloaded)/float64(needed), "downloaded/needed")
	s.b.ReportMetric(undisturbed.Seconds(), "restore-s")
	s.b.ReportMetric(took.Seconds(), "restore-with-outage-s")
}

// storeCluster backs up a data directory, so that a scheduler can run with a smaller limit than a server's.
type storeCluster struct {
	store  *persistence.Store
	groups []uint32
}

func (storeCluster) Leads() bool                   { return true }
func (storeCluster) Confirm(context.Context) error { return nil }
func (storeCluster) SeriesKey() ([]byte, error)    { return []byte("series"), nil }

func (c storeCluster) WriteBackup(ctx context.Context, w io.Writer, base *persistence.Manifest) error {
	return c.store.WriteBackup(ctx, w, persistence.BackupPlan{Base: base, Groups: c.groups, NoHashes: true})
}

// measureSlowFullBackup uploads the second full backup at 1 MB/s, in objects of 4 MB, with an interval of 2 s.
func (s *chatSite) measureSlowFullBackup(m *meteredBucket) {
	quiet := slog.New(slog.DiscardHandler)
	store, err := persistence.Open(s.data, persistence.Options{Logger: quiet})
	s.check(err)
	defer store.Close()
	groups, err := store.Groups()
	s.check(err)
	location, err := backups.Open(m.config)
	s.check(err)
	defer location.Close()
	scheduler := backups.NewScheduler(backups.Config{
		Location: location, Interval: 2 * time.Second, FullInterval: 10 * time.Second, Keep: time.Hour, MaxObject: 4e6,
		Cluster: storeCluster{store, groups}, ClusterID: store.Identity().Cluster, Now: time.Now, Log: quiet,
	})
	ctx, stop := context.WithCancel(s.b.Context())
	var running sync.WaitGroup
	running.Go(func() { scheduler.Run(ctx) })
	defer running.Wait()
	defer stop()

	s.await("a full backup", func() bool { return scheduler.Status().FullKey != "" })
	first := scheduler.Status().FullKey
	m.uploadRate.Store(rate.NewLimiter(1e6, 1<<20))
	s.await("the slow full backup", func() bool { return scheduler.Status().FullKey != first })
	finished := time.Now()
	catalog, err := location.List(ctx)
	s.check(err)
	chains := catalog.Chains()
	began := chains[1][0].At
	var longest time.Duration // without a new increment, while the full backup was written
	previous := began
	for _, increment := range chains[0] {
		if increment.At.After(began) {
			longest = max(longest, increment.At.Sub(previous))
			previous = increment.At
		}
	}
	longest = max(longest, finished.Sub(previous))
	sizes, _ := m.objects(s, chains[1][0].Key)
	s.b.ReportMetric(finished.Sub(began).Seconds(), "slow-full-s")
	s.b.ReportMetric(longest.Seconds(), "longest-gap-s")
	s.b.ReportMetric(float64(slices.Max(sizes))/1e6, "largest-object-MB")
}
