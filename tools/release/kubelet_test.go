package release

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const (
	secret   = "0123456789abcdef0123456789abcdef" // each of them
	patience = 3 * time.Minute
)

// kubelet runs the pods of a manifest as processes, each at a loopback address of its own, with the arguments and
// variables that Kubernetes would give them. It changes only addresses, ports, paths and some times.
type kubelet struct {
	manifest
	t       *testing.T
	muster  string
	network string            // the first three numbers of the addresses
	ports   map[string]string // free ones, for those of the manifest

	mu   sync.Mutex
	pods []*pod
}

type pod struct {
	pods
	name, ip, zone, disk string
	process              *process
	ready                bool // services lead to it
}

type process struct {
	*exec.Cmd
	log   string
	ended chan struct{}
}

func newKubelet(t *testing.T, m manifest, muster string) *kubelet {
	k := &kubelet{manifest: m, t: t, muster: muster, ports: map[string]string{}}
	k.network = fmt.Sprintf("127.%d.%d", 1+rand.IntN(250), rand.IntN(250))
	port := 10000 + rand.IntN(20000)
	for _, own := range []string{"8000", "8001", "7946", "7947", "7948"} {
		for k.ports[own] == "" {
			port++
			if l, err := net.Listen("tcp", fmt.Sprint(k.network, ".1:", port)); err == nil && l.Close() == nil {
				k.ports[own] = fmt.Sprint(port)
			}
		}
	}
	return k
}

// schedule makes the next pod of a workload, on a machine in a zone.
func (k *kubelet) schedule(workload, zone string) *pod {
	k.mu.Lock()
	defer k.mu.Unlock()
	p := &pod{pods: k.manifest.pods[workload], zone: zone, disk: k.t.TempDir()}
	n := 0
	for _, other := range k.pods {
		if strings.HasPrefix(other.name, workload) {
			n++
		}
	}
	p.name, p.ip = fmt.Sprint(workload, "-", n), fmt.Sprint(k.network, ".", len(k.pods)+1)
	k.pods = append(k.pods, p)
	return p
}

func (k *kubelet) value(p *pod, e core.EnvVar) string {
	if e.ValueFrom == nil {
		return e.Value
	}
	if e.ValueFrom.SecretKeyRef != nil {
		return secret
	}
	value, known := map[string]string{
		"metadata.name": p.name, "status.podIP": p.ip, "metadata.labels['" + core.LabelTopologyZone + "']": p.zone,
	}[e.ValueFrom.FieldRef.FieldPath]
	if !known {
		k.t.Fatalf("%s: a pod has no %s", e.Name, e.ValueFrom.FieldRef.FieldPath)
	}
	return value
}

func (k *kubelet) start(p *pod) {
	env, args := k.command(p)
	p.process = k.spawn(p.name, env, args...)
}

// command returns the environment and the arguments of a pod's container.
func (k *kubelet) command(p *pod) (env, args []string) {
	c := p.Spec.Containers[0]
	env = []string{
		"MUSTER_DRAIN_WINDOW=0s", "MUSTER_GRACE_SILENCE=2m", "MUSTER_GRACE_GONE=2m", // the machine may be very busy
		"MUSTER_GOSSIP_PORT=" + k.ports["7946"], "MUSTER_ACTOR_PORT=" + k.ports["7947"],
		"MUSTER_RAFT_PORT=" + k.ports["7948"],
	}
	here := []string{"0.0.0.0", p.ip}
	for _, e := range c.Env {
		env, here = append(env, e.Name+"="+k.value(p, e)), append(here, "$("+e.Name+")", k.value(p, e))
	}
	for _, v := range c.VolumeMounts {
		here = append(here, "="+v.MountPath, "="+p.disk)
	}
	for own, free := range k.ports {
		here = append(here, ":"+own, ":"+free)
	}
	for _, other := range k.pods {
		here = append(here, other.name+"."+other.service, other.ip)
	}
	return env, strings.Split(strings.NewReplacer(here...).Replace(strings.Join(c.Args, "\n")), "\n")
}

// spawn runs muster until the test ends, and shows its output if that fails.
func (k *kubelet) spawn(name string, env []string, args ...string) *process {
	out := must(os.Create(filepath.Join(k.t.TempDir(), name)))
	defer out.Close()
	p := &process{Cmd: exec.Command(k.muster, args...), log: out.Name(), ended: make(chan struct{})}
	p.Env, p.Stdout, p.Stderr = env, out, out
	must(0, p.Start())
	go func() {
		defer close(p.ended)
		_ = p.Wait()
	}()
	k.t.Cleanup(func() {
		_ = p.Process.Kill()
		if <-p.ended; k.t.Failed() {
			k.t.Logf("%s:\n%s", name, p.said())
		}
	})
	return p
}

func (p *process) said() string { return string(must(os.ReadFile(p.log))) }

func until(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for over := time.Now().Add(patience); !holds(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(over) {
			t.Fatalf("never: %s", what)
		}
	}
}

// await waits for the probes of a pod, and adds it to its services.
func (k *kubelet) await(p *pod) {
	c := p.Spec.Containers[0]
	for _, probe := range []*core.Probe{c.StartupProbe, c.LivenessProbe, c.ReadinessProbe} {
		address := "http://" + p.ip + ":" + k.ports[probe.HTTPGet.Port.String()] + probe.HTTPGet.Path
		until(k.t, address, func() bool {
			resp, err := http.Get(address)
			return err == nil && resp.Body.Close() == nil && resp.StatusCode == http.StatusOK
		})
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	p.ready = true
}

// stop takes a pod out of its services, which is what preStop waits for, and then ends it.
func (k *kubelet) stop(p *pod) {
	k.mu.Lock()
	p.ready = false
	k.mu.Unlock()
	must(0, p.process.Process.Signal(syscall.SIGTERM))
	select {
	case <-p.process.ended:
		if !p.process.ProcessState.Success() {
			k.t.Fatalf("%s: %v", p.name, p.process.ProcessState)
		}
	case <-time.After(patience):
		k.t.Fatalf("%s does not stop", p.name)
	}
}

// service returns the address of a proxy before the ready pods that a service selects: the oldest gets all.
func (k *kubelet) service(name string) string {
	s := k.services[slices.IndexFunc(k.services, func(s core.Service) bool { return s.Name == name })].Spec
	port := k.ports[fmt.Sprint(cmp.Or(s.Ports[0].TargetPort.IntVal, s.Ports[0].Port))]
	proxy := httptest.NewServer(&httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			k.mu.Lock()
			defer k.mu.Unlock()
			for _, p := range k.pods {
				if p.ready && p.chosenBy(k.t, &meta.LabelSelector{MatchLabels: s.Selector}) {
					r.SetURL(&url.URL{Scheme: "http", Host: p.ip + ":" + port})
					return
				}
			}
		},
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) },
	})
	k.t.Cleanup(proxy.Close)
	return proxy.Listener.Addr().String()
}
