package main

import (
	"cmp"
	"os"
	"regexp"
)

var (
	chartImage    = regexp.MustCompile(`(?m)^  repository: muster\b.*`)
	manifestImage = regexp.MustCompile(`(image: (?:\$\{IMAGE:-)?)muster:[\w.]+`)
	generatedNote = regexp.MustCompile(`^# Generated .*\n#\n`)
	manualPage    = regexp.MustCompile(`\b(docs/[\w/-]+)\.md\b`)
)

// chart returns the Helm chart. "helm package" would store the current time.
func (r *release) chart() ([]byte, error) {
	files, err1 := r.sources("deploy/chart", ".")
	license, err2 := os.ReadFile(r.path("LICENSE"))
	if err := cmp.Or(err1, err2); err != nil {
		return nil, err
	}
	for i, f := range files {
		switch {
		case f.name == "Chart.yaml":
			addresses := optional("home: %q\n", r.project.website()) + optional("sources: [%q]\n", r.project.Repository)
			files[i].text = append(f.text, addresses...)
		case f.name == "values.yaml" && r.project.Image != "":
			files[i].text = chartImage.ReplaceAllLiteral(f.text, []byte("  repository: "+r.project.Image))
		}
	}
	return r.tarGzip(under("muster/", append(files, file{name: "LICENSE", text: license})))
}

// manifest returns a file of deploy/ that names the image of this release, and does not refer to the checkout.
func (r *release) manifest(name string) ([]byte, error) {
	text, err := os.ReadFile(r.path("deploy", name))
	text = generatedNote.ReplaceAll(text, nil)
	text = manualPage.ReplaceAll(text, []byte("the manual's $1.html"))
	return manifestImage.ReplaceAll(text, []byte("${1}"+r.project.image()+":"+r.version)), err
}
