package files

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"muster/internal/bucket"
	"muster/test/testkit"
)

// testBucketClient runs package bucket against a real store.
func testBucketClient(t *testing.T, s3 *testkit.S3) {
	b, ctx := bucket.New(s3.Config("client/a")), t.Context()
	defer b.Close()
	large := make([]byte, 17<<20) // two parts
	rand.NewChaCha8([32]byte{}).Read(large)
	for key, want := range map[string][]byte{"x/large": large, "x/a b+é%": []byte("small"), "empty": nil} {
		if err := b.Put(ctx, key, bytes.NewReader(want)); err != nil {
			t.Fatal(err)
		}
		body, err := b.Get(ctx, key)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := io.ReadAll(body); err != nil || !bytes.Equal(got, want) {
			t.Errorf("%s: got %d of %d bytes, %v", key, len(got), len(want), err)
		}
		body.Close()
	}
	for _, start := range []io.Reader{strings.NewReader("a"), bytes.NewReader(large)} {
		err := b.Put(ctx, "x/broken", io.MultiReader(start, iotest.ErrReader(io.ErrUnexpectedEOF)))
		if uploads, listed := b.Uploads(ctx, "x/"); err != io.ErrUnexpectedEOF || listed != nil || len(uploads) > 0 {
			t.Errorf("a broken body: %v, and leaves %v, %v", err, uploads, listed)
		}
	}
	var keys []string
	for o, err := range b.List(ctx, "x/") {
		if keys = append(keys, o.Key); err != nil || o.Size == 0 || o.Modified.IsZero() {
			t.Fatal(o, err)
		}
	}
	if !slices.Equal(keys, []string{"x/a b+é%", "x/large"}) {
		t.Errorf("listed %q", keys)
	}
	if err := errors.Join(b.Delete(ctx, "x/large"), b.Delete(ctx, "x/large")); err != nil {
		t.Error(err)
	}
	if _, err := b.Get(ctx, "x/large"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("after a deletion: %v", err)
	}
}
