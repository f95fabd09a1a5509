package bucket

import (
	"context"
	"net/http"
	"net/url"
	"strings"
)

// KeepsDeleted reports whether the store is known to keep deleted objects as old versions, with no lifecycle rule that
// expires them. If the credentials cannot read the bucket's settings, it goes by the response to the last deletion.
func (b *Bucket) KeepsDeleted(ctx context.Context) bool {
	root, err := b.findRoot(ctx)
	if err != nil {
		return b.leftMarker.Load()
	}
	read := func(setting string, into any) error {
		return b.call(ctx, request{method: http.MethodGet, url: root.url, query: url.Values{setting: {""}}}, into)
	}
	versioned := b.leftMarker.Load()
	var versioning struct{ Status string }
	if read("versioning", &versioning) == nil {
		versioned = versioning.Status == "Enabled"
	}
	if !versioned {
		return false
	}
	var lifecycle struct{ Rule []lifecycleRule }
	_ = read("lifecycle", &lifecycle) // a rule that cannot be read does not count
	for _, rule := range lifecycle.Rule {
		if rule.expiresVersions(root.prefix) {
			return false
		}
	}
	return true
}

type lifecycleRule struct {
	Status string
	Prefix string // the older form of Filter
	Filter struct {
		Prefix string
		Others []struct{} `xml:",any"` // tags and sizes, which match only some objects
	}
	NoncurrentVersionExpiration struct{ NoncurrentDays, NewerNoncurrentVersions int }
}

func (r lifecycleRule) expiresVersions(prefix string) bool {
	expiry := r.NoncurrentVersionExpiration
	matchesAll := strings.HasPrefix(prefix, r.Prefix+r.Filter.Prefix) && len(r.Filter.Others) == 0
	return r.Status == "Enabled" && matchesAll && expiry.NoncurrentDays > 0 && expiry.NewerNoncurrentVersions == 0
}
