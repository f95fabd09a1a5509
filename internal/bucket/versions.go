package bucket

import (
	"bytes"
	"context"
	"encoding/xml"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"
	smithyhttp "github.com/aws/smithy-go/transport/http"
)

// KeepsDeleted reports whether the store is known to keep deleted objects as old versions, with no lifecycle rule that
// expires them. If the credentials cannot read the bucket's settings, it goes by the response to the last deletion.
func (b *Bucket) KeepsDeleted(ctx context.Context) bool {
	versioned := b.leftMarker.Load()
	root, err := b.findRoot(ctx)
	if err != nil {
		return versioned
	}
	in := &s3.GetBucketVersioningInput{Bucket: &root.url}
	if out, err := call(ctx, b, b.sdk.GetBucketVersioning, in); err == nil {
		versioned = out.Status == types.BucketVersioningStatusEnabled
	}
	return versioned && !b.expiresVersions(ctx, root)
}

// expiresVersions reports whether a lifecycle rule deletes all old versions below the prefix. A rule that cannot be
// read does not count.
func (b *Bucket) expiresVersions(ctx context.Context, r *root) bool {
	var document bytes.Buffer
	in := &s3.GetBucketLifecycleConfigurationInput{Bucket: &r.url}
	out, err := call(ctx, b, b.sdk.GetBucketLifecycleConfiguration, in, b.copyResponseTo(&document))
	if err != nil {
		return false
	}
	var google struct{ Rule []googleRule }
	_ = xml.Unmarshal(document.Bytes(), &google) // the SDK knows only Amazon's form
	return slices.ContainsFunc(out.Rules, func(rule types.LifecycleRule) bool { return expiresAll(rule, r.prefix) }) ||
		slices.ContainsFunc(google.Rule, func(rule googleRule) bool { return rule.expiresAll(r.prefix) })
}

// copyResponseTo returns an option that writes the body of a successful response to w.
func (b *Bucket) copyResponseTo(w io.Writer) func(*s3.Options) {
	exchange := func(r *http.Request) (*http.Response, error) {
		resp, err := b.exchange(r)
		if err == nil {
			resp.Body = io.NopCloser(io.TeeReader(resp.Body, w))
		}
		return resp, err
	}
	return func(o *s3.Options) { o.HTTPClient = smithyhttp.ClientDoFunc(exchange) }
}

// expiresAll reports whether a rule in Amazon's form deletes every old version below a prefix.
func expiresAll(rule types.LifecycleRule, prefix string) bool {
	expiry := rule.NoncurrentVersionExpiration
	if rule.Status != types.ExpirationStatusEnabled || expiry == nil {
		return false
	}
	if aws.ToInt32(expiry.NoncurrentDays) == 0 || aws.ToInt32(expiry.NewerNoncurrentVersions) > 0 {
		return false
	}
	f := rule.Filter
	switch {
	case f == nil:
		//lint:ignore SA1019 older rules have no filter
		return strings.HasPrefix(prefix, aws.ToString(rule.Prefix))
	case f.And != nil:
		limitsSize := aws.ToInt64(f.And.ObjectSizeGreaterThan) > 0 || aws.ToInt64(f.And.ObjectSizeLessThan) > 0
		return strings.HasPrefix(prefix, aws.ToString(f.And.Prefix)) && len(f.And.Tags) == 0 && !limitsSize
	}
	limitsSize := aws.ToInt64(f.ObjectSizeGreaterThan) > 0 || aws.ToInt64(f.ObjectSizeLessThan) > 0
	return strings.HasPrefix(prefix, aws.ToString(f.Prefix)) && f.Tag == nil && !limitsSize
}

// googleRule is a lifecycle rule in the form of Cloud Storage. It applies to the versions that meet all its conditions.
type googleRule struct {
	Action    struct{ Delete *struct{} }
	Condition struct {
		Age, DaysSinceNoncurrentTime int // every old version meets these in time
		IsLive                       bool
		NumberOfNewerVersions        int // the last version of a deleted object has none
		MatchesPrefix                []string
		Others                       []struct{} `xml:",any"` // dates, suffixes and classes, which match only some
	}
}

func (r googleRule) expiresAll(prefix string) bool {
	c := r.Condition
	covers := func(start string) bool { return strings.HasPrefix(prefix, start) }
	if len(c.MatchesPrefix) > 0 && !slices.ContainsFunc(c.MatchesPrefix, covers) {
		return false
	}
	return r.Action.Delete != nil && !c.IsLive && c.NumberOfNewerVersions == 0 && len(c.Others) == 0
}
