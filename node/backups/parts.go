package backups

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"regexp"
)

// MaxObject is the size at which a backup in a bucket continues in another object. Every store accepts that much.
const MaxObject = 4 << 30

// companion matches the suffix of each file that belongs to a backup.
var companion = regexp.MustCompile(`\.(sha256|manifest|files|part\d+)$`)

// partKey returns the key of a backup's part. The first has the number 0.
func partKey(key string, number int) string {
	if number == 0 {
		return key
	}
	return fmt.Sprintf("%s.part%05d", key, number)
}

// findParts sets the parts and the size of a listed backup.
func (c *Catalog) findParts(b *Backup) {
	for {
		size, ok := c.keys[partKey(b.Key, len(b.parts))]
		if !ok {
			return
		}
		b.addPart(size)
	}
}

func (b *Backup) addPart(size int64) {
	b.parts = append(b.parts, size)
	b.Size += size
}

// partKeys returns the objects that hold a backup's content.
func (b *Backup) partKeys() (keys []string) {
	for number := range b.parts {
		keys = append(keys, partKey(b.Key, number))
	}
	return keys
}

// putParts stores a backup's content in objects of at most limit bytes.
func (l *Location) putParts(ctx context.Context, b *Backup, content *bufio.Reader, limit int64) error {
	for {
		part := &io.LimitedReader{R: content, N: limit}
		if err := l.store.Put(ctx, partKey(b.Key, len(b.parts)), part); err != nil {
			return err
		}
		b.addPart(limit - part.N)
		switch _, err := content.Peek(1); {
		case err == io.EOF:
			return nil
		case err != nil:
			return err
		}
	}
}

// joinedParts is a store in which offsets run through all parts of one backup. A body ends with its part, and a
// download then asks again.
type joinedParts struct {
	store
	sizes []int64
}

func (j joinedParts) GetFrom(ctx context.Context, key string, offset int64) (io.ReadCloser, error) {
	number := 0
	for number < len(j.sizes)-1 && offset >= j.sizes[number] {
		offset -= j.sizes[number]
		number++
	}
	return j.store.GetFrom(ctx, partKey(key, number), offset)
}

func (l *Location) storeOf(b *Backup) store { return joinedParts{l.store, b.parts} }
