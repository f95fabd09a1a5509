package main

import (
	"bufio"
	"debug/buildinfo"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
)

// Each Linux package has the program, which runs, and its unit, settings, completions and licenses.
func TestLinuxPackages(t *testing.T) {
	r, dir := sample(), t.TempDir()
	must(save(dir, server{r, binary{"linux", runtime.GOARCH, must(os.ReadFile(r.path("bin/muster")))}}.products()))
	name := filepath.Join(dir, "muster-"+r.version+"-linux-"+runtime.GOARCH)

	unpacked, deb, image := t.TempDir(), t.TempDir(), t.TempDir()
	run(t, "tar", "-C", unpacked, "--strip-components=1", "-xzf", name+".tar.gz")
	run(t, "dpkg-deb", "-x", name+".deb", deb)
	contains(t, "the deb", run(t, "dpkg-deb", "-f", name+".deb"),
		"Architecture: "+runtime.GOARCH, "Version: "+r.version)
	unpackImage(t, name+".image.tar", image)

	for usr, prefix := range map[string]string{unpacked: "/usr/local", deb + "/usr": "/usr", image + "/usr": "/usr"} {
		contains(t, usr, run(t, usr+"/bin/muster", "version"), "muster "+r.version+" ")
		for name, want := range map[string]string{
			"lib/systemd/system/muster.service":           "bin/muster serve --config /etc/muster/muster.yaml",
			"share/doc/muster/muster.yaml":                "/etc/muster/jwt.key",
			"share/doc/muster/LICENSE":                    "Apache License",
			"share/doc/muster/" + noticesFile:             "github.com/cockroachdb/pebble",
			"share/bash-completion/completions/muster":    "muster",
			"share/zsh/site-functions/_muster":            "muster",
			"share/fish/vendor_completions.d/muster.fish": "muster",
		} {
			contains(t, usr+"/"+name, readText(usr, name), want)
		}
		for _, path := range regexp.MustCompile(`/usr[/\w]*/muster\b`).FindAllString(
			readText(usr, "lib/systemd/system/muster.service"), -1) {
			if path != prefix+"/bin/muster" {
				t.Errorf("%s: the unit runs %s", usr, path)
			}
		}
	}
}

// The commands in the manual and in the archive's README lead to the demo. A server needs the processor in time, so
// the Makefile runs this test in the foreground.
func TestArchiveServesTheDemo(t *testing.T) {
	r, dir := sample(), t.TempDir()
	launcher := "#!/bin/sh\nexec '" + must(filepath.Abs(r.path("bin/muster"))) + "' \"$@\"\n" // quicker to pack
	linux := server{r, binary{"linux", "amd64", []byte(launcher)}}
	must(save(dir, linux.products()))
	serveDemo(t, dir, firstCommands(t, r.path("docs/operations/install.md")))
	unpacked := filepath.Join(dir, "muster-"+r.version)
	serveDemo(t, unpacked, firstCommands(t, unpacked+"/README.md"))
}

func firstCommands(t *testing.T, page string) string {
	block := regexp.MustCompile("(?s)```sh\n(.*?)```").FindStringSubmatch(readText(page))
	if block == nil {
		t.Fatalf("%s has no commands", page)
	}
	return block[1]
}

// serveDemo runs commands that end with a server, without Go in the PATH, and fetches the demo from it.
func serveDemo(t *testing.T, dir, commands string) {
	cmd := exec.Command("sh", "-ec", commands)
	cmd.Dir, cmd.SysProcAttr = dir, &syscall.SysProcAttr{Setpgid: true}
	cmd.Env = []string{
		"PATH=/usr/bin:/bin", "TMPDIR=" + t.TempDir(), "MUSTER_LISTEN=127.0.0.1:0", "MUSTER_API_LISTEN=127.0.0.1:0",
	}
	stderr := must(cmd.StderrPipe())
	must(0, cmd.Start())
	defer func() {
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
		_, _ = io.Copy(io.Discard, stderr) // until the server has exited, not only the shell
		_ = cmd.Wait()
	}()
	var log []string
	for lines := bufio.NewScanner(stderr); lines.Scan(); log = append(log, lines.Text()) {
		if ready, ok := strings.CutPrefix(lines.Text(), "ready listen="); ok {
			page := must(http.Get("http://" + strings.Fields(ready)[0]))
			defer page.Body.Close()
			contains(t, "the demo", strings.ToLower(string(must(io.ReadAll(page.Body)))), "<!doctype html>")
			return
		}
	}
	t.Fatalf("%s%s", commands, strings.Join(log, "\n"))
}

func TestComponentsIncludeEveryLinkedModule(t *testing.T) {
	r := sample()
	for _, module := range must(buildinfo.ReadFile(r.path("bin/muster"))).Deps {
		if !slices.ContainsFunc(r.components, func(c component) bool {
			return c.name == module.Path && c.version == module.Version
		}) {
			t.Errorf("%s %s is missing", module.Path, module.Version)
		}
	}
}

// unpackImage does what a container runtime does, and as root also starts the program in there.
func unpackImage(t *testing.T, file, to string) {
	at := t.TempDir()
	run(t, "tar", "-C", at, "-xf", file)
	path, err := layout.FromPath(at)
	if err != nil {
		t.Fatal(err)
	}
	index, err := path.ImageIndex()
	if err != nil {
		t.Fatal(err)
	}
	list, err := index.IndexManifest()
	if err != nil {
		t.Fatal(err)
	}
	img, err := index.Image(list.Manifests[0].Digest)
	if err != nil {
		t.Fatal(err)
	}
	tar := exec.Command("tar", "-C", to, "-x")
	tar.Stdin = mutate.Extract(img)
	if out, err := tar.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	config, err := img.ConfigFile()
	if err != nil {
		t.Fatal(err)
	}
	if os.Geteuid() != 0 {
		return
	}
	cmd := exec.Command(config.Config.Entrypoint[0], append(config.Config.Cmd, "--print-config")...)
	key := "=0123456789abcdef0123456789abcdef"
	cmd.Dir, cmd.Env = "/", append(config.Config.Env, "MUSTER_JWT_KEY"+key, "MUSTER_API_KEY"+key)
	cmd.SysProcAttr = &syscall.SysProcAttr{Chroot: to, Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
	if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), "0.0.0.0:8000") {
		t.Errorf("%v\n%s", err, out)
	}
}
