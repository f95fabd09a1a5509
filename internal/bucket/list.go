package bucket

import (
	"context"
	"errors"
	"io/fs"
	"iter"
	"net/url"
	"regexp"
	"strings"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"
)

// Object is an entry of a listing.
type Object struct {
	Key      string // relative to the bucket's URL
	Size     int64
	Modified time.Time
}

// List yields the objects whose keys start with prefix, in the store's order, which on S3 is that of their keys. It
// ends after an error.
func (b *Bucket) List(ctx context.Context, prefix string) iter.Seq2[Object, error] {
	return func(yield func(Object, error) bool) {
		root, err := b.findRoot(ctx)
		for token := (*string)(nil); err == nil; {
			in := &s3.ListObjectsV2Input{Bucket: &root.url, Prefix: new(root.prefix + prefix), ContinuationToken: token}
			var page *s3.ListObjectsV2Output
			if page, err = call(ctx, b, b.sdk.ListObjectsV2, in); err != nil {
				break
			}
			for _, o := range page.Contents {
				key := strings.TrimPrefix(aws.ToString(o.Key), root.prefix)
				if !yield(Object{Key: key, Size: aws.ToInt64(o.Size), Modified: aws.ToTime(o.LastModified)}, nil) {
					return
				}
			}
			if !aws.ToBool(page.IsTruncated) {
				return
			}
			if token = page.NextContinuationToken; aws.ToString(token) == "" {
				err = &Error{Method: "GET", URL: b.url, Cause: NotS3, Err: errors.New("the listing is incomplete")}
			}
		}
		yield(Object{}, err)
	}
}

// root splits a bucket's URL into the URL of the whole bucket, which listings need, and the prefix of all keys.
type root struct {
	url, prefix string
	name        string // of the bucket, which a copy needs
}

// bucketInHost matches the hosts of well-known stores that include the bucket's name.
var bucketInHost = regexp.MustCompile(`.\.(s3[.-]|storage\.googleapis\.com$)`)

// findRoot finds out whether the bucket's name is in the host or in the path. The URL alone does not show that, but
// only the right reading returns a listing.
func (b *Bucket) findRoot(ctx context.Context) (*root, error) {
	if r := b.root.Load(); r != nil {
		return r, nil
	}
	u, err := url.Parse(b.url + "/")
	if err != nil {
		return nil, err
	}
	origin, path := u.Scheme+"://"+u.Host+"/", u.Path[1:]
	name, prefix, _ := strings.Cut(path, "/")
	candidates := []*root{{url: origin + name, prefix: prefix}, {url: origin, prefix: path}}
	if path == "" {
		candidates = candidates[1:]
	} else if bucketInHost.MatchString(u.Hostname()) {
		candidates[0], candidates[1] = candidates[1], candidates[0]
	}
	var first error
	for _, r := range candidates {
		in := &s3.ListObjectsV2Input{Bucket: &r.url, Prefix: &r.prefix, MaxKeys: aws.Int32(1)}
		page, err := call(ctx, b, b.sdk.ListObjectsV2, in)
		if err == nil {
			r.name = aws.ToString(page.Name)
			b.root.Store(r)
			return r, nil
		}
		if first == nil || errors.Is(first, fs.ErrNotExist) { // the store took the bucket's name for a key
			first = err
		}
		if CauseOf(err) == Unreachable {
			break
		}
	}
	return nil, first
}
