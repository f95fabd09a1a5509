package backups

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"math"
	"path"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"muster/persistence"
)

// manifestPurpose ties a manifest to its backup and to the recipients, so that new recipients start a new chain.
func (s *Scheduler) manifestPurpose(b *Backup) string { return b.Key + " " + s.cfg.Recipients.text }

// readManifest returns the list of chunks that an increment of b needs. It returns nil if that is gone or unusable.
func (r *round) readManifest(ctx context.Context, b *Backup) (*persistence.Manifest, error) {
	if b == nil {
		return nil, nil
	}
	if _, ok := r.catalog.keys[b.Key+manifestSuffix]; !ok {
		return nil, nil
	}
	sealed, err := r.cfg.Location.readFile(ctx, b.Key+manifestSuffix)
	if err != nil {
		return nil, err
	}
	encoded, err := r.series.open(sealed, r.manifestPurpose(b))
	if err != nil {
		return nil, nil
	}
	m, _ := persistence.DecodeManifest(bytes.NewReader(encoded)) // nil if a later release wrote it
	if m != nil {
		m.File = path.Base(b.Key)
	}
	return m, nil
}

// write stores a backup, which is an increment if base is not nil. It counts only once its checksum is stored, after
// the rows were verified and the file was read back.
func (r *round) write(ctx context.Context, base *Backup,
	baseManifest *persistence.Manifest) (*Backup, *persistence.Manifest, error) {
	began := r.cfg.Now()
	l := r.cfg.Location
	b := &Backup{
		Series: r.series.ID, Cluster: r.cfg.ClusterID, ID: strings.ToLower(rand.Text()[:12]),
		Encrypted: len(r.cfg.Recipients.keys) > 0, base: base,
	}
	if base != nil {
		b.BaseID = base.ID
	}
	patient := r.withPatience(ctx)
	manifest, sum, err := r.storeBackup(patient, b, baseManifest)
	if err == nil {
		r.copyFiles(ctx, copyWait)
		err = r.cfg.Cluster.Confirm(ctx)
	}
	if err != nil {
		if len(b.parts) > 0 {
			_ = l.deleteKeys(ctx, append(b.partKeys(), b.Key+manifestSuffix)) // otherwise a later round does
		}
		return nil, nil, err
	}
	line := fmt.Sprintf("%s  %s\n", sum, path.Base(b.Key)) // as sha256sum writes it
	if err := l.store.Put(patient, b.Key+checksumSuffix, strings.NewReader(line)); err != nil {
		return nil, nil, failed(err)
	}
	r.cfg.Log.Info("backup written and verified", "file", b.Key, "bytes", b.Size,
		"took", r.cfg.Now().Sub(began).Round(time.Millisecond))
	manifest.File = path.Base(b.Key)
	return b, manifest, nil
}

// storeBackup uploads a backup, reads it back, and adds its manifest and its list of attachments.
func (r *round) storeBackup(ctx context.Context, b *Backup,
	base *persistence.Manifest) (manifest *persistence.Manifest, sum string, err error) {
	var named []string
	addFile := func(file string) { named = append(named, file) }
	manifest, sum, err = r.upload(ctx, b, base, func(key, value []byte) error {
		if r.source == nil {
			return nil
		}
		return r.source.Named(key, value, addFile)
	})
	if err != nil {
		return nil, "", err
	}
	if err := r.cfg.Location.checkSum(ctx, b, sum, nil); err != nil {
		return nil, "", blame(b.Key, err)
	}
	var encoded bytes.Buffer
	if _, err := manifest.WriteTo(&encoded); err != nil {
		return nil, "", err
	}
	sealed := r.series.seal(encoded.Bytes(), r.manifestPurpose(b))
	err = failed(r.cfg.Location.store.Put(ctx, b.Key+manifestSuffix, bytes.NewReader(sealed)))
	if err == nil && r.source != nil {
		err = r.term.copier.add(ctx, r.files(), b, named)
	}
	return manifest, sum, err
}

// upload streams a backup from the cluster through verification and encryption to the location, and visits its new
// rows. It completes b, and returns the backup's manifest and checksum.
func (s *Scheduler) upload(ctx context.Context, b *Backup, base *persistence.Manifest,
	visit func(key, value []byte) error) (*persistence.Manifest, string, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	var stages errgroup.Group
	defer stages.Wait()
	defer cancel(nil)
	// stage runs a function that fills a pipe. The first error is the cause of ctx, and ends all stages.
	stage := func(fill func(io.Writer) error) *bufio.Reader {
		r, w := io.Pipe()
		context.AfterFunc(ctx, func() { w.CloseWithError(errAborted) })
		stages.Go(func() error {
			if err := fill(w); err != nil {
				cancel(err)
				return w.CloseWithError(errAborted)
			}
			return w.Close()
		})
		return bufio.NewReaderSize(r, 64<<10)
	}
	plain := stage(func(w io.Writer) error { return s.cfg.Cluster.WriteBackup(ctx, w, base) })
	if _, err := plain.Peek(1); err != nil {
		return nil, "", cmp.Or(context.Cause(ctx), err)
	}
	// The shards are captured before the first byte, so the backup holds nothing from after its time.
	b.At = s.cfg.Now().Add(time.Millisecond).Truncate(time.Millisecond).UTC()
	if b.base != nil && !b.At.After(b.base.At) { // the clock of the previous node was ahead
		b.At = b.base.At.Add(time.Millisecond)
	}
	b.Key = b.buildKey()
	hash := sha256.New()
	var manifest *persistence.Manifest // not a named result, because the stage can outlast a failed upload
	file := stage(func(w io.Writer) error {
		encrypted, err := s.cfg.Recipients.encrypt(io.MultiWriter(w, hash))
		if err != nil {
			return err
		}
		manifest, err = persistence.ScanAgainst(persistence.BackupFile{
			Name: "the new backup", Reader: io.TeeReader(plain, encrypted),
		}, base, visit)
		if err != nil {
			return err
		}
		return encrypted.Close()
	})
	limit := cmp.Or(s.cfg.MaxObject, math.MaxInt64)
	if err := s.cfg.Location.putParts(ctx, b, file, limit); err != nil {
		return nil, "", cmp.Or(context.Cause(ctx), failed(err))
	}
	return manifest, fmt.Sprintf("%x", hash.Sum(nil)), nil
}

var errAborted = errors.New("the backup was aborted")
