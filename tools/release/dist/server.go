package main

import (
	"bytes"
	_ "embed"
	"fmt"
	"slices"
	"strings"
	"text/template"
)

// server packs the binary for one system.
type server struct {
	*release
	binary
}

func (s server) products() products {
	// Users know macOS by that name, not as Go's "darwin".
	name := fmt.Sprintf("muster-%s-%s-%s", s.version, strings.Replace(s.os, "darwin", "macos", 1), s.arch)
	switch s.os {
	case "linux":
		return products{name + ".tar.gz": s.archive, name + ".deb": s.deb, name + ".image.tar": s.image}
	case "windows":
		return products{name + ".zip": s.archive}
	}
	return products{name + ".tar.gz": s.archive}
}

// installed returns the files that belong below a prefix such as /usr.
func (s server) installed() []file {
	program := file{name: "bin/muster", text: s.content, mode: 0o755}
	if s.os == "windows" {
		program.name += ".exe"
	}
	files := slices.DeleteFunc(slices.Clone(s.tree), func(f file) bool {
		forLinux := strings.HasSuffix(f.name, ".service") || strings.HasSuffix(f.name, ".yaml")
		return forLinux && s.os != "linux"
	})
	return append(files, program, file{name: "share/doc/muster/" + noticesFile, text: s.notices()})
}

//go:embed archive-readme.md
var readmeSource string

var archiveReadme = template.Must(template.New("").Parse(readmeSource))

// archive has everything in one directory, which also works as /usr/local.
func (s server) archive() ([]byte, error) {
	var readme bytes.Buffer
	values := map[string]string{"version": s.version, "os": s.os, "site": s.project.Homepage}
	if err := archiveReadme.Execute(&readme, values); err != nil {
		return nil, err
	}
	files := append(s.installed(), file{name: "README.md", text: readme.Bytes()})
	for i, f := range files {
		if strings.HasSuffix(f.name, ".service") {
			files[i].text = bytes.ReplaceAll(f.text, []byte("/usr/bin/muster"), []byte("/usr/local/bin/muster"))
		}
	}
	files = under("muster-"+s.version+"/", files)
	if s.os == "windows" {
		return s.zip(files)
	}
	return s.tarGzip(files)
}
