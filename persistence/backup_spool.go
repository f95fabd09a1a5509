package persistence

import (
	"bufio"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/klauspost/compress/s2"

	"muster/persistence/packed"
)

const (
	// directFiles is how many files of a chain are read without the spool.
	directFiles = 4
	// spoolBlockBytes limits a block in the spool, unless it has a single item.
	spoolBlockBytes = 4 << 10
)

// spool is a temporary file with the increments of a long chain. All files of a chain are read side by side, and each
// would otherwise hold a large block, a connection and the buffers of its decryption. The spool has small blocks, and
// is encrypted with keys that exist only in memory. Its blocks use S2, because zstd would take most of the time.
type spool struct {
	file *os.File
	out  *bufio.Writer
	size int64
}

// newSpool creates a spool in the first of dirs that allows it, or else in the temporary directory. It returns nil if
// that fails too, because a restore that needs more memory is better than none.
func newSpool(dirs []string) *spool {
	for _, dir := range append(dirs, os.TempDir()) {
		if file, err := os.CreateTemp(dir, "muster-chain-"); err == nil {
			_ = os.Remove(file.Name()) // so that a crash leaves nothing
			return &spool{file: file, out: bufio.NewWriterSize(file, 64<<10)}
		}
	}
	return nil
}

// close deletes the spool, which may be nil.
func (s *spool) close() {
	if s != nil {
		_ = s.file.Close()
		_ = os.Remove(s.file.Name()) // Windows cannot remove an open file
	}
}

// add reads a compressed backup from after its header to its end, and makes r continue from the copy.
func (s *spool) add(r *backupReader) error {
	key, iv := make([]byte, 32), make([]byte, aes.BlockSize)
	_, _ = rand.Read(key) // never fails
	block, err := aes.NewCipher(key)
	if err != nil {
		return err
	}
	out := &streamWriter{w: cipher.StreamWriter{S: cipher.NewCTR(block, iv), W: s.out}}
	copyErr := s.copyStream(out, r.in)
	if err := s.out.Flush(); err != nil { // also reports an earlier failure to write
		return fmt.Errorf("cannot keep a temporary copy of the increments in %s: %w", filepath.Dir(s.file.Name()), err)
	}
	if copyErr != nil {
		return r.blame(copyErr)
	}
	copied := cipher.StreamReader{S: cipher.NewCTR(block, iv), R: io.NewSectionReader(s.file, s.size, out.n)}
	r.in = &streamReader{r: bufio.NewReader(copied), version: r.in.version, mayHaveFiles: r.in.mayHaveFiles}
	r.decompress = decompressSpooled
	s.size += out.n
	return nil
}

func (s *spool) copyStream(out *streamWriter, in *streamReader) error {
	for groups := 0; ; {
		kind, payload, err := in.next()
		if err != nil {
			return err
		}
		switch kind {
		case chunkLast:
			manifest, err := in.readEnd(payload, groups)
			if err != nil {
				return err
			}
			return out.writeEnd(groups, manifest.withoutHashes())
		case chunkBlock:
			err = splitBlock(out, payload)
		case chunkEnd:
			groups++
			fallthrough
		default:
			err = out.chunk(kind, payload)
		}
		if err != nil {
			return err
		}
	}
}

// splitBlock writes a block as several small ones.
func splitBlock(out *streamWriter, compressed []byte) error {
	block, err := decompressBlock(compressed)
	for err == nil && len(block) > 0 {
		n := smallBlockSize(block)
		//lint:ignore SA1019 its successor, MinLZ, limits a block to 8 MiB
		out.buf = s2.Encode(out.buf[:cap(out.buf)], block[:n])
		err = out.chunk(chunkBlock, out.buf)
		block = block[n:]
	}
	return err
}

func decompressSpooled(compressed []byte) ([]byte, error) {
	block, err := s2.Decode(nil, compressed)
	if err != nil {
		return nil, damaged("a temporary copy of a block cannot be decompressed: %v", err)
	}
	return block, nil
}

// smallBlockSize returns the size of the items at the start of a block that belong in one block of the spool.
func smallBlockSize(block []byte) (size int) {
	for items := (packed.Reader{Rest: block}); len(items.Rest) > 0; {
		readItem(&items)
		if items.Bad {
			return len(block) // the reader reports it
		}
		end := len(block) - len(items.Rest)
		if size > 0 && end > spoolBlockBytes {
			break
		}
		size = end
	}
	return size
}
