package release

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// The pods of each overlay make a cluster. They are replaced as by a rollout while a backend writes and two users
// watch each other: nothing that was acknowledged is lost, and nobody is seen to leave.
func TestRollout(t *testing.T) {
	t.Parallel()
	muster := must(filepath.Abs("../../bin/muster"))
	if out, err := exec.Command("make", "-C", "../..", "build").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}

	t.Run("zones", func(t *testing.T) {
		k := newKubelet(t, read(t, zones), muster)
		for _, zone := range []string{"a", "b", "c", "a"} { // scaled to four, so that there is a choice
			k.schedule("muster-core", zone)
		}
		edge := k.schedule("muster-edge", "a")
		a := use(k)
		until(t, "each shard is in three zones, and on four cores in all", a.spread)
		a.during(func() {
			next := k.schedule("muster-edge", "b")
			k.start(next)
			k.await(next)
			k.stop(edge)
			k.restart(k.pods[0])
		})
	})

	t.Run("small", func(t *testing.T) {
		k := newKubelet(t, read(t, small), muster)
		for range k.manifest.pods["muster-core"].count {
			k.schedule("muster-core", "") // as before Kubernetes 1.35
		}
		use(k).during(func() {
			for _, p := range k.pods {
				k.restart(p)
			}
		})
	})
}

func (k *kubelet) restart(p *pod) {
	k.stop(p)
	k.start(p)
	k.await(p)
}

// application uses a cluster by its services.
type application struct {
	*kubelet
	clients, api string
}

func use(k *kubelet) application {
	for _, p := range k.pods {
		k.start(p)
	}
	for _, p := range k.pods {
		k.await(p)
	}
	return application{k, k.service("muster"), k.service("muster-api")}
}

// call reports whether the API has agreed. Without a body it is a GET.
func (a application) call(path, body string, answer any) bool {
	method := http.MethodPost
	if body == "" {
		method = http.MethodGet
	}
	ctx, cancel := context.WithTimeout(a.t.Context(), patience)
	defer cancel()
	req := must(http.NewRequestWithContext(ctx, method, "http://"+a.api+"/v1"+path, strings.NewReader(body)))
	req.Header = http.Header{"Authorization": {"Bearer " + secret}, "Content-Type": {"application/json"}}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return false
	}
	defer resp.Body.Close()
	return resp.StatusCode/100 == 2 && json.NewDecoder(resp.Body).Decode(answer) == nil
}

// insist makes a call again until the API agrees.
func (a application) insist(path, body string, answer any) {
	a.t.Helper()
	until(a.t, path, func() bool { return a.call(path, body, answer) })
}

func (a application) spread() bool {
	var cluster struct {
		Nodes  []struct{ Name, Zone string }
		Shards []struct{ Voters []string }
	}
	a.insist("/cluster", "", &cluster)
	zoneOf, used := map[string]string{}, map[string]bool{}
	for _, n := range cluster.Nodes {
		zoneOf[n.Name] = n.Zone
	}
	for _, s := range cluster.Shards {
		in := map[string]bool{}
		for _, voter := range s.Voters {
			in[zoneOf[voter]], used[voter] = true, true
		}
		if len(in) != 3 {
			return false
		}
	}
	return len(used) == 4
}

func (a application) during(rollout func()) {
	watchers := map[string]*process{} // by whom they watch
	for user, other := range map[string]string{"ann": "bob", "bob": "ann"} {
		watchers[other] = a.spawn(user, []string{"MUSTER_JWT_KEY=" + secret},
			"watch", other, "--as", user, "--url", "ws://"+a.clients+"/v1/ws")
	}
	for user, w := range watchers {
		until(a.t, user+" is online", func() bool { return strings.Contains(w.said(), user+" online") })
	}
	a.insist("/rooms", `{"room":"team:a"}`, new(any))

	acknowledged := map[int]int{} // what was written, by offset
	ctx, stop := context.WithCancel(a.t.Context())
	written := make(chan struct{})
	go func() {
		defer close(written)
		for n := 1; ctx.Err() == nil; n++ {
			var sent struct{ Offset int }
			if a.call("/rooms/team:a/messages", fmt.Sprintf(`{"body":%d}`, n), &sent) {
				acknowledged[sent.Offset] = n
			}
			time.Sleep(50 * time.Millisecond)
		}
	}()
	rollout()
	stop()
	<-written

	a.hasAll(acknowledged)
	for user, w := range watchers {
		a.insist("/users/"+user+"/status", `{"text":"still here"}`, new(any))
		until(a.t, user+" is still watched", func() bool { return strings.Contains(w.said(), "still here") })
		if _, since, _ := strings.Cut(w.said(), user+" online"); strings.Contains(since, user+" offline") {
			a.t.Errorf("%s was seen to leave", user)
		}
	}
}

func (a application) hasAll(acknowledged map[int]int) {
	if len(acknowledged) == 0 {
		a.t.Error("nothing was written")
	}
	for offset, want := range acknowledged {
		var page struct{ Messages []struct{ Body int } }
		a.insist(fmt.Sprintf("/rooms/team:a/messages?limit=1&after=%d", offset-1), "", &page)
		if len(page.Messages) != 1 || page.Messages[0].Body != want {
			a.t.Errorf("at %d is %v, want %d", offset, page.Messages, want)
		}
	}
}
