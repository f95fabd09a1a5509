package persistence

import (
	"bytes"
	"errors"
	"io"
	"sync"

	"github.com/klauspost/compress/zstd"

	"muster/persistence/packed"
)

// BackupFile is a backup to read. Its name appears in errors.
type BackupFile struct {
	Name string
	io.Reader
}

// BackupFileError names the file that caused an error.
type BackupFileError struct {
	Name string
	Err  error
}

func (e *BackupFileError) Error() string { return e.Name + ": " + e.Err.Error() }
func (e *BackupFileError) Unwrap() error { return e.Err }

// chunkBase supplies the chunks and files that an incremental backup reuses. Callers ask in ascending order.
type chunkBase interface {
	chunkAt(group uint32, position uint64) (c chunk, ok bool, err error)
	fileAt(position uint64) (f backedUpFile, ok bool, err error)
}

var blockDecoder = sync.OnceValues(func() (*zstd.Decoder, error) {
	return zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(maxChunk))
})

// backupReader reads a backup of either version from start to end. The reader of an incremental backup takes reused
// chunks from its base, so a chain is read in one pass, with one block of each file in memory.
type backupReader struct {
	name   string
	in     *streamReader
	origin BackupOrigin
	base   chunkBase

	decompress func(block []byte) ([]byte, error)

	manifest *Manifest // is filled with what has been read; may be nil
	spool    *spool    // of the chain that this file starts; may be nil

	seen   map[uint32]bool
	digest *chunkDigest // to compare with the manifest
	done   bool

	head      groupHead     // of the current group
	inGroup   bool          // whether that group has more to read
	position  uint64        // of its next chunk
	nextReuse uint64        // the position in the base after the last reused chunk
	leftover  []byte        // the rows of that chunk that follow the last patch
	items     packed.Reader // the unread part of the current block

	files fileReader
}

func openBackup(file BackupFile) (r *backupReader, err error) {
	r = &backupReader{
		name: file.Name, in: &streamReader{r: file.Reader}, seen: map[uint32]bool{}, digest: newChunkDigest(),
		decompress: decompressBlock,
	}
	r.origin, err = r.in.origin()
	return r, r.blame(err)
}

// blame attributes an error to this file.
func (r *backupReader) blame(err error) error {
	if err == nil {
		return nil
	}
	return &BackupFileError{Name: r.name, Err: err}
}

func (r *backupReader) compressed() bool { return r.in.compressed() }

// nextGroup skips the rest of the current group and reads the next head. It returns false at the attachments, or
// once it has checked the end of the file.
func (r *backupReader) nextGroup() (ok bool, err error) {
	if r.inGroup {
		if err := r.chunks(func(chunk) error { return nil }); err != nil {
			return false, err
		}
	}
	if r.done || r.files.open {
		return false, nil
	}
	kind, payload, err := r.in.next()
	switch {
	case err != nil:
	case kind == chunkGroup:
		err = r.beginGroup(payload)
	case kind == chunkFiles && r.in.mayHaveFiles:
		r.files.open = true
	case kind == chunkLast:
		r.done, err = true, r.checkEnd(payload)
	default:
		err = damaged("unexpected chunk %q between groups", kind)
	}
	return err == nil && !r.done && !r.files.open, r.blame(err)
}

func (r *backupReader) beginGroup(payload []byte) error {
	h, err := decodeGroupHead(payload, true)
	if err != nil {
		return err
	}
	if r.seen[h.group] || r.compressed() && h.group < r.head.group {
		return damaged("group %d appears twice or out of order", h.group)
	}
	r.seen[h.group] = true
	r.head, r.inGroup, r.position, r.nextReuse = h, true, 0, 0
	r.leftover = nil
	return nil
}

func (r *backupReader) checkEnd(last []byte) error {
	m, err := r.in.readEnd(last, len(r.seen))
	if m == nil {
		return err
	}
	if !bytes.Equal(m.withoutHashes().Digest, r.digest.Sum(nil)) || m.ID != r.origin.ID {
		return damaged("the rows do not match the manifest")
	}
	if r.manifest != nil {
		r.manifest.BackupRef = m.BackupRef
		r.manifest.Positions = m.Positions
		r.manifest.Marks = m.Marks
	}
	return nil
}

// drain reads and checks the rest of the file.
func (r *backupReader) drain() error {
	for {
		if _, ok, err := r.nextFile(); !ok {
			return err
		}
	}
}

// nextChunk returns the next chunk of the current group of a compressed backup.
func (r *backupReader) nextChunk() (c chunk, ok bool, err error) {
	for r.inGroup && len(r.items.Rest) == 0 {
		if err := r.readBlock(); err != nil {
			return chunk{}, false, r.blame(err)
		}
	}
	if !r.inGroup {
		return chunk{}, false, nil
	}
	switch item, payload := readItem(&r.items); {
	case item != patchItem && item&1 == 0:
		c, ok = newChunk(payload), len(payload) > 0
	case r.base == nil:
	case item == patchItem:
		c, ok, err = r.readPatch(payload)
	default:
		r.leftover = nil
		r.nextReuse += item>>1 + 1
		c, ok, err = r.base.chunkAt(r.head.group, r.nextReuse-1)
	}
	if err != nil {
		return chunk{}, false, err
	}
	if !ok {
		return chunk{}, false, r.blame(damaged("a chunk of group %d is missing", r.head.group))
	}
	r.position++
	r.addToDigest(r.head.group, c.hash)
	return c, true, nil
}

