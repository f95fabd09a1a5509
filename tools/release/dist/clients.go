package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"os"
	"slices"
)

// manifestWith returns the package.json in a directory with further fields. An empty string removes its field. The
// order within each field is preserved, because that of "exports" matters.
func (r *release) manifestWith(dir string, changes map[string]any) (file, error) {
	var fields map[string]json.RawMessage
	if err := readJSON(r.path(dir, "package.json"), &fields); err != nil {
		return file{}, err
	}
	merged := map[string]any{}
	for name, value := range fields {
		merged[name] = value
	}
	for name, value := range changes {
		if merged[name] = value; value == "" {
			delete(merged, name)
		}
	}
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	err := encoder.Encode(merged)
	return file{name: "package.json", text: text.Bytes()}, err
}

// npm returns the tarball for "npm publish". Its bundles have the licenses of their libraries in their first lines.
func (r *release) npm() ([]byte, error) {
	const dir = "clients/js"
	var listed struct{ Files []string }
	if err := readJSON(r.path(dir, "package.json"), &listed); err != nil {
		return nil, err
	}
	changes := map[string]any{
		"scripts": "", "devDependencies": "", "homepage": r.project.Homepage, "author": r.project.Maintainer,
	}
	if url := r.project.Repository; url != "" {
		changes["repository"] = map[string]string{"type": "git", "url": "git+" + url + ".git", "directory": dir}
	}
	manifest, err1 := r.manifestWith(dir, changes)
	documents, err2 := r.documents(dir, "LICENSE")
	code, err3 := r.sources(dir, listed.Files...)
	if err := cmp.Or(err1, err2, err3); err != nil {
		return nil, err
	}
	return r.tarGzip(under("package/", slices.Concat([]file{manifest}, documents, code)))
}

// dart returns the package in pub's own format, which has no directory at the top. Only this copy can be published,
// because the checkout's directory has no license and no changelog.
func (r *release) dart() ([]byte, error) {
	const dir = "clients/dart"
	pubspec, err1 := os.ReadFile(r.path(dir, "pubspec.yaml"))
	documents, err2 := r.documents(dir, "LICENSE")
	code, err3 := r.sources(dir, "analysis_options.yaml", "lib", "example")
	if err := cmp.Or(err1, err2, err3); err != nil {
		return nil, err
	}
	addresses := optional("homepage: %q\n", r.project.Homepage) + optional("repository: %q\n", r.project.Repository)
	pubspec = bytes.Replace(pubspec, []byte("publish_to: none\n"), []byte(addresses), 1)
	return r.tarGzip(slices.Concat([]file{{name: "pubspec.yaml", text: pubspec}}, documents, code))
}
