package node_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"muster/node"
)

const (
	debian = "../bin/prometheus/usr/bin/" // where .ci/packages.sh unpacks Prometheus
	deploy = "../deploy/"
)

func textOf(file string) string { return string(must(os.ReadFile(file))) }

func promtool(t *testing.T, args ...string) {
	t.Helper()
	if out, err := exec.CommandContext(t.Context(), debian+"promtool", args...).CombinedOutput(); err != nil {
		t.Fatalf("promtool %s: %v (`make packages` brings it)\n%s", args, err, out)
	}
}

// prometheus is the address of one that runs.
type prometheus string

// startPrometheus scrapes nodes with the files of deploy/, but more often.
func startPrometheus(ctx context.Context, t *testing.T, nodes node.Cluster) prometheus {
	dir := t.TempDir()
	here := []string{"5s", "500ms", "alerts.yml", must(filepath.Abs(deploy + "alerts.yml"))}
	for i, n := range nodes {
		here = append(here, fmt.Sprintf("10.0.0.%d:8001", i+1), n.APIAddr().String())
	}
	settings, log := filepath.Join(dir, "prometheus.yml"), must(os.Create(filepath.Join(dir, "log")))
	defer log.Close()
	text := strings.NewReplacer(here...).Replace(textOf(deploy + "prometheus.yml"))
	good(t, os.WriteFile(settings, []byte(text), 0o600))
	cmd := exec.CommandContext(t.Context(), debian+"prometheus", "--config.file", settings,
		"--storage.tsdb.path", filepath.Join(dir, "data"), "--web.listen-address", "127.0.0.1:0")
	cmd.Stderr = log
	if err := cmd.Start(); err != nil {
		t.Fatalf("%v (`make packages` brings it)", err)
	}
	t.Cleanup(func() { _ = cmd.Wait() })
	var found []string
	await(ctx, t, func() string {
		said := textOf(log.Name())
		if found = listening.FindStringSubmatch(said); found == nil {
			return "Prometheus does not listen:\n" + said
		}
		return ""
	})
	return prometheus(found[1])
}

var listening = regexp.MustCompile(`"Listening on".* address=(\S+)\s`)

// lacks says why a query gives no number; "" if it gives one.
func (p prometheus) lacks(query string) string {
	r := must(http.NewRequest("GET", "http://"+string(p)+"/api/v1/query?query="+url.QueryEscape(query), nil))
	r.Close = true
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		return err.Error()
	}
	defer answer.Body.Close()
	var got struct {
		Error string
		Data  struct{ Result []struct{ Value [2]any } }
	}
	err = json.NewDecoder(answer.Body).Decode(&got)
	for _, series := range got.Data.Result {
		if series.Value[1] != "NaN" {
			return ""
		}
	}
	return fmt.Sprintf("%s gives %+v (%v)", query, got, err)
}

// await waits until each of the queries has given a number, and does something meanwhile.
func (p prometheus) await(ctx context.Context, t *testing.T, meanwhile func(), queries ...string) {
	t.Helper()
	for _, query := range queries {
		await(ctx, t, func() string {
			why := p.lacks(query)
			if why != "" {
				meanwhile()
			}
			return why
		})
	}
}
