package release

import (
	"bytes"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// controlPlane is a real etcd, API server and controller manager. It has no scheduler, and machine stands in for the
// kubelets.
type controlPlane struct {
	t        *testing.T
	dir, url string
}

// insecure accepts any certificate, as a kubelet's probes do.
var insecure = &http.Client{
	Timeout:   30 * time.Second,
	Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}},
}

const kubeconfig = `{apiVersion: v1, kind: Config, current-context: test,
  clusters: [{name: test, cluster: {server: %q, insecure-skip-tls-verify: true}}],
  users: [{name: test, user: {token: %q}}],
  contexts: [{name: test, context: {cluster: test, user: test}}]}`

func freePort() string {
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	defer l.Close()
	return fmt.Sprint(l.Addr().(*net.TCPAddr).Port)
}

func startControlPlane(t *testing.T) *controlPlane {
	port := freePort()
	c := &controlPlane{t: t, dir: t.TempDir(), url: "https://127.0.0.1:" + port}
	start := func(program string, args ...string) {
		(&kubelet{t: t, muster: "../../bin/" + program}).spawn(filepath.Base(program), []string{}, args...)
	}
	etcd := "http://127.0.0.1:" + freePort()
	start("etcd/bin/etcd", "--data-dir="+c.dir+"/etcd", "--log-level=error", "--unsafe-no-fsync",
		"--listen-client-urls="+etcd, "--advertise-client-urls="+etcd, "--listen-peer-urls=http://127.0.0.1:0")
	key := c.write("accounts.key", c.run("openssl", "genrsa", "2048"))
	start("kubernetes/bin/kube-apiserver", "--etcd-servers="+etcd, "--cert-dir="+c.dir, "--secure-port="+port,
		"--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none",
		"--service-account-key-file="+key, "--service-account-signing-key-file="+key,
		"--service-account-issuer="+c.url, "--service-cluster-ip-range=10.0.0.0/24",
		"--token-auth-file="+c.write("tokens", secret+",admin,admin,system:masters"))
	until(t, "the API server is ready", func() bool { return c.request("GET", "/readyz", nil, nil) })
	start("kubernetes/bin/kube-controller-manager", "--secure-port=0", "--leader-elect=false",
		"--controllers=statefulset,deployment,replicaset,garbagecollector,serviceaccount,pvc-protection",
		"--kubeconfig="+c.write("kubeconfig", fmt.Sprintf(kubeconfig, c.url, secret)))
	c.kubectl("label namespace default pod-security.kubernetes.io/enforce=restricted")
	c.kubectl("create secret generic muster --from-literal=cluster-secret="+secret,
		"--from-literal=jwt-key="+secret, "--from-literal=api-key="+secret)
	return c
}

// write creates a file, and returns its path.
func (c *controlPlane) write(name, text string) string {
	path := filepath.Join(c.dir, name)
	must(0, os.MkdirAll(filepath.Dir(path), 0o700))
	must(0, os.WriteFile(path, []byte(text), 0o600))
	return path
}

// request reports whether a request to the API server succeeded.
func (c *controlPlane) request(method, path string, body, answer any) bool {
	req := must(http.NewRequest(method, c.url+path, bytes.NewReader(must(json.Marshal(body)))))
	req.Header = http.Header{"Authorization": {"Bearer " + secret}, "Content-Type": {"application/json"}}
	resp, err := insecure.Do(req)
	if err != nil {
		return false
	}
	defer resp.Body.Close()
	return resp.StatusCode/100 == 2 && (answer == nil || json.NewDecoder(resp.Body).Decode(answer) == nil)
}

// try runs a program with access to the control plane. It splits the arguments at spaces.
func (c *controlPlane) try(program string, args ...string) (string, error) {
	cmd := exec.Command(program, strings.Fields(strings.Join(args, " "))...)
	cmd.Env = []string{"HOME=" + c.dir, "KUBECONFIG=" + c.dir + "/kubeconfig", "MUSTER_API_KEY=" + secret}
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func (c *controlPlane) run(program string, args ...string) string {
	c.t.Helper()
	out, err := c.try(program, args...)
	if err != nil {
		c.t.Fatalf("%s %s: %v\n%s", program, args, err, out)
	}
	return out
}

const helmProgram = "../../bin/helm/bin/helm"

func (c *controlPlane) helm(args ...string) string {
	c.t.Helper()
	return c.run(helmProgram, args...)
}

func (c *controlPlane) kubectl(args ...string) string {
	c.t.Helper()
	return c.run("../../bin/kubectl/bin/kubectl", args...)
}

func (c *controlPlane) awaitRollout() {
	c.t.Helper()
	c.kubectl("rollout status --timeout=6m statefulset/muster-core")
	c.kubectl("rollout status --timeout=3m deployment/muster-edge")
}
