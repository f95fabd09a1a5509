package cluster

import (
	"fmt"
	"strings"
	"testing"

	"filippo.io/age"

	"muster/test/testkit"
)

func TestNoBackupIsGoodWhileNodesDisagree(t *testing.T) {
	t.Parallel()
	identity, err := age.GenerateHybridIdentity()
	if err != nil {
		t.Fatal(err)
	}
	c := testkit.NewCluster(t, "n1", "n2", "n3")
	agreed := []string{"--backup-location", t.TempDir(), "--backup-interval", "1s"}
	for _, m := range c.Nodes {
		c.Start(m, agreed...)
	}
	// awaitStatus waits until the nodes report a good backup, or else only an error about a setting.
	awaitStatus := func(differing string, nodes ...string) {
		t.Helper()
		c.Eventually("the status of the backups", func() string {
			for _, name := range nodes {
				doc, err := c.Describe(c.Nodes[name])
				if err != nil || doc.Backup == nil {
					return fmt.Sprint(name, ": ", err)
				}
				good := doc.Backup.LastAt != 0 && doc.Backup.Error == ""
				refused := doc.Backup.LastAt == 0 && strings.HasPrefix(doc.Backup.Error, differing+" differs")
				if differing == "" && !good || differing != "" && !refused {
					return fmt.Sprintf("%s: %+v", name, *doc.Backup)
				}
			}
			return ""
		})
	}
	restartLast := func(flags ...string) {
		c.Stop(c.Nodes["n3"])
		c.Start(c.Nodes["n3"], flags...)
	}
	awaitStatus("", "n1", "n2", "n3")
	restartLast(append(agreed, "--backup-recipient", identity.Recipient().String())...)
	awaitStatus("backup-recipient", "n1", "n2", "n3")
	restartLast()
	awaitStatus("backup-location", "n1", "n2")
	restartLast("--backup-location", t.TempDir())
	awaitStatus("backup-location", "n1", "n2", "n3")
	restartLast(agreed...)
	awaitStatus("", "n1", "n2", "n3")
}
