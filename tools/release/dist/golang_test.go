package main

import (
	"os"
	"strings"
	"testing"
)

const goApp = `package main

import (
	"fmt"

	muster "muster/clients/go"
	"muster/clients/go/backend"
	"muster/clients/wire"
)

func main() { fmt.Printf("%T %T %s", muster.Options{}, backend.SendRequest{}, wire.KindOf("team:a")) }
`

// The archive is installed outside the checkout as in the manual.
func TestInstalledGoSDKRequiresOnlyWhatItImports(t *testing.T) {
	r, dir := must(openRelease(root)), t.TempDir()
	r.binaries = []binary{{os: "linux", arch: "amd64"}}
	must(0, os.WriteFile(dir+"/sdk.tar.gz", must(r.goModule()), 0o644))
	run(t, "tar", "-C", dir, "-xf", dir+"/sdk.tar.gz")
	must(0, os.Mkdir(dir+"/app", 0o755))
	must(0, os.WriteFile(dir+"/app/main.go", []byte(goApp), 0o644))
	inApp := func(args ...string) string { return must(output(dir+"/app", []string{"GOSUMDB=off"}, "go", args...)) }
	inApp("mod", "init", "app")
	inApp("mod", "edit", "-require", "muster@v0.0.0", "-replace", "muster=../muster-go")
	inApp("get", "muster/clients/go", "muster/clients/go/backend")
	contains(t, "the app's output", inApp("run", "."), "muster.Options backend.SendRequest team")

	imported := must(output(dir+"/app", goEnv("linux", "amd64"),
		"go", "list", "-deps", "-f", "{{with .Module}}{{.Path}}@{{.Version}}{{end}}"))
	graph := inApp("mod", "graph")
	contains(t, "the module graph", graph, "muster@v0.0.0 github.com/coder/websocket@")
	for edge := range strings.Lines(graph) {
		required, bySDK := strings.CutPrefix(edge, "muster@v0.0.0 ")
		if bySDK && !strings.HasPrefix(required, "go@") && !strings.Contains(imported, required) {
			t.Errorf("the SDK requires a module that it does not import: %s", required)
		}
	}
}
