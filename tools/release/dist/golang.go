package main

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
)

// goPackages are the public packages of the Go SDK.
var goPackages = []string{"./clients/go", "./clients/go/backend", "./clients/wire"}

// goModule returns the part of the module that the Go SDK needs, for a replace directive. It has neither the tests nor
// the generators, because they import the server.
func (r *release) goModule() ([]byte, error) {
	manifests, err1 := r.goManifests()
	code, err2 := r.sources(".", "LICENSE", "clients/go", "clients/wire")
	if err := cmp.Or(err1, err2); err != nil {
		return nil, err
	}
	code = slices.DeleteFunc(code, func(f file) bool {
		return strings.HasSuffix(f.name, "_test.go") || strings.Contains(f.name, "/testdata/") ||
			strings.HasPrefix(f.name, "clients/wire/internal/")
	})
	return r.tarGzip(under("muster-go/", slices.Concat(manifests, code)))
}

// goManifests returns the SDK's go.mod and go.sum. The server's would upgrade unrelated modules of an app.
func (r *release) goManifests() ([]file, error) {
	head, err1 := output(r.root, nil, "go", "list", "-m", "-f", "module {{.Path}}\n\ngo {{.GoVersion}}")
	modules, err2 := r.goRequirements()
	allSums, err3 := os.ReadFile(r.path("go.sum"))
	if err := cmp.Or(err1, err2, err3); err != nil {
		return nil, err
	}
	var sums []byte
	for line := range strings.Lines(string(allSums)) {
		module, _, _ := strings.Cut(line, " h1:")
		if slices.Contains(modules, strings.TrimSuffix(module, "/go.mod")) {
			sums = append(sums, line...)
		}
	}
	manifest := fmt.Appendf(nil, "%s\nrequire (\n\t%s\n)\n", head, strings.Join(modules, "\n\t"))
	return []file{{name: "go.mod", text: manifest}, {name: "go.sum", text: sums}}, nil
}

// goRequirements returns the modules that the SDK imports on any of the release's systems, each as "PATH VERSION".
func (r *release) goRequirements() (modules []string, _ error) {
	const format = `{{with .Module}}{{if not .Main}}{{.Path}} {{.Version}}{{end}}{{end}}`
	args := append([]string{"list", "-deps", "-f", format}, goPackages...)
	for _, b := range r.binaries {
		lines, err := output(r.root, goEnv(b.os, b.arch), "go", args...)
		if err != nil {
			return nil, err
		}
		modules = append(modules, strings.Split(strings.TrimSpace(lines), "\n")...)
	}
	slices.Sort(modules)
	return slices.Compact(modules), nil
}
