package filestore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"muster/actors/link"
	"muster/internal/bucket"
)

// Support is how a store treats a conditional write.
type Support string

// The values of Support.
const (
	Enforced    Support = "enforced"
	Ignored     Support = "ignored" // always, or if the client omits the signed header
	Unsupported Support = "unsupported"
)

// The causes of problems, besides those of package bucket.
const (
	causeCORS       bucket.Cause = "cors"
	causeLocalFiles bucket.Cause = "local_files"
)

const (
	probeContent = "Muster checks its file store with this object."
	// The store rejects signatures at bucket.MaxSkew, but download URLs can expire after one step.
	maxSkew = downloadStep - time.Minute
)

// FileStoreCheck is the result of a probe.
type FileStoreCheck struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	Store    string             `json:"store" doc:"The URL of the bucket, or the directory."`
	Problems []FileStoreProblem `json:"problems" nullable:"false" doc:"Empty if the store works."`

	ConditionalWrites Support `json:"conditional_writes,omitempty" doc:"For a bucket: enforced, ignored or unsupported."`
}

// FileStoreProblem is something that an operator must fix.
type FileStoreProblem struct {
	_ struct{} `json:"-" additionalProperties:"true"`

	Cause   bucket.Cause `json:"cause" doc:"A stable name, such as wrong_secret."`
	Message string       `json:"message"`
}

func (c *FileStoreCheck) add(cause bucket.Cause, format string, args ...any) {
	c.Problems = append(c.Problems, FileStoreProblem{Cause: cause, Message: fmt.Sprintf(format, args...)})
}

// passed adds an error, if any, as a problem.
func (c *FileStoreCheck) passed(step string, err error) bool {
	if err != nil {
		c.add(bucket.CauseOf(err), "cannot %s: %v", step, err)
	}
	return err == nil
}

// probe does everything with a small object that nodes and clients do with a file.
func (b *Bucket) probe(ctx context.Context, c *FileStoreCheck, origins []string) {
	c.Store = b.client.URL()
	g := grant{ // the key starts like all others, in case a policy requires that
		method: http.MethodPut, key: "app-_probe/" + link.NewFileID(b.cfg.Node), size: uint64(len(probeContent)),
		from: time.Now().Add(-downloadStep), lasts: link.UploadWindow, mediaType: opaqueType,
	}
	if !c.passed("store an object", b.client.Put(ctx, g.key, strings.NewReader(probeContent))) {
		return
	}
	if support, err := b.probeConditions(ctx, g); c.passed("upload with a signed URL", err) {
		c.ConditionalWrites = support
		b.support.Store(&support)
	}
	c.passed("download with a signed URL", b.probeDownload(ctx, c, g))
	if c.passed("delete an object", b.client.Delete(ctx, g.key)) {
		_, err := b.size(ctx, g.key)
		c.passed("look for a missing object, which needs the permission to list", err)
	}
	if c.ConditionalWrites != "" && c.ConditionalWrites != Enforced {
		c.passed(fmt.Sprintf("use a multipart upload, which is needed because conditional writes are %s",
			c.ConditionalWrites), b.probeMultipart(ctx, g))
	}
	if len(origins) == 0 {
		origins = b.cfg.Origins
	}
	for _, origin := range origins {
		b.probeCORS(ctx, c, g, origin)
	}
}

