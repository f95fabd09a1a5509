package testkit

import (
	"encoding/xml"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"

	"muster/internal/bucket"
	"muster/node/owner"
	"muster/test/testkit/wait"
)

// The credentials of an S3 server.
const (
	S3AccessKey = "muster"
	S3SecretKey = "a-secret-for-the-test-alone"
)

// S3 is a SeaweedFS server on loopback with one private bucket.
type S3 struct {
	URL string // of the bucket
	t   testing.TB
}

// StartS3 starts the server and waits until its bucket takes objects.
func StartS3(t testing.TB) *S3 {
	t.Helper()
	weed := Path("bin/seaweedfs/bin/weed")
	if _, err := os.Stat(weed); err != nil {
		t.Fatal(err, "; run sh .ci/packages.sh to install SeaweedFS")
	}
	dir, port := t.TempDir(), FreePort(t)
	identities := fmt.Sprintf(`{"identities":[{"name":"muster","actions":["Admin","Read","Write","List"],`+
		`"credentials":[{"accessKey":%q,"secretKey":%q}]}]}`, S3AccessKey, S3SecretKey)
	if err := os.WriteFile(filepath.Join(dir, "s3.json"), []byte(identities), 0o600); err != nil {
		t.Fatal(err)
	}
	args := []string{
		"-logtostderr", "server", "-dir=.", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false",
		"-master.peers=none", "-master.volumeSizeLimitMB=1024", "-volume.max=32", "-volume.minFreeSpace=0",
		"-filer.localSocket=filer.sock", "-s3", "-s3.config=s3.json", "-s3.iam=false", "-s3.localSocket=s3.sock",
		"-s3.port=" + port, "-s3.port.iceberg=0",
	}
	for _, name := range strings.Fields("master.port master.port.grpc volume.port volume.port.grpc filer.port " +
		"filer.port.grpc s3.port.grpc") {
		args = append(args, "-"+name+"="+FreePort(t))
	}
	cmd := exec.Command(weed, args...)
	cmd.Dir, cmd.Env = dir, []string{"HOME=" + dir, "TMPDIR=" + dir}
	p, s := StartCommand(t, cmd), &S3{URL: "http://127.0.0.1:" + port + "/files", t: t}
	for _, step := range [][2]string{{"PUT", ""}, {"PUT", "/probe"}, {"DELETE", "/probe"}} {
		var err error
		succeeds := func() bool {
			_, err = s.send(step[0], step[1])
			return err == nil
		}
		if !wait.Within(LongTimeout, succeeds) {
			t.Fatalf("SeaweedFS did not start: %v\n%s", err, p.Output())
		}
	}
	return s
}

func (s *S3) send(method, path string) ([]byte, error) {
	var body io.Reader
	if method == http.MethodPut && path != "" {
		body = strings.NewReader("probe")
	}
	r, err := http.NewRequestWithContext(s.t.Context(), method, s.URL+path, body)
	if err != nil {
		return nil, err
	}
	const unsigned = "UNSIGNED-PAYLOAD"
	r.Close, r.Header["X-Amz-Content-Sha256"] = true, []string{unsigned}
	key := aws.Credentials{AccessKeyID: S3AccessKey, SecretAccessKey: S3SecretKey}
	if err := v4.NewSigner().SignHTTP(r.Context(), key, r, unsigned, "s3", "us-east-1", time.Now()); err != nil {
		return nil, err
	}
	resp, err := (&http.Client{Timeout: Timeout}).Do(r)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if resp.StatusCode/100 != 2 && resp.StatusCode != http.StatusConflict { // the bucket exists
		err = fmt.Errorf("%s %s: %s: %s", method, r.URL, resp.Status, text)
	}
	return text, err
}

// Flags returns the flags with which a node keeps its attachments below a prefix of the bucket.
func (s *S3) Flags(prefix string) []string {
	return []string{
		"--file-store", s.URL + "/" + prefix, "--file-access-key", S3AccessKey, "--file-secret-key", S3SecretKey,
	}
}

// Config returns the configuration of a client for a prefix of the bucket.
func (s *S3) Config(prefix string) bucket.Config {
	return bucket.Config{URL: s.URL + "/" + prefix, Region: "us-east-1", AccessKey: S3AccessKey, Secret: S3SecretKey}
}

// Keys returns the keys below a prefix, without it, except for heartbeats. There must be at most 1,000.
func (s *S3) Keys(prefix string) (keys []string) {
	s.t.Helper()
	var list struct {
		IsTruncated bool
		Contents    []struct{ Key string }
	}
	text, err := s.send(http.MethodGet, "?list-type=2&prefix="+prefix+"%2F")
	if err == nil {
		err = xml.Unmarshal(text, &list)
	}
	if err != nil || list.IsTruncated {
		s.t.Fatalf("listing the bucket: %v, truncated: %v", err, list.IsTruncated)
	}
	for _, object := range list.Contents {
		if key := strings.TrimPrefix(object.Key, prefix+"/"); !strings.HasPrefix(key, owner.Prefix) {
			keys = append(keys, key)
		}
	}
	return keys
}
