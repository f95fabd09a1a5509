package main

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"os"
	"regexp"
)

const wheelTag = "py3-none-any"

func (r *release) wheelPrefix() string { return "muster_backend-" + r.version }

// wheel returns the Python package. It is packed here, so that a release needs no Python and stays reproducible.
func (r *release) wheel() ([]byte, error) {
	metadata, err1 := r.wheelMetadata()
	license, err2 := os.ReadFile(r.path("LICENSE"))
	files, err3 := r.sources("clients/python", "muster")
	if err := cmp.Or(err1, err2, err3); err != nil {
		return nil, err
	}
	info := r.wheelPrefix() + ".dist-info/"
	format := "Wheel-Version: 1.0\nGenerator: muster\nRoot-Is-Purelib: true\nTag: " + wheelTag + "\n"
	files = append(files, under(info, []file{
		{name: "METADATA", text: metadata},
		{name: "WHEEL", text: []byte(format)},
		{name: "licenses/LICENSE", text: license},
	})...)
	record := []byte(info + "RECORD,,\n")
	for _, f := range files {
		sum := sha256.Sum256(f.text)
		record = fmt.Appendf(record, "%s,sha256=%s,%d\n", f.name, base64.RawURLEncoding.EncodeToString(sum[:]),
			len(f.text))
	}
	return r.zip(append(files, file{name: info + "RECORD", text: record}))
}

// wheelMetadata takes its values from pyproject.toml, where each must be one line that is also JSON.
func (r *release) wheelMetadata() ([]byte, error) {
	manifest, err1 := os.ReadFile(r.path("clients/python/pyproject.toml"))
	readme, err2 := r.page("clients/python/README.md")
	read := func(key string, into any) error {
		line := regexp.MustCompile(`(?m)^` + key + ` = (.*)`).FindSubmatch(manifest)
		if line == nil {
			return fmt.Errorf("pyproject.toml lacks %s", key)
		}
		return json.Unmarshal(line[1], into)
	}
	var name, summary, python string
	var dependencies []string
	err := cmp.Or(err1, err2, read("name", &name), read("description", &summary), read("requires-python", &python),
		read("dependencies", &dependencies))
	text := fmt.Sprintf("Metadata-Version: 2.4\nName: %s\nVersion: %s\nSummary: %s\nRequires-Python: %s\n",
		name, r.version, summary, python)
	for _, dependency := range dependencies {
		text += "Requires-Dist: " + dependency + "\n"
	}
	text += optional("Project-URL: Homepage, %s\n", r.project.website())
	text += "License-Expression: Apache-2.0\nLicense-File: LICENSE\nDescription-Content-Type: text/markdown\n\n"
	return append([]byte(text), readme...), err
}
