package main

import (
	"bytes"
	"cmp"
	_ "embed"
	"errors"
	"os"
	"path/filepath"
	"strconv"

	"github.com/goreleaser/nfpm/v2"
	"github.com/goreleaser/nfpm/v2/deb"
	"github.com/goreleaser/nfpm/v2/files"
)

var (
	//go:embed postinst
	postinst []byte
	//go:embed prerm
	prerm []byte
)

// debCopyright is where Debian's users and tools look for a package's license.
const debCopyright = `Muster is licensed under the Apache License 2.0: see /usr/share/common-licenses/Apache-2.0.
` + noticesFile + ` in this directory has the licenses of the works that it contains.
`

// deb returns the Debian package. Its first installation creates keys and settings, but starts no server.
func (s server) deb() ([]byte, error) {
	dir, err := os.MkdirTemp("", "muster-deb")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	info := nfpm.WithDefaults(&nfpm.Info{
		Name: "muster", Arch: s.arch, Version: s.version, MTime: s.at, Section: "net", DisableGlobbing: true,
		Maintainer: cmp.Or(s.project.Maintainer, authors), Homepage: s.project.website(), License: "Apache-2.0",
		Description: "Server for presence, chat and multiplayer lobbies\n" +
			"Muster is a single program with its own replicated storage.",
	})
	info.Depends, info.Recommends = []string{"passwd"}, []string{"ca-certificates"}
	info.Scripts.PostInstall = filepath.Join(dir, "postinst")
	info.Scripts.PreRemove = filepath.Join(dir, "prerm")
	if err := errors.Join(os.WriteFile(info.Scripts.PostInstall, postinst, 0o755),
		os.WriteFile(info.Scripts.PreRemove, prerm, 0o755)); err != nil {
		return nil, err
	}
	for i, f := range append(s.installed(), file{name: "share/doc/muster/copyright", text: []byte(debCopyright)}) {
		source := filepath.Join(dir, strconv.Itoa(i)) // nfpm reads only from disk
		if err := os.WriteFile(source, f.text, 0o600); err != nil {
			return nil, err
		}
		info.Contents = append(info.Contents, &files.Content{Source: source, Destination: "/usr/" + f.name,
			FileInfo: &files.ContentFileInfo{Mode: f.permissions(), MTime: s.at}})
	}
	if err := nfpm.PrepareForPackager(info, "deb"); err != nil {
		return nil, err
	}
	var b bytes.Buffer
	err = deb.Default.Package(info, &b)
	return b.Bytes(), err
}
