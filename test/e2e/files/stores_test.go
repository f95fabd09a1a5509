package files

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"

	"muster/edge/filestore"
	"muster/internal/bucket"
	"muster/node"
	"muster/test/testkit"
)

// withoutConditions returns the URL of a bucket that passes requests to a real one. It answers a conditional write with
// 501, as Backblaze B2 does, or else ignores the condition, as rclone does.
func withoutConditions(t *testing.T, s3 *testkit.S3, support filestore.Support) string {
	target, _ := url.Parse(s3.URL)
	transport := &http.Transport{DisableKeepAlives: true}
	proxy := &httputil.ReverseProxy{Transport: transport, Rewrite: func(r *httputil.ProxyRequest) {
		r.Out.URL.Scheme, r.Out.URL.Host = target.Scheme, target.Host
		if r.Out.Header.Get("If-None-Match") != "" {
			const unsigned = "UNSIGNED-PAYLOAD"
			r.Out.URL.RawQuery, r.Out.Header = "", http.Header{"X-Amz-Content-Sha256": {unsigned}}
			key := aws.Credentials{AccessKeyID: testkit.S3AccessKey, SecretAccessKey: testkit.S3SecretKey}
			_ = v4.NewSigner().SignHTTP(t.Context(), key, r.Out, unsigned, "s3", "us-east-1", time.Now())
		}
	}}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("If-None-Match") != "" && support == filestore.Unsupported {
			http.Error(w, "<Error><Code>NotImplemented</Code></Error>", http.StatusNotImplemented)
			return
		}
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	return server.URL + target.Path
}

func testStoreWithoutConditions(t *testing.T, s3 *testkit.S3, support filestore.Support) {
	prefix := string(support)
	n := testkit.StartNode(t, node.Config{
		Dev: true, FileStore: withoutConditions(t, s3, support) + "/" + prefix,
		FileAccessKey: testkit.S3AccessKey, FileSecretKey: testkit.S3SecretKey,
	})
	s := server{t: t, url: n.URL(), api: testkit.APIURL(n), keys: func() []string { return s3.Keys(prefix) }}
	out, err := testkit.Run(t, "files", "check", "--api", s.api)
	if err != nil || !strings.Contains(out, "conditional writes: "+prefix) {
		t.Fatalf("muster files check: %s%v", out, err)
	}
	sendPicture(s)

	cat := s.connect("cat")
	room := in(cat.createRoom("team", ""))
	upload := command(`"upload":{NEW_ID,%s,"name":"a","size":8}`, room)
	ticket := cat.call("", "%s", upload).GetUpload()
	cat.send("BAD_REQUEST", room, ticket.File.Id)
	s.put(ticket, "original", http.StatusOK)
	offset := cat.send("", room, ticket.File.Id)
	put(t, "", ticket, "swapped!")
	put(t, "", cat.call("", "%s", upload).GetUpload(), "swapped!")
	cat.send("UNKNOWN_TARGET", room, ticket.File.Id)
	cat.wantContent(room, offset, "original")

	cat.wantContent(room, cat.forward("", room, room, offset), "original")

	cat.upload(room, "never sent")
	cat.call("", `"room.end":{NEW_ID,%s}`, room)
	testkit.CallMethod(t, http.MethodPost, s.api+node.PurgePath, "")
	client := bucket.New(s3.Config(prefix))
	defer client.Close()
	if uploads, err := client.Uploads(t.Context(), ""); len(uploads)+len(s.keys()) > 0 || err != nil {
		t.Errorf("after a purge, the bucket has %v and %v, %v", uploads, s.keys(), err)
	}
}

func testWrongSecret(t *testing.T, s3 *testkit.S3) {
	p, _, api := testkit.Serve(t, "--file-store", s3.URL, "--file-access-key", testkit.S3AccessKey,
		"--file-secret-key", "wrong")
	p.WaitLine("cause=wrong_secret")
	out, err := testkit.Run(t, "files", "check", "--api", api)
	metrics := fetch(t, http.MethodGet, api, "/metrics", nil).body
	if testkit.ExitCode(err) != 1 || !strings.Contains(out, "wrong_secret: ") ||
		!strings.Contains(metrics, fmt.Sprintf("muster_files_store_problem{cause=%q} 1", bucket.WrongSecret)) {
		t.Errorf("muster files check: %s%v", out, err)
	}
}
