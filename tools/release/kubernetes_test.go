// Package release checks the Helm chart, the manifest that is rendered from it and the kustomize overlays against the
// Kubernetes API and its pod security standard, and runs the pods. It is a module of its own, so that the product does
// not depend on Kubernetes or on the packaging libraries that dist uses.
package release

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	apps "k8s.io/api/apps/v1"
	core "k8s.io/api/core/v1"
	networking "k8s.io/api/networking/v1"
	disruption "k8s.io/api/policy/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	stream "k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/pod-security-admission/api"
	"k8s.io/pod-security-admission/policy"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/kyaml/filesys"
	"sigs.k8s.io/yaml"
)

const (
	base  = "../../deploy"
	file  = base + "/kubernetes.yaml"
	zones = "../../docs/examples/kubernetes/zones"
	small = "../../docs/examples/kubernetes/small"
)

// sources are what can be applied, with the number of their workloads.
var sources = map[string]int{file: 2, base: 2, zones: 2, small: 1, allOptions: 2, coresOnly: 1}

// manifest is what a source creates.
type manifest struct {
	services []core.Service
	budgets  []disruption.PodDisruptionBudget
	policy   networking.NetworkPolicy
	monitor  serviceMonitor
	pods     map[string]pods // by the name of what makes them
}

type pods struct {
	core.PodTemplateSpec
	count   int32
	disks   []core.PersistentVolumeClaim
	service string // that gives the pods names
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// render returns the resources of the manifest, of the chart with a file of values, or of a folder for kustomize.
func render(source string) []byte {
	switch source {
	case file:
		return must(os.ReadFile(file))
	case allOptions, coresOnly:
		return helm("template", "muster", chart, "--values", source)
	}
	return must(must(krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(filesys.MakeFsOnDisk(), source)).AsYaml())
}

// read refuses fields that the API does not know.
func read(t *testing.T, source string) manifest {
	t.Helper()
	m := manifest{pods: map[string]pods{}}
	for r := stream.NewYAMLReader(bufio.NewReader(bytes.NewReader(render(source)))); ; {
		doc, err := r.Read()
		if errors.Is(err, io.EOF) {
			return m
		}
		var kind meta.TypeMeta
		if err := errors.Join(err, yaml.Unmarshal(doc, &kind)); err != nil {
			t.Fatal(err)
		}
		decode := func(into any) {
			if err := yaml.UnmarshalStrict(doc, into); err != nil {
				t.Errorf("%s: %v", kind.Kind, err)
			}
		}
		switch kind.APIVersion + " " + kind.Kind {
		case "v1 Service":
			var s core.Service
			decode(&s)
			m.services = append(m.services, s)
		case "policy/v1 PodDisruptionBudget":
			var b disruption.PodDisruptionBudget
			decode(&b)
			m.budgets = append(m.budgets, b)
		case "apps/v1 StatefulSet":
			var s apps.StatefulSet
			decode(&s)
			m.pods[s.Name] = pods{s.Spec.Template, *s.Spec.Replicas, s.Spec.VolumeClaimTemplates, s.Spec.ServiceName}
		case "apps/v1 Deployment":
			var d apps.Deployment
			decode(&d)
			m.pods[d.Name] = pods{PodTemplateSpec: d.Spec.Template, count: *d.Spec.Replicas}
		case "networking.k8s.io/v1 NetworkPolicy":
			decode(&m.policy)
		case "monitoring.coreos.com/v1 ServiceMonitor":
			decode(&m.monitor)
		default:
			t.Errorf("%s %s is not checked", kind.APIVersion, kind.Kind)
		}
	}
}

// each calls f with the pods of each workload of each source.
func each(t *testing.T, f func(*testing.T, manifest, pods)) {
	for source, workloads := range sources {
		m := read(t, source)
		if len(m.pods) != workloads {
			t.Fatalf("%s: %d workloads, want %d", source, len(m.pods), workloads)
		}
		for name, p := range m.pods {
			t.Run(filepath.Base(source)+"/"+name, func(t *testing.T) { f(t, m, p) })
		}
	}
}

func (p pods) chosenBy(t *testing.T, s *meta.LabelSelector) bool {
	t.Helper()
	selector, err := meta.LabelSelectorAsSelector(s)
	if err != nil {
		t.Fatal(err)
	}
	return selector.Matches(labels.Set(p.Labels))
}

// arg is the value of a flag of muster.
func (p pods) arg(name, otherwise string) string {
	for _, a := range p.Spec.Containers[0].Args {
		if v, ok := strings.CutPrefix(a, "--"+name+"="); ok {
			return v
		}
	}
	return otherwise
}

func TestRestrictedNamespacesTakeThePods(t *testing.T) {
	checks, err := policy.NewEvaluator(policy.DefaultChecks(), nil)
	if err != nil {
		t.Fatal(err)
	}
	level := api.LevelVersion{Level: api.LevelRestricted, Version: api.LatestVersion()}
	each(t, func(t *testing.T, _ manifest, p pods) {
		if r := policy.AggregateCheckResults(checks.EvaluatePod(level, &p.ObjectMeta, &p.Spec)); !r.Allowed {
			t.Error(r.ForbiddenDetail())
		}
	})
}

// With a read-only root a core writes to its disk alone.
func TestFilesystem(t *testing.T) {
	each(t, func(t *testing.T, _ manifest, p pods) {
		c := p.Spec.Containers[0]
		if s := c.SecurityContext; s == nil || s.ReadOnlyRootFilesystem == nil || !*s.ReadOnlyRootFilesystem {
			t.Error("the root of the container can be written to")
		}
		dir := p.arg("data", "")
		onDisk := slices.ContainsFunc(c.VolumeMounts, func(v core.VolumeMount) bool {
			return v.MountPath == dir &&
				slices.ContainsFunc(p.disks, func(d core.PersistentVolumeClaim) bool { return d.Name == v.Name })
		})
		if p.arg("role", "both") != "edge" && !onDisk {
			t.Errorf("%q is on no disk", dir)
		}
	})
}

func TestALostMachineTakesOnePodOfEachKind(t *testing.T) {
	each(t, func(t *testing.T, _ manifest, p pods) {
		apart := slices.ContainsFunc(p.Spec.TopologySpreadConstraints, func(c core.TopologySpreadConstraint) bool {
			return c.TopologyKey == core.LabelHostname && c.WhenUnsatisfiable == core.DoNotSchedule && c.MaxSkew == 1 &&
				p.chosenBy(t, c.LabelSelector)
		})
		if a := p.Spec.Affinity; a != nil && a.PodAntiAffinity != nil {
			apart = apart || slices.ContainsFunc(a.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution,
				func(term core.PodAffinityTerm) bool {
					return term.TopologyKey == core.LabelHostname && p.chosenBy(t, term.LabelSelector)
				})
		}
		if !apart {
			t.Error("all may run on one machine")
		}
	})
}

func TestALostZoneTakesOneCore(t *testing.T) {
	for _, source := range []string{zones, allOptions} {
		p := read(t, source).pods["muster-core"]
		if !slices.ContainsFunc(p.Spec.TopologySpreadConstraints, func(c core.TopologySpreadConstraint) bool {
			return c.TopologyKey == core.LabelTopologyZone && c.WhenUnsatisfiable == core.DoNotSchedule &&
				c.MaxSkew == 1 && c.MinDomains != nil && *c.MinDomains == 3 && p.chosenBy(t, c.LabelSelector)
		}) {
			t.Errorf("%s: two of three cores may run in one zone", source)
		}
	}
}

func TestDisruptionTakesOnePodOfEachKind(t *testing.T) {
	each(t, func(t *testing.T, m manifest, p pods) {
		found := 0
		for _, b := range m.budgets {
			if !p.chosenBy(t, b.Spec.Selector) {
				continue
			}
			found++
			if most := b.Spec.MaxUnavailable; most == nil || *most != intstr.FromInt32(1) || p.count < 2 {
				t.Errorf("%s: %v of %d pods may go at once", b.Name, most, p.count)
			}
		}
		if found != 1 {
			t.Errorf("%d disruption budgets", found)
		}
	})
}

// Services forget a pod while it still works; then it has the time that docs/operations/cluster.md says.
func TestStopHasTime(t *testing.T) {
	each(t, func(t *testing.T, _ manifest, p pods) {
		hook := p.Spec.Containers[0].Lifecycle
		if hook == nil || hook.PreStop == nil || hook.PreStop.Sleep == nil || hook.PreStop.Sleep.Seconds < 5 {
			t.Fatal("clients are still sent to a pod that has begun to stop")
		}
		window, err := time.ParseDuration(p.arg("drain-window", "20s"))
		if err != nil {
			t.Fatal(err)
		}
		need := hook.PreStop.Sleep.Seconds + int64(window.Seconds()) + 20
		if have := *p.Spec.TerminationGracePeriodSeconds; have < need {
			t.Errorf("killed after %d s, a stop may take %d s", have, need)
		}
	})
}

// A node opens its port when it has found its cluster, which may take as long as the others are away.
func TestWaitingIsNotDeath(t *testing.T) {
	each(t, func(t *testing.T, _ manifest, p pods) {
		c := p.Spec.Containers[0]
		if s := c.StartupProbe; c.LivenessProbe != nil && (s == nil || s.PeriodSeconds*s.FailureThreshold < 24*60*60) {
			t.Error("a node that waits for its cluster is killed within a day")
		}
		if c.ReadinessProbe == nil || c.ReadinessProbe.HTTPGet.Path != "/readyz" {
			t.Error("clients are sent to a node that is not ready")
		}
	})
}

// Services lead to ports that muster opens, and nodes find each other by names that exist.
func TestServices(t *testing.T) {
	for source := range sources {
		t.Run(filepath.Base(source), func(t *testing.T) { checkServices(t, read(t, source)) })
	}
}

func checkServices(t *testing.T, m manifest) {
	for _, s := range m.services {
		found := false
		for _, p := range m.pods {
			if !p.chosenBy(t, &meta.LabelSelector{MatchLabels: s.Spec.Selector}) {
				continue
			}
			found = true
			open := strings.Join([]string{p.arg("listen", ""), p.arg("api-listen", ""), ":7946"}, " ") + " "
			for _, port := range s.Spec.Ports {
				to := port.TargetPort.IntVal
				if to == 0 {
					to = port.Port
				}
				if !strings.Contains(open, ":"+strconv.Itoa(int(to))+" ") {
					t.Errorf("service %s: no port %d", s.Name, to)
				}
			}
		}
		if !found {
			t.Errorf("service %s selects nothing", s.Name)
		}
	}
}

// The command at the head of the file makes the secret that the pods read.
func TestSecret(t *testing.T) {
	text := string(render(file))
	each(t, func(t *testing.T, _ manifest, p pods) {
		keys := 0
		for _, e := range p.Spec.Containers[0].Env {
			if e.ValueFrom == nil || e.ValueFrom.SecretKeyRef == nil || strings.HasPrefix(e.Name, "MUSTER_BACKUP_") {
				continue
			}
			keys++
			ref := e.ValueFrom.SecretKeyRef
			if !strings.Contains(text, "create secret generic "+ref.Name+" ") ||
				!strings.Contains(text, "--from-literal="+ref.Key+"=") {
				t.Errorf("%s: nothing makes key %s of secret %s", e.Name, ref.Key, ref.Name)
			}
		}
		if keys != 3 {
			t.Errorf("%d secrets, want those of cluster, tokens and API", keys)
		}
	})
}
