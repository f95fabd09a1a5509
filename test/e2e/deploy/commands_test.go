package deploy

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"muster/test/testkit"
)

// The files to start from, in deploy/. tools/release checks the rest of kubernetes.yaml.

func deployFile(t *testing.T, name string) string {
	t.Helper()
	return testkit.ReadFile(t, "deploy/"+name)
}

// accepts checks that muster takes a command line with the environment named. Secrets are values that fit all of them.
func accepts(t *testing.T, args []string, names ...string) {
	t.Helper()
	line := strings.NewReplacer("$(NAME)", "n1", "$(IP)", "10.0.0.1").Replace(strings.Join(args, "\n"))
	cmd := exec.CommandContext(t.Context(), testkit.Binary(t), append(strings.Split(line, "\n"), "--print-config")...)
	cmd.Env = []string{}
	for _, name := range names {
		if strings.HasSuffix(name, "_BYTES") {
			cmd.Env = append(cmd.Env, name+"=512MiB")
		} else if strings.HasPrefix(name, "MUSTER_") {
			cmd.Env = append(cmd.Env, name+"=0123456789abcdef0123456789abcdef")
		}
	}
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%q: %v\n%s", args, err, out)
	}
}

func TestKubernetesCommands(t *testing.T) {
	t.Parallel()
	type manifest struct {
		Spec struct {
			Template struct {
				Spec struct {
					Containers []struct {
						Args []string
						Env  []struct{ Name string }
					}
				}
			}
		}
	}
	commands := 0
	for d := yaml.NewDecoder(strings.NewReader(deployFile(t, "kubernetes.yaml"))); ; {
		var m manifest
		if err := d.Decode(&m); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			t.Fatal(err)
		}
		for _, c := range m.Spec.Template.Spec.Containers {
			commands++
			var names []string
			for _, e := range c.Env {
				names = append(names, e.Name)
			}
			accepts(t, c.Args, names...)
		}
	}
	if commands != 2 {
		t.Errorf("%d commands, want those of cores and edges", commands)
	}
}

func TestDockerCommand(t *testing.T) {
	t.Parallel()
	file := deployFile(t, "Dockerfile")
	valid := regexp.MustCompile(`^(#|$|(FROM|WORKDIR|COPY|RUN|ENV|USER|VOLUME|EXPOSE|STOPSIGNAL|ENTRYPOINT|CMD) )`)
	for line := range strings.SplitSeq(file, "\n") {
		if !valid.MatchString(line) {
			t.Errorf("this line is no instruction: %s", line)
		}
	}
	const program = "/usr/bin/muster" // as in the release's image
	for _, line := range []string{"COPY --from=build /muster " + program, `ENTRYPOINT ["` + program + `"]`} {
		if !strings.Contains(file, "\n"+line+"\n") {
			t.Errorf("this line is missing: %s", line)
		}
	}
	_, cmd, _ := strings.Cut(file, "\nCMD [")
	args := regexp.MustCompile(`[^", \]\n]+`).FindAllString(cmd, -1)
	accepts(t, args, regexp.MustCompile(`MUSTER_\w+`).FindAllString(file, -1)...)
}

func TestComposeCommands(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]int{"compose.yaml": 1, "compose.cluster.yaml": 3} {
		var file struct {
			Services map[string]struct {
				Command     []string
				Environment map[string]string
			}
		}
		if err := yaml.Unmarshal([]byte(deployFile(t, name)), &file); err != nil {
			t.Fatal(err)
		}
		nodes := 0
		for _, s := range file.Services {
			if len(s.Command) == 0 || s.Command[0] != "serve" {
				continue
			}
			nodes++
			var secrets []string
			for variable, value := range s.Environment {
				flag := strings.ReplaceAll(strings.ToLower(strings.TrimPrefix(variable, "MUSTER_")), "_", "-")
				if _, fallback, _ := strings.Cut(value, ":-"); fallback != "" || value[0] != '$' {
					s.Command = append(s.Command, "--"+flag+"="+cmp.Or(strings.TrimSuffix(fallback, "}"), value))
				} else {
					secrets = append(secrets, variable)
				}
			}
			accepts(t, s.Command, secrets...)
		}
		if nodes != want {
			t.Errorf("%s has %d nodes, want %d", name, nodes, want)
		}
	}
}

func TestSystemdUnit(t *testing.T) {
	t.Parallel()
	unit := deployFile(t, "muster.service")
	settings := filepath.Join(t.TempDir(), "muster.yaml")
	if err := os.WriteFile(settings, []byte("listen: 0.0.0.0:8000\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	_, line, _ := strings.Cut(unit, "\nExecStart=/usr/local/bin/muster ")
	line, _, _ = strings.Cut(line, "\n")
	accepts(t, strings.Fields(strings.Replace(line, "/etc/muster/muster.yaml", settings, 1)),
		regexp.MustCompile(`MUSTER_\w+`).FindAllString(unit, -1)...)

	if !strings.Contains(unit, "\nStartLimitIntervalSec=0\n") {
		t.Error("systemd gives up after five quick failures")
	}
	file := filepath.Join(t.TempDir(), "muster.service")
	if err := os.WriteFile(file, []byte(strings.Replace(unit, "/usr/local/bin/muster", testkit.Binary(t), 1)),
		0o600); err != nil {
		t.Fatal(err)
	}
	out, err := exec.Command("systemd-analyze", "verify", file).CombinedOutput()
	if err != nil || bytes.Contains(out, []byte("muster.service")) {
		t.Errorf("%v\n%s", err, out) // of an unknown setting it only warns
	}
}
