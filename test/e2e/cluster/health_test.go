package cluster

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"muster/node"
	"muster/test/testkit"
)

// underReplicated checks what an operator sees right after n3 of three nodes was killed.
func (f *fleet) underReplicated(m *testkit.Member) {
	f.T.Helper()
	f.Eventually("the refusal to stop n2", func() string {
		out, err := testkit.Run(f.T, "safe-to-stop", "n2", "--api", m.API)
		if err == nil {
			f.T.Fatalf("n3 is dead, but: %s", out)
		}
		if testkit.ExitCode(err) != 1 || !strings.Contains(err.Error(), "would have no live majority, because n3 is") {
			return err.Error()
		}
		return ""
	})
	f.awaitOutput([]string{"cluster", "--shards", "--api", m.API}, "64 with fewer than 3 voters", "(n3)")
	f.awaitMetric(m, "muster_cluster_shards_under_replicated 65")
}

// expectReadyOnlyWithShare checks that an empty node of three votes in every group by the time it reports ready.
func (f *fleet) expectReadyOnlyWithShare(m *testkit.Member) {
	f.T.Helper()
	f.Eventually(m.Name+" is ready", func() string {
		if status, text := f.Call(m, "", "/readyz", ""); status != http.StatusOK {
			return text
		}
		return ""
	})
	var doc node.ClusterDoc
	f.Eventually("a view of the cluster", func() string {
		var err error
		if doc, err = f.Describe(m); err != nil {
			return err.Error()
		}
		return ""
	})
	complete := func(n node.NodeDoc) bool { return n.Name == m.Name && n.State != "lost" && n.Holds == 64 && n.Meta }
	if !slices.ContainsFunc(doc.Nodes, complete) {
		f.T.Fatalf("%s is ready without its share: %+v", m.Name, doc.Nodes)
	}
}

func (f *fleet) awaitMetric(m *testkit.Member, line string) {
	f.T.Helper()
	f.Eventually(line, func() string {
		status, text := f.Call(m, node.DevSecret, "/metrics", "")
		if status != http.StatusOK || !strings.Contains(text, "\n"+line+"\n") {
			return fmt.Sprintf("status %d, %d bytes without it", status, len(text))
		}
		return ""
	})
}