// use sends the request of a ticket, and returns the response with its body closed.
func (b *Bucket) use(ctx context.Context, method string, t ticket, content string) (*http.Response, string, error) {
	r, err := http.NewRequestWithContext(ctx, method, t.url, strings.NewReader(content))
	if err != nil {
		return nil, "", err
	}
	if t.header != nil {
		r.Header = t.header
	}
	resp, err := b.client.Do(r)
	if err != nil {
		return nil, "", err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(io.LimitReader(resp.Body, 1<<10))
	return resp, string(body), err
}

func statusOf(err error) int {
	if e, ok := errors.AsType[*bucket.Error](err); ok {
		return e.Status
	}
	return 0
}

// probeConditions tries to replace the object with an upload URL.
func (b *Bucket) probeConditions(ctx context.Context, g grant) (Support, error) {
	t, err := b.presign(ctx, "", g, g.conditionalHeaders(), nil)
	if err != nil {
		return "", err
	}
	switch _, _, err = b.use(ctx, g.method, t, probeContent); {
	case err == nil:
		return Ignored, nil
	case statusOf(err) == http.StatusNotImplemented,
		statusOf(err) == http.StatusBadRequest && bucket.CauseOf(err) == bucket.Other:
		return Unsupported, nil
	case statusOf(err) != http.StatusPreconditionFailed:
		return "", err
	}
	t.header.Del("If-None-Match")
	if _, _, err = b.use(ctx, g.method, t, probeContent); err == nil {
		return Ignored, nil
	} else if statusOf(err)/100 != 4 {
		return "", err
	}
	return Enforced, nil
}

func (b *Bucket) probeDownload(ctx context.Context, c *FileStoreCheck, g grant) error {
	g.method, g.size = http.MethodGet, 0
	t, err := b.presign(ctx, "", g, nil, nil)
	if err != nil {
		return err
	}
	if left := time.Until(t.expires); left < 2*time.Minute {
		c.add(bucket.NoCredentials, "the credentials expire in %v and are not renewed, so signed URLs last no longer",
			left.Round(time.Second))
	}
	resp, body, err := b.use(ctx, g.method, t, "")
	if err != nil {
		return err
	}
	if skew := bucket.Skew(resp); skew.Abs() > maxSkew {
		c.add(bucket.ClockSkew, "%s by %v, so signed URLs fail", bucket.Explanations[bucket.ClockSkew], skew.Abs())
	}
	if body != probeContent {
		c.add(bucket.NotS3, "%s: it returns other bytes than were stored", bucket.Explanations[bucket.NotS3])
	}
	return nil
}

// probeMultipart uploads and seals the object, and checks that the URL can no longer change it.
func (b *Bucket) probeMultipart(ctx context.Context, g grant) (err error) {
	defer func() { err = cmp.Or(err, b.remove(ctx, g.key)) }()
	t, err := b.signPart(ctx, "", g)
	if err == nil {
		_, _, err = b.use(ctx, g.method, t, probeContent)
	}
	if err != nil {
		return err
	}
	if size, err := b.sealParts(ctx, g.key, g.size); err != nil || size != g.size {
		return cmp.Or(err, errors.New("the store does not list the upload or its part"))
	}
	_, _, _ = b.use(ctx, g.method, t, strings.ToUpper(probeContent)) // some stores accept a part for an ended upload
	g.method, g.size = http.MethodGet, 0
	if t, err = b.presign(ctx, "", g, nil, nil); err != nil {
		return err
	}
	if _, body, err := b.use(ctx, g.method, t, ""); err != nil || body != probeContent {
		return cmp.Or(err, errors.New("the store lets a part replace the object"))
	}
	return nil
}

// probeCORS sends the preflight request that a browser sends before an upload.
func (b *Bucket) probeCORS(ctx context.Context, c *FileStoreCheck, g grant, pattern string) {
	origin := strings.ReplaceAll(pattern, "*", "example")
	if !strings.Contains(origin, "://") {
		origin = "https://" + origin
	}
	headers := []string{"content-type"}
	if b.isConditional() {
		headers = append(headers, "if-none-match")
	}
	t, err := b.presign(ctx, b.cfg.PublicURL, g, nil, nil)
	if err != nil || strings.HasPrefix(t.url, origin+"/") {
		return // an earlier step has reported the error, and the page's own origin needs no rule
	}
	t.header = http.Header{
		"Origin": {origin}, "Access-Control-Request-Method": {http.MethodPut},
		"Access-Control-Request-Headers": {strings.Join(headers, ",")},
	}
	resp, _, err := b.use(ctx, http.MethodOptions, t, "")
	if err != nil && statusOf(err) == 0 {
		return // only clients need to reach the public URL
	}
	allows := func(name string, values ...string) bool {
		text := strings.ToLower(strings.Join(resp.Header.Values("Access-Control-Allow-"+name), ","))
		allowed := strings.Split(strings.ReplaceAll(text, " ", ""), ",")
		return slices.Contains(allowed, "*") ||
			!slices.ContainsFunc(values, func(v string) bool { return !slices.Contains(allowed, strings.ToLower(v)) })
	}
	if err != nil || !allows("Origin", origin) || !allows("Methods", "PUT") || !allows("Headers", headers...) {
		c.add(causeCORS, "pages of %s cannot upload: the bucket needs a CORS rule that allows GET and PUT with the "+
			"headers %s", pattern, strings.Join(headers, " and "))
	}
}
