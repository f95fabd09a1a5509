package main

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// component is the work of a third party that a binary, the image, the npm package or the site contains.
type component struct {
	kind          string // the type of its package URL: golang, npm, or generic for data
	name, version string
	license       string // an SPDX expression
	notices       []file // its license and notice files
}

func (c component) id() string { return c.kind + "/" + c.name + "@" + c.version }

// readComponents lists the components of all binaries. It derives them from the code, so that a new dependency needs no
// change here, and fails if a license is missing or unknown.
func (r *release) readComponents() error {
	modules, err1 := r.goModules()
	scripts, err2 := r.npmPackages()
	others, err3 := r.otherComponents()
	r.components = slices.Concat(modules, scripts, others)
	slices.SortFunc(r.components, func(a, b component) int { return strings.Compare(a.id(), b.id()) })
	r.components = slices.CompactFunc(r.components, func(a, b component) bool { return a.id() == b.id() })
	return cmp.Or(err1, err2, err3)
}

var noticeName = regexp.MustCompile(`(?i)^(licen[cs]e|copying|notice|patents|third_party_licenses)([-.]\w+)*$`)

// readNotices returns the license and notice files in some directories of a package, sorted by path.
func readNotices(root string, dirs ...string) (notices []file, err error) {
	for _, dir := range dirs {
		entries, _ := os.ReadDir(filepath.Join(root, dir)) // callers check that they got a license
		for _, e := range entries {
			if name := filepath.Join(dir, e.Name()); noticeName.MatchString(e.Name()) && filepath.Ext(name) != ".go" {
				text, err := os.ReadFile(filepath.Join(root, name))
				if err != nil {
					return nil, err
				}
				notices = append(notices, file{name: name, text: text})
			}
		}
	}
	return notices, nil
}

// goModules returns the standard library and the modules that any of the binaries links. A module's notices include
// those in the directories of its linked packages, where modules keep the licenses of code that they have copied.
func (r *release) goModules() (all []component, err error) {
	const format = `{{with .Module}}{{if not .Main}}{{.Path}}@{{.Version}}|{{.Dir}}|{{$.Dir}}{{"\n"}}{{end}}{{end}}`
	roots, dirs := map[string]string{}, map[string][]string{}
	for _, b := range r.binaries {
		lines, err := output(r.root, goEnv(b.os, b.arch), "go", "list", "-deps", "-f", format, "./cmd/muster")
		if err != nil {
			return nil, err
		}
		for line := range strings.Lines(lines) {
			fields := strings.Split(strings.TrimSpace(line), "|")
			module, root := fields[0], fields[1]
			roots[module] = root
			for dir := "." + strings.TrimPrefix(fields[2], root); dir != "."; dir = filepath.Dir(dir) {
				dirs[module] = append(dirs[module], filepath.Clean(dir))
			}
		}
	}
	toolchain, err := output(r.root, nil, "go", "env", "GOVERSION")
	if err != nil {
		return nil, err
	}
	for module, root := range roots {
		c := component{kind: "golang"}
		c.name, c.version, _ = strings.Cut(module, "@")
		linked := slices.Compact(slices.Sorted(slices.Values(append(dirs[module], "."))))
		if c.notices, err = readNotices(root, linked...); err != nil {
			return nil, err
		}
		if c.license, err = identifyLicenses(c.notices); err != nil {
			return nil, fmt.Errorf("%s: %w", module, err)
		}
		all = append(all, c)
		if c.name == "golang.org/x/sys" { // it has Go's own license files, which some installations of Go lack
			c.name, c.version = "stdlib", strings.Replace(strings.Fields(toolchain)[0], "go", "v", 1)
			all = append(all, c)
		}
	}
	return all, nil
}

func goEnv(system, arch string) []string {
	return []string{"GOOS=" + system, "GOARCH=" + arch, "CGO_ENABLED=0"}
}

// licenses are those that Muster accepts in Go modules, each with a phrase that identifies it.
var licenses = []struct{ id, phrase string }{
	{"MPL-2.0", `Mozilla Public License,? version 2\.0`},
	{"Apache-2.0", `Apache License,? Version 2\.0`},
	{"MIT", `Permission is hereby granted, free of charge`},
	{"ISC", `Permission to use, copy, modify, and(/or)? distribute this software for any purpose`},
	{"BSD-3-Clause", `Redistribution and use in source and binary forms.*endorse or promote`},
	{"BSD-2-Clause", `Redistribution and use in source and binary forms`},
}

