package bucket

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
)

func errorDocument(code string) string {
	if code == "" {
		return ""
	}
	return "<Error><Code>" + code + "</Code></Error>"
}

// serveAnything answers every request as a store would that holds the object "muster/key".
func serveAnything(w http.ResponseWriter, r *http.Request) {
	switch {
	case r.URL.Query().Has("list-type"):
		fmt.Fprint(w, "<ListBucketResult><Contents><Key>muster/key</Key></Contents></ListBucketResult>")
	case r.Method == http.MethodHead:
		w.Header().Set("Content-Length", "7")
	case r.Method == http.MethodGet:
		fmt.Fprint(w, "content")
	default:
		fmt.Fprint(w, "<Result><UploadId>1</UploadId></Result>")
	}
}

// useEverything runs the operations of a backup and a restore.
func useEverything(t *testing.T, b *Bucket) error {
	ctx := t.Context()
	errs := []error{
		b.Put(ctx, "key", strings.NewReader("content")), b.put(ctx, "key", strings.NewReader("content"), 7),
		b.Copy(ctx, "key", "other"),
	}
	for _, err := range b.List(ctx, "") {
		errs = append(errs, err)
	}
	_, err := b.Size(WithPatience(ctx, func(error) {}), "key")
	errs = append(errs, err)
	body, err := b.Get(ctx, "key")
	if err == nil {
		_, err = io.ReadAll(body)
		body.Close()
	}
	return errors.Join(append(errs, err)...)
}

func TestTemporaryFailuresAreRetried(t *testing.T) {
	for _, c := range []struct {
		status  int
		code    string
		retried bool
	}{
		{408, "", true}, {400, "ClientDisconnect", true}, {400, "IncompleteBody", true}, {400, "RequestTimeout", true},
		{400, "Throttling", true}, {429, "", true}, {499, "", true}, {503, "SlowDown", true}, {522, "", true},
		{400, "InvalidArgument", false}, {403, "AccessDenied", false}, {404, "NoSuchBucket", false}, {501, "", false},
	} {
		synctest.Test(t, func(t *testing.T) {
			requests := 0
			b := bucketOf(func(w http.ResponseWriter, r *http.Request) {
				if r.Method == http.MethodPut && r.Header.Get("X-Amz-Copy-Source") == "" {
					if body, _ := io.ReadAll(r.Body); string(body) != "content" {
						t.Errorf("the store received %q", body)
					}
				}
				if requests++; requests%2 == 1 {
					http.Error(w, errorDocument(c.code), c.status)
					return
				}
				serveAnything(w, r)
			})
			if err := useEverything(t, b); (err == nil) != c.retried {
				t.Errorf("status %d %s: %v", c.status, c.code, err)
			}
		})
	}
}

// A location that looks empty would let an empty cluster serve.
func TestOnlyAListingIsAListing(t *testing.T) {
	for _, body := range []string{"", "<html></html>", "<ListAllMyBucketsResult/>", "<ListBucketResult><Contents>"} {
		var failure error
		b := bucketOf(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, body) })
		for _, failure = range b.List(t.Context(), "") {
		}
		if CauseOf(failure) != NotS3 {
			t.Errorf("%q: %v", body, failure)
		}
	}
}

func TestLifecycleForms(t *testing.T) {
	google := func(action, condition string) string {
		return "<Rule><Action>" + action + "</Action><Condition>" + condition + "</Condition></Rule>"
	}
	amazon := func(filter string) string {
		return "<Rule><Status>Enabled</Status>" + filter + "<NoncurrentVersionExpiration>" +
			"<NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration></Rule>"
	}
	const remove, week = "<Delete/>", "<DaysSinceNoncurrentTime>7</DaysSinceNoncurrentTime>"
	const logs, ours = "<MatchesPrefix>logs/</MatchesPrefix>", "<MatchesPrefix>muster/</MatchesPrefix>"
	const newer = "<NumberOfNewerVersions>1</NumberOfNewerVersions>"
	for rules, expires := range map[string]bool{
		google(remove, week): true,
		google(remove, "<IsLive>false</IsLive><Age>30</Age>"):      true,
		google(remove, week+logs+ours):                             true,
		google(remove, newer) + google(remove, week):               true,
		google(remove, week+logs):                                  false,
		google(remove, newer):                                      false,
		google(remove, "<IsLive>true</IsLive><Age>30</Age>"):       false,
		google(remove, week+"<MatchesSuffix>.log</MatchesSuffix>"): false,
		google("<SetStorageClass>ARCHIVE</SetStorageClass>", week): false,

		amazon("<Prefix>muster/</Prefix>"):                                    true,
		amazon("<Prefix>logs/</Prefix>"):                                      false,
		amazon("<Filter/>"):                                                   true,
		amazon("<Filter><And><Prefix>muster/</Prefix></And></Filter>"):        true,
		amazon("<Filter><And><Tag><Key>k</Key></Tag></And></Filter>"):         false,
		amazon("<Filter><ObjectSizeLessThan>9</ObjectSizeLessThan></Filter>"): false,
	} {
		b := bucketOf(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Query().Has("versioning") {
				fmt.Fprint(w, "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>")
				return
			}
			fmt.Fprint(w, xmlHeader, "<LifecycleConfiguration>", rules, "</LifecycleConfiguration>")
		})
		if b.KeepsDeleted(t.Context()) == expires {
			t.Errorf("%s: want expiry to be %t", rules, expires)
		}
	}
}

const xmlHeader = `<?xml version="1.0" encoding="UTF-8"?>`

func TestRequestsSuitOtherStores(t *testing.T) {
	b := bucketOf(func(w http.ResponseWriter, r *http.Request) {
		sent := strings.ToLower(fmt.Sprint(r.URL, r.Header))
		for _, extra := range []string{"x-id", "accept-encoding", "checksum", "aws-chunked", "expect"} {
			if strings.Contains(sent, extra) {
				t.Errorf("a request has %s: %s", extra, sent)
			}
		}
		serveAnything(w, r)
	})
	large := strings.NewReader(strings.Repeat("x", 3<<20))
	if err := errors.Join(useEverything(t, b), b.Put(t.Context(), "key", large)); err != nil {
		t.Error(err)
	}
}

// Every address that the SDK could take from the environment leads to one server on loopback.
func TestAKeyIgnoresTheEnvironment(t *testing.T) {
	imitate(t, map[string]http.HandlerFunc{"/": func(_ http.ResponseWriter, r *http.Request) {
		t.Error("the environment's server received", r.URL)
	}})
	t.Setenv("AWS_DEFAULTS_MODE", "auto") // with this, loading a configuration asks the metadata service
	store := httptest.NewServer(http.HandlerFunc(serveAnything))
	defer store.Close()
	for _, key := range []string{"", "a"} {
		b := New(Config{URL: store.URL + "/bucket/muster", AccessKey: key, Secret: key})
		if err := useEverything(t, b); err != nil {
			t.Error(err)
		}
		b.Close()
	}
}
