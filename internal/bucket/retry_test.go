package bucket

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"
)

// handlerTransport serves requests in memory. If the handler sets the header Cut, the body breaks after three bytes.
type handlerTransport http.HandlerFunc

func (serve handlerTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	serve(w, r)
	resp := w.Result()
	if w.Header().Get("Cut") != "" && w.Body.Len() > 3 {
		start := bytes.NewReader(w.Body.Bytes()[:3])
		resp.Body = io.NopCloser(io.MultiReader(start, iotest.ErrReader(io.ErrUnexpectedEOF)))
	}
	return resp, nil
}

func bucketOf(serve http.HandlerFunc) *Bucket {
	b := New(Config{URL: "http://store.test/bucket/muster", Region: "r", AccessKey: "a", Secret: "s"})
	b.client.Transport = handlerTransport(serve)
	b.root.Store(&root{url: "http://store.test/bucket", prefix: "muster/"})
	return b
}

func TestDownloadSurvivesAnOutage(t *testing.T) {
	for outage, survives := range map[time.Duration]bool{4 * time.Minute: true, 6 * time.Minute: false} {
		synctest.Test(t, func(t *testing.T) {
			const content = "the content of an object"
			back := time.Now().Add(outage)
			b := bucketOf(func(w http.ResponseWriter, r *http.Request) {
				if r.Header.Get("Range") != "" && time.Now().Before(back) {
					w.WriteHeader(http.StatusServiceUnavailable)
					return
				}
				w.Header().Set("Cut", "yes")
				http.ServeContent(w, r, "", time.Time{}, strings.NewReader(content))
			})
			body, err := b.Get(WithPatience(t.Context(), func(error) {}), "key")
			if err != nil {
				t.Fatal(err)
			}
			defer body.Close()
			got, err := io.ReadAll(body)
			if (string(got) == content) != survives || (err == nil) != survives {
				t.Errorf("after an outage of %v: %q, %v", outage, got, err)
			}
		})
	}
}

func TestCompletionIsRetried(t *testing.T) {
	const gone = "<Error><Code>NoSuchUpload</Code></Error>"
	for name, c := range map[string]struct {
		responses []string
		stored    string // the object's size
		succeeds  bool
	}{
		"error inside a 200": {[]string{" <Error><Code>ServiceUnavailable</Code></Error>", "<Result/>"}, "0", true},
		"lost response":      {[]string{"  ", gone}, "10", true},
		"lost upload":        {[]string{gone}, "3", false},
	} {
		synctest.Test(t, func(t *testing.T) {
			b := bucketOf(func(w http.ResponseWriter, r *http.Request) {
				switch {
				case r.URL.Query().Has("uploads"):
					_, _ = io.WriteString(w, "<Result><UploadId>1</UploadId></Result>")
				case r.Method == http.MethodHead:
					w.Header().Set("Content-Length", c.stored)
				case r.Method == http.MethodPost:
					if c.responses[0] == gone {
						w.WriteHeader(http.StatusNotFound)
					}
					_, _ = io.WriteString(w, c.responses[0])
					c.responses = c.responses[1:]
				}
			})
			if err := b.put(t.Context(), "key", strings.NewReader("0123456789"), 4); (err == nil) != c.succeeds {
				t.Errorf("%s: %v", name, err)
			}
		})
	}
}

func TestKeepsDeleted(t *testing.T) {
	const enabled = "<C><Status>Enabled</Status></C>"
	rule := func(filter string) string {
		return "<C><Rule><Status>Enabled</Status><Filter>" + filter + "</Filter><NoncurrentVersionExpiration>" +
			"<NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration></Rule></C>"
	}
	for name, c := range map[string]struct {
		versioning, lifecycle, marker string
		want                          bool
	}{
		"unversioned":             {versioning: "<C/>"},
		"versioned":               {versioning: enabled, want: true},
		"versions expire":         {versioning: enabled, lifecycle: rule("<Prefix>muster/</Prefix>")},
		"rule for another prefix": {versioning: enabled, lifecycle: rule("<Prefix>logs/</Prefix>"), want: true},
		"rule for a tag":          {versioning: enabled, lifecycle: rule("<Tag/>"), want: true},
		"unreadable":              {},
		"unreadable, with marker": {marker: "true", want: true},
	} {
		b := bucketOf(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("X-Amz-Delete-Marker", c.marker)
			doc := map[string]string{"versioning=": c.versioning, "lifecycle=": c.lifecycle}[r.URL.RawQuery]
			if doc == "" && r.Method == http.MethodGet {
				w.WriteHeader(http.StatusForbidden)
			}
			_, _ = io.WriteString(w, doc)
		})
		if err := b.Delete(t.Context(), "key"); err != nil || b.KeepsDeleted(t.Context()) != c.want {
			t.Errorf("%s: want %t; %v", name, c.want, err)
		}
	}
}

func TestGuardStopsWrites(t *testing.T) {
	b := bucketOf(func(_ http.ResponseWriter, r *http.Request) { t.Error("the store received", r.Method) })
	refusal := errors.New("read-only")
	b.guard = func() error { return refusal }
	ctx := t.Context()
	_, _, signErr := b.SignURL(ctx, Grant{Method: http.MethodPut, Key: "a", Lasts: time.Minute})
	for i, err := range []error{signErr, b.Put(ctx, "a", http.NoBody), b.Delete(ctx, "a"), b.Copy(ctx, "a", "b")} {
		if !errors.Is(err, refusal) {
			t.Errorf("write %d: %v", i, err)
		}
	}
}
