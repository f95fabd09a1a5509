package release

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// The tests have no Docker, so this checks only that Muster accepts the settings of each node, without a warning.
func TestComposeFilesHaveValidSettings(t *testing.T) {
	expand := func(variable string) string {
		if _, fallback, ok := strings.Cut(variable, ":-"); ok {
			return fallback
		}
		name, _, _ := strings.Cut(variable, ":")
		return strings.Repeat(name, 8)
	}
	for name, nodes := range map[string]int{"compose.yaml": 1, "compose.cluster.yaml": 3} {
		var compose struct {
			Services map[string]struct {
				Image       string
				Command     []string
				Environment map[string]string
			}
		}
		must(0, yaml.Unmarshal([]byte(os.Expand(string(must(os.ReadFile(base+"/"+name))), expand)), &compose))
		for service, s := range compose.Services {
			if s.Image != "muster:latest" {
				continue
			}
			nodes--
			var problems strings.Builder
			cmd := exec.Command("../../bin/muster", append(s.Command, "--print-config")...)
			for variable, value := range s.Environment {
				cmd.Env = append(cmd.Env, variable+"="+value)
			}
			if cmd.Stderr = &problems; cmd.Run() != nil || problems.Len() > 0 {
				t.Errorf("%s: %s: %s", name, service, &problems)
			}
		}
		if nodes != 0 {
			t.Errorf("%s lacks %d nodes", name, nodes)
		}
	}
}