// identifyLicenses returns the SPDX expression for a module's license files.
func identifyLicenses(notices []file) (string, error) {
	found := map[string]bool{}
	for _, f := range notices {
		if name := strings.ToUpper(filepath.Base(f.name)); strings.HasPrefix(name, "NOTICE") || name == "PATENTS" {
			continue
		}
		text := strings.Join(strings.Fields(string(f.text)), " ")
		inFile := map[string]bool{}
		for _, license := range licenses {
			if regexp.MustCompile("(?i)" + license.phrase).MatchString(text) {
				inFile[license.id] = true
			}
		}
		if inFile["BSD-3-Clause"] { // it contains the two clauses
			delete(inFile, "BSD-2-Clause")
		}
		if len(inFile) == 0 {
			return "", fmt.Errorf("%s is not a known license; if it is acceptable, add it to components.go", f.name)
		}
		maps.Copy(found, inFile)
	}
	if len(found) == 0 {
		return "", errors.New("found no license file")
	}
	return strings.Join(slices.Sorted(maps.Keys(found)), " AND "), nil
}

// banner names a bundled package before its license, in one of the two forms that the build scripts write.
var banner = regexp.MustCompile(`(?m)^/\*! ((?:@[\w.-]+/)?[\w.-]+)|^([@\w./-]+):$`)

// npmPackages returns the SDK's dependencies, and the packages that the banners of its bundles, the console, the demo
// and the site name.
func (r *release) npmPackages() (all []component, err error) {
	sdk, err1 := filesOf(r.path("clients/js/dist"))
	console, err2 := filesOf(r.path("edge/console/dist"))
	chess, err3 := os.ReadFile(r.path("edge/demo/assets/chess/chess.js")) // "make chess" fetches it
	dependencies, err4 := r.npmDependencies()
	if err := cmp.Or(err1, err2, err3, err4); err != nil {
		return nil, err
	}
	site := slices.DeleteFunc(slices.Clone(r.site), func(f file) bool { return f.name != noticesFile })
	projects := map[string][]file{
		"clients/js": sdk, "edge/console": console, "edge/demo": {{text: chess}}, "tools/site": site,
	}
	for _, dir := range slices.Sorted(maps.Keys(projects)) {
		var lock struct {
			Packages map[string]struct{ Version, License string }
		}
		if err := readJSON(r.path(dir, "package-lock.json"), &lock); err != nil {
			return nil, err
		}
		names := namesInBanners(projects[dir])
		if dir == "clients/js" {
			names = append(names, dependencies...)
		}
		for _, name := range names {
			key := "node_modules/" + name
			p, ok := lock.Packages[key]
			if !ok { // another kind of comment or label
				continue
			}
			notices, err := readNotices(r.path(dir, key), ".")
			if err == nil && (len(notices) == 0 || p.License == "") {
				err = fmt.Errorf("%s/%s has no license, or is not installed", dir, key)
			}
			if err != nil {
				return nil, err
			}
			all = append(all, component{"npm", name, p.Version, p.License, notices})
		}
	}
	return all, nil
}

func namesInBanners(bundles []file) (names []string) {
	for _, f := range bundles {
		for _, match := range banner.FindAllSubmatch(f.text, -1) {
			names = append(names, string(match[1])+string(match[2]))
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

// copied lists the works that are copied into the checkout. The pattern finds the version and the notice in the file.
var copied = []struct{ kind, name, license, file, pattern string }{
	{"generic", "unihan", "Unicode-DFS-2016", simplified, `(?s)^(?P<notice>.*?Unicode ([\d.]*\d).*?\n)[^#]`},
	{"generic", "opencc", "Apache-2.0", simplified, `OpenCC ([\d.]*\d)`}, // credited in the notice of unihan
	// The image's root certificates.
	{"generic", "mozilla-root-certificates", "MPL-2.0", "tools/release/go.mod", `x509roots/fallback (\S+)`},
}

const simplified = "actors/chat/search/query/simplified.txt"

func (r *release) otherComponents() (all []component, err error) {
	for _, work := range copied {
		text, err := os.ReadFile(r.path(work.file))
		pattern := regexp.MustCompile(work.pattern)
		match := pattern.FindSubmatch(text)
		if err != nil || match == nil {
			return nil, cmp.Or(err, fmt.Errorf("%s does not name the version of %s", work.file, work.name))
		}
		c := component{kind: work.kind, name: work.name, license: work.license}
		for i, group := range pattern.SubexpNames()[1:] {
			if group == "notice" {
				c.notices = []file{{name: work.file, text: match[i+1]}}
			} else {
				c.version = string(match[i+1])
			}
		}
		all = append(all, c)
	}
	return all, nil
}
