package filestore

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/errgroup"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/internal/repeats"
)

const (
	// A download URL is signed at a multiple of downloadStep, and lasts for two steps. Equal URLs let browsers cache.
	downloadStep = 5 * time.Minute

	sizesTimeout  = 4 * time.Second // for all files of a message; a request to the HTTP API has 10 s
	deleteTimeout = 10 * time.Second
	deleteWorkers = 8
	deleteBacklog = 1024 // batches; further ones fail, and their actors repeat them later
)

// Backend is a place for objects: a *Bucket or a *Directory.
type Backend interface {
	// sign returns the URL for a request.
	sign(g grant) string
	// size returns the size of an object, or 0 if there is none.
	size(ctx context.Context, key string) (uint64, error)
	// remove deletes an object durably. It succeeds if there is none.
	remove(ctx context.Context, key string) error
}

// grant is a request that a signed URL permits.
type grant struct {
	method, key string
	from        time.Time
	lasts       time.Duration
	mediaType   string
	size        uint64 // for PUT
	disposition string // for GET
}

// Config configures a Store. All fields are required.
type Config struct {
	Backend Backend
	MaxSize uint64 // of a client's file
	Now     func() time.Time
	Log     *slog.Logger
}

// Store implements request.FileStore and prometheus.Collector. It is safe for concurrent use.
type Store struct {
	*prometheus.CounterVec
	cfg      Config
	warnings repeats.Filter

	batches chan batch
	ctx     context.Context
	stop    context.CancelFunc
	workers sync.WaitGroup
}

type batch struct {
	keys []string
	done func(succeeded int)
}

// New starts a store. It sends no request, so a node starts even while its bucket is down.
func New(cfg Config) *Store {
	s := &Store{
		cfg: cfg, warnings: repeats.Filter{Interval: time.Minute, MaxKeys: 1}, batches: make(chan batch, deleteBacklog),
	}
	s.CounterVec = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "muster_files_operations_total",
		Help: "Operations on the file store, by operation and outcome. Only a local store sees uploads and downloads.",
	}, []string{"operation", "outcome"})
	for _, operation := range []string{"check", "delete", "upload", "download"} {
		s.WithLabelValues(operation, "ok")
		s.WithLabelValues(operation, "error")
	}
	s.ctx, s.stop = context.WithCancel(context.Background())
	for range deleteWorkers {
		s.workers.Go(s.runDeletions)
	}
	return s
}

// Close abandons the pending deletions and waits for the workers.
func (s *Store) Close() {
	s.stop()
	s.workers.Wait()
	if b, ok := s.cfg.Backend.(*Bucket); ok {
		b.client.CloseIdleConnections()
	}
}

// MaxSize returns the largest file that a client may upload.
func (s *Store) MaxSize() uint64 { return s.cfg.MaxSize }

// SignUpload returns a copy of a reply with its URL and headers. The URL permits only the declared size, and cannot
// replace an object.
func (s *Store) SignUpload(app, room string, reply *wire.UploadReply) *wire.UploadReply {
	f, expires := reply.File, time.UnixMilli(int64(reply.ExpiresAt)).Truncate(time.Second)
	g := grant{
		method: "PUT", key: link.FileKey(app, room, f.Id), from: expires.Add(-link.UploadWindow),
		lasts: link.UploadWindow, mediaType: servedType(f.Type), size: f.Size,
	}
	return &wire.UploadReply{
		File: f, Url: s.cfg.Backend.sign(g), ExpiresAt: uint64(expires.UnixMilli()),
		Headers: []*wire.UploadHeader{{Name: "Content-Type", Value: g.mediaType}, {Name: "If-None-Match", Value: "*"}},
	}
}

// SignDownload returns a copy of a reply with its URLs.
func (s *Store) SignDownload(app, room string, reply *wire.DownloadReply) *wire.DownloadReply {
	g := grant{method: "GET", from: s.cfg.Now().Truncate(downloadStep), lasts: 2 * downloadStep}
	signed := &wire.DownloadReply{ExpiresAt: uint64(g.from.Add(g.lasts).UnixMilli())}
	for _, unsigned := range reply.Files {
		f := unsigned.File
		g.key, g.mediaType, g.disposition = link.FileKey(app, room, f.Id), servedType(f.Type), disposition(f)
		signed.Files = append(signed.Files, &wire.DownloadLink{File: f, Url: s.cfg.Backend.sign(g)})
	}
	return signed
}

// Sizes returns the size of each file's object, or 0 if there is none.
func (s *Store) Sizes(app, room string, files []*wire.Attachment) ([]uint64, error) {
	ctx, cancel := context.WithTimeout(s.ctx, sizesTimeout)
	defer cancel()
	var checks errgroup.Group
	sizes := make([]uint64, len(files))
	for i, f := range files {
		checks.Go(func() (err error) {
			sizes[i], err = s.cfg.Backend.size(ctx, link.FileKey(app, room, f.Id))
			return s.record("check", err)
		})
	}
	return sizes, checks.Wait()
}

// Delete implements actors.Config.DeleteFiles.
func (s *Store) Delete(keys []string, done func(succeeded int)) {
	select {
	case s.batches <- batch{keys, done}:
	default:
		done(0)
	}
}

func (s *Store) runDeletions() {
	for {
		select {
		case b := <-s.batches:
			succeeded := 0
			for succeeded < len(b.keys) && s.remove(b.keys[succeeded]) == nil {
				succeeded++
			}
			b.done(succeeded)
		case <-s.ctx.Done():
			return
		}
	}
}

func (s *Store) remove(key string) error {
	ctx, cancel := context.WithTimeout(s.ctx, deleteTimeout)
	defer cancel()
	return s.record("delete", s.cfg.Backend.remove(ctx, key))
}

// record counts an operation and returns its error.
func (s *Store) record(operation string, err error) error {
	if err == nil {
		s.WithLabelValues(operation, "ok").Inc()
	} else if s.ctx.Err() == nil {
		s.WithLabelValues(operation, "error").Inc()
		if _, ok := s.warnings.Allow(""); ok {
			s.cfg.Log.Warn("file-store: operation failed", "operation", operation, "error", err)
		}
	}
	return err
}
