package bucket

import (
	"bytes"
	"context"
	"crypto/md5"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"io/fs"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"
)

// An object has at most 10,000 parts. Cloudflare R2 requires parts of equal size, so the size changes only after
// 78 GiB, which permits 700 GiB elsewhere.
const (
	partSize      = 16 << 20
	largePartSize = 128 << 20
	smallParts    = 5000
)

// Put stores everything that body yields as an object, which replaces any earlier one. The object appears only when it
// is complete: if body fails, Put returns that error and stores nothing. It holds one part of 16 MiB in memory.
func (b *Bucket) Put(ctx context.Context, key string, body io.Reader) error {
	return b.put(ctx, key, body, partSize)
}

func (b *Bucket) put(ctx context.Context, key string, body io.Reader, size int) error {
	buffer, err := readPart(body, make([]byte, 0, bytes.MinRead), size)
	if err != nil {
		return err
	}
	if len(buffer) < size {
		return b.putWhole(ctx, key, buffer)
	}
	upload, err := b.CreateUpload(ctx, key, "application/octet-stream")
	if err != nil {
		return err
	}
	var parts []Part
	var total int64
	for err == nil && len(buffer) > 0 {
		var part Part
		if part, err = b.putPart(ctx, upload, len(parts)+1, buffer); err != nil {
			break
		}
		total += int64(len(buffer))
		if parts = append(parts, part); len(parts) == smallParts {
			size = largePartSize
		}
		buffer, err = readPart(body, buffer, size)
	}
	if err == nil {
		err = b.complete(ctx, upload, parts, total)
	}
	if err != nil {
		cleanup, cancel := context.WithTimeout(context.WithoutCancel(ctx), abortTimeout)
		defer cancel()
		_ = b.AbortUpload(cleanup, upload) // Uploads still lists it if this fails
	}
	return err
}

func (b *Bucket) putWhole(ctx context.Context, key string, body []byte) error {
	in := &s3.PutObjectInput{Bucket: &b.url, Key: &key, ContentMD5: contentMD5(body)}
	return b.retry(ctx, func() error {
		in.Body = bytes.NewReader(body)
		_, err := b.sdk.PutObject(ctx, in)
		return b.convertError(err)
	})
}

// contentMD5 returns the only checksum that every store verifies.
func contentMD5(body []byte) *string {
	sum := md5.Sum(body)
	return new(base64.StdEncoding.EncodeToString(sum[:]))
}

// complete is CompleteUpload that also succeeds if an attempt whose response was lost has completed the upload.
func (b *Bucket) complete(ctx context.Context, u Upload, parts []Part, size int64) error {
	err := b.CompleteUpload(ctx, u, parts)
	if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return b.retry(ctx, func() error {
		stored, sizeErr := b.sizeOnce(ctx, u.Key)
		if sizeErr == nil && stored != size {
			return err
		}
		return sizeErr
	})
}

// readPart reads up to size bytes into buffer, which it grows only as needed. Unlike io.ReadFull, it does not mistake
// the reader's own io.ErrUnexpectedEOF for the end.
func readPart(r io.Reader, buffer []byte, size int) ([]byte, error) {
	for buffer = buffer[:0]; len(buffer) < size; {
		if len(buffer) == cap(buffer) {
			buffer = append(make([]byte, 0, min(size, 8*len(buffer))), buffer...)
		}
		n, err := r.Read(buffer[len(buffer):min(size, cap(buffer))])
		if buffer = buffer[:len(buffer)+n]; err == io.EOF {
			break
		} else if err != nil {
			return nil, err
		}
	}
	return buffer, nil
}

// Copy has the store copy an object of up to 5 GiB to another key. The error matches fs.ErrNotExist if there is none.
func (b *Bucket) Copy(ctx context.Context, from, to string) error {
	root, err := b.findRoot(ctx)
	if err != nil {
		return err
	}
	source := ObjectURL("/"+root.name, root.prefix+from)
	_, err = call(ctx, b, b.sdk.CopyObject, &s3.CopyObjectInput{Bucket: &b.url, Key: &to, CopySource: &source})
	return err
}

// Get opens an object. The error matches fs.ErrNotExist if the bucket exists and the object does not.
func (b *Bucket) Get(ctx context.Context, key string) (io.ReadCloser, error) {
	return b.GetFrom(ctx, key, 0)
}

// GetFrom is like Get, but starts at an offset, which must be 0 or less than the object's size.
func (b *Bucket) GetFrom(ctx context.Context, key string, offset int64) (io.ReadCloser, error) {
	body := &resumingBody{ctx: ctx, bucket: b, key: key, offset: offset}
	if err := b.retry(ctx, body.connect); err != nil {
		return nil, err
	}
	return body, nil
}

func (b *Bucket) open(ctx context.Context, key string, offset int64) (io.ReadCloser, error) {
	in := &s3.GetObjectInput{Bucket: &b.url, Key: &key}
	if offset > 0 {
		in.Range = new(fmt.Sprintf("bytes=%d-", offset))
	}
	out, err := b.sdk.GetObject(ctx, in)
	if err != nil {
		return nil, b.convertError(err)
	}
	if offset > 0 && out.ContentRange == nil {
		out.Body.Close()
		return nil, &Error{Method: "GET", URL: b.url, Cause: Unsupported, Err: errors.New("it ignores Range")}
	}
	return out.Body, nil
}

// Size returns the size of an object. It retries only in a context from WithPatience. The error matches fs.ErrNotExist
// if there is no object, which for this request includes a missing bucket.
func (b *Bucket) Size(ctx context.Context, key string) (size int64, err error) {
	if ctx.Value(patienceKey{}) == nil {
		return b.sizeOnce(ctx, key)
	}
	err = b.retry(ctx, func() error {
		size, err = b.sizeOnce(ctx, key)
		return err
	})
	return size, err
}

func (b *Bucket) sizeOnce(ctx context.Context, key string) (int64, error) {
	out, err := b.sdk.HeadObject(ctx, &s3.HeadObjectInput{Bucket: &b.url, Key: &key})
	if err != nil {
		return 0, b.convertError(err)
	}
	if out.ContentLength == nil {
		return 0, fmt.Errorf("HEAD %s: the response has no Content-Length", b.url)
	}
	return *out.ContentLength, nil
}

// Delete deletes an object, without retries. It succeeds if there is none, but not if the bucket is missing: the
// object may still exist in the right one.
func (b *Bucket) Delete(ctx context.Context, key string) error {
	out, err := b.sdk.DeleteObject(ctx, &s3.DeleteObjectInput{Bucket: &b.url, Key: &key})
	if err == nil {
		b.leftMarker.Store(aws.ToBool(out.DeleteMarker))
	}
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return b.convertError(err)
}
