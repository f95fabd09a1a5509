package persistence

import (
	"encoding/binary"
	"io"

	"github.com/klauspost/compress/zstd"
)

// blockBytes is the amount of data that is compressed as one block.
const blockBytes = 1 << 20

// backupEncoder writes a compressed backup (see manifest.go). It compresses and writes each block in the background
// while the caller fills the next, so the caller must call wait before abandoning it.
type backupEncoder struct {
	out      streamWriter
	zstd     *zstd.Encoder
	base     *Manifest // nil for a full backup
	manifest Manifest
	groups   int
	patches  bool // this is an increment of at least firstPatchFormat

	group     uint32
	inBase    map[chunkHash]int // the positions of the group's chunks in the base
	nextReuse int               // the position after the last reused chunk

	block, spare []byte
	writing      chan error // the result of the block being written, or nil
}

func newBlockEncoder() (*zstd.Encoder, error) {
	return zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1),
		zstd.WithWindowSize(blockBytes), zstd.WithEncoderCRC(false), zstd.WithAllLitEntropyCompression(true))
}

func newBackupEncoder(w io.Writer, origin BackupOrigin, base *Manifest, files *fileWriter) (*backupEncoder, error) {
	if base != nil {
		origin.Base = base.BackupRef
	}
	e := &backupEncoder{out: streamWriter{w: w}, base: base, inBase: map[chunkHash]int{}}
	e.manifest.BackupRef = BackupRef{ID: origin.ID, Cluster: origin.Cluster, TakenAt: origin.TakenAt}
	e.manifest.Positions, e.manifest.groups = map[uint32]LogPosition{}, map[uint32][]chunkHash{}
	if origin.Format >= firstPatchFormat {
		e.manifest.Marks = map[uint32]journalMark{}
	}
	e.patches = base != nil && origin.Format >= firstPatchFormat
	var err error
	e.zstd, err = newBlockEncoder()
	if err != nil {
		return nil, err
	}
	return e, e.out.beginCompressedBackup(origin, files)
}

func (e *backupEncoder) beginGroup(h groupHead) error {
	position := LogPosition{h.state.Generation, h.state.Applied}
	if err := e.base.checkNotOlder(h.group, position); err != nil {
		return err
	}
	e.manifest.Positions[h.group] = position
	if e.manifest.Marks != nil {
		e.manifest.Marks[h.group] = markOf(&h.state)
	}
	e.group, e.nextReuse = h.group, 0
	e.groups++
	clear(e.inBase)
	if e.base != nil {
		for position, hash := range e.base.groups[h.group] {
			e.inBase[hash] = position
		}
	}
	return e.out.chunk(chunkGroup, h.encode())
}

// findReusable returns the position of a chunk in the base, if the group's next chunk can refer to it.
func (e *backupEncoder) findReusable(hash chunkHash) (position int, ok bool) {
	position, ok = e.inBase[hash]
	return position, ok && position >= e.nextReuse
}

func (e *backupEncoder) canReuse(hash chunkHash) bool {
	_, ok := e.findReusable(hash)
	return ok
}

// reuse adds a chunk by reference if the base has it, and reports whether it did.
func (e *backupEncoder) reuse(hash chunkHash) bool {
	position, ok := e.findReusable(hash)
	if !ok {
		return false
	}
	e.block = binary.AppendUvarint(e.block, uint64(position-e.nextReuse)<<1|1)
	e.nextReuse = position + 1
	e.manifest.groups[e.group] = append(e.manifest.groups[e.group], hash)
	return true
}

// add adds the group's next chunk, by reference if possible.
func (e *backupEncoder) add(c chunk) error {
	if e.reuse(c.hash) {
		return nil
	}
	switch {
	case c.patch != nil && !e.patches:
		return fail(ErrInvalid, nil, "another node already has a higher cluster level; try again")
	case c.patch != nil:
		e.block = appendBytes(append(e.block, patchItem), c.patch.encode(uint64(e.nextReuse)))
		e.nextReuse = int(c.patch.to)
	case len(c.rows) == 0:
		return damaged("a chunk of group %d has no rows", e.group)
	default:
		e.block = append(binary.AppendUvarint(e.block, uint64(len(c.rows))<<1), c.rows...)
	}
	e.manifest.groups[e.group] = append(e.manifest.groups[e.group], c.hash)
	if len(e.block) < blockBytes {
		return nil
	}
	return e.flush()
}

// flush starts writing the current block.
func (e *backupEncoder) flush() error {
	if err := e.wait(); err != nil || len(e.block) == 0 {
		return err
	}
	if len(e.block) > maxChunk {
		return fail(ErrInvalid, nil, "group %d has a row that is too large for a backup", e.group)
	}
	block, done := e.block, make(chan error, 1)
	e.block, e.spare, e.writing = e.spare[:0], block, done
	go func() {
		e.out.buf = e.zstd.EncodeAll(block, e.out.buf[:0])
		done <- e.out.chunk(chunkBlock, e.out.buf)
	}()
	return nil
}

// wait returns when no block is being written.
func (e *backupEncoder) wait() error {
	done := e.writing
	if done == nil {
		return nil
	}
	e.writing = nil
	return <-done
}

func (e *backupEncoder) endGroup() error {
	if err := e.flush(); err != nil {
		return err
	}
	if err := e.wait(); err != nil {
		return err
	}
	return e.out.chunk(chunkEnd, nil)
}

// finish ends the backup with its manifest.
func (e *backupEncoder) finish(noHashes bool) error {
	if noHashes && e.patches {
		return e.out.writeEnd(e.groups, e.manifest.withoutHashes())
	}
	return e.out.writeEnd(e.groups, &e.manifest)
}

// writeEnd writes all that follows the groups and files of a compressed backup.
func (s *streamWriter) writeEnd(groups int, manifest *Manifest) error {
	if err := s.chunk(chunkLast, binary.AppendUvarint(nil, uint64(groups))); err != nil {
		return err
	}
	length, err := manifest.WriteTo(s.w)
	s.n += length
	if err != nil {
		return err
	}
	return s.write(binary.BigEndian.AppendUint64(nil, uint64(length)))
}