// readItem returns the number that starts a block's next item, and the item's rows or patch.
func readItem(items *packed.Reader) (item uint64, payload []byte) {
	item = items.Uvarint()
	if item == patchItem {
		payload = items.Bytes()
	} else if item&1 == 0 {
		payload = items.Take(item >> 1)
	}
	if len(items.Rest) == 0 {
		items.Rest = nil // releases the block
	}
	return item, payload
}

func (r *backupReader) addToDigest(group uint32, hash chunkHash) {
	r.digest.add(group, hash)
	if r.manifest != nil {
		r.manifest.groups[group] = append(r.manifest.groups[group], hash)
	}
}

// readBlock decompresses the next block, or reaches the end of the group.
func (r *backupReader) readBlock() error {
	kind, payload, err := r.in.next()
	switch {
	case err != nil:
		return err
	case kind == chunkEnd:
		r.inGroup = false
		return nil
	case kind != chunkBlock:
		return damaged("unexpected chunk %q in the rows of a group", kind)
	}
	block, err := r.decompress(payload)
	r.items = packed.Reader{Rest: block}
	r.releaseBuffer()
	return err
}

// releaseBuffer frees a large read buffer of an increment, of which a chain can have hundreds.
func (r *backupReader) releaseBuffer() {
	if r.base != nil && r.in.buf.Cap() > spoolBlockBytes {
		r.in.buf = bytes.Buffer{}
	}
}

func decompressBlock(compressed []byte) ([]byte, error) {
	decoder, err := blockDecoder()
	if err != nil {
		return nil, err
	}
	block, err := decoder.DecodeAll(compressed, nil)
	if err != nil {
		return nil, damaged("a block cannot be decompressed: %v", err)
	}
	return block, nil
}

// chunkAt implements chunkBase.
func (r *backupReader) chunkAt(group uint32, position uint64) (c chunk, ok bool, err error) {
	for len(r.seen) == 0 || r.head.group < group {
		if ok, err := r.nextGroup(); !ok {
			return chunk{}, false, err
		}
	}
	for r.head.group == group && r.position <= position {
		if c, ok, err := r.nextChunk(); !ok || r.position > position {
			return c, ok, err
		}
	}
	return chunk{}, false, nil
}

// chunks visits the remaining chunks of the current group.
func (r *backupReader) chunks(visit func(chunk) error) error {
	if !r.compressed() {
		return r.cutRows(visit)
	}
	for {
		c, ok, err := r.nextChunk()
		if !ok {
			return err
		}
		if err := visit(c); err != nil {
			return err
		}
	}
}

// cutRows cuts the current group of an uncompressed backup into chunks.
func (r *backupReader) cutRows(visit func(chunk) error) error {
	var c chunker
	err := r.rows(func(key, value []byte) error {
		if c.add(key, value) {
			return visit(c.cut())
		}
		return nil
	})
	if err != nil || len(c.rows) == 0 {
		return err
	}
	return visit(c.cut())
}

// rows visits the rows of the current group in ascending order.
func (r *backupReader) rows(put func(key, value []byte) error) error {
	var putErr error
	d := rowDecoder{stream: r.in, put: func(key, value []byte) error {
		putErr = put(key, value)
		return putErr
	}}
	var err error
	if r.compressed() {
		err = r.chunks(func(c chunk) error {
			if c.patch != nil { // the other rows are in a base that is not at hand
				return d.decode(c.patch.rows)
			}
			return d.decode(c.rows)
		})
	} else {
		r.inGroup, err = false, r.in.rows(d.put)
	}
	if _, named := errors.AsType[*BackupFileError](err); named || putErr != nil {
		return err
	}
	return r.blame(err)
}

// CopyBackup copies a backup from r to w and checks that it arrives complete, without decompressing it. After each
// group it calls progress with the number of groups so far. The summary does not count rows.
func CopyBackup(w io.Writer, r io.Reader, progress func(groups int)) (sum Summary, err error) {
	in := &streamReader{r: io.TeeReader(r, w)}
	if sum.BackupOrigin, err = in.anyOrigin(); err != nil {
		return sum, err
	}
	for {
		switch kind, payload, err := in.next(); {
		case err != nil:
			return sum, err
		case kind == chunkEnd:
			sum.Groups++
			progress(sum.Groups)
		case kind == chunkFilesEnd:
			sum.FileTotals = decodeFileTotals(payload)
		case kind == chunkLast:
			_, err := in.readEnd(payload, sum.Groups)
			return sum, err
		}
	}
}
