package main

import (
	"cmp"
	"fmt"
	"os"
	"path"
	"regexp"
	"strings"
)

// project is project.json, the only place for the project's addresses. Packages leave out what is empty there.
type project struct {
	Repository string // the https URL of the source; a file is at Repository/blob/HEAD/PATH
	Homepage   string // the URL of the site
	Image      string // the image's name in its registry, without a tag
	Maintainer string // "Name <address>"
	Security   string // the address or URL for reports of vulnerabilities
}

// authors stands in for a maintainer where a format requires one.
const authors = "The Muster authors"

func (p *project) read(name string) error {
	if err := readJSON(name, p); err != nil {
		return err
	}
	for _, url := range []string{p.Repository, p.Homepage} {
		if url != "" && !strings.HasPrefix(url, "https://") {
			return fmt.Errorf("%s: %q must begin with https://", name, url)
		}
	}
	if strings.Contains(path.Base(p.Image), ":") {
		return fmt.Errorf("%s: the image %q must have no tag", name, p.Image)
	}
	p.Repository = strings.TrimSuffix(p.Repository, "/")
	return nil
}

func (p project) image() string { return cmp.Or(p.Image, "muster") }

// website returns the best address for a format that has room for only one.
func (p project) website() string { return cmp.Or(p.Homepage, p.Repository) }

// sourceURL returns the address of a file of the checkout, or "" if there is none.
func (p project) sourceURL(name string) string {
	if p.Repository == "" {
		return ""
	}
	return p.Repository + "/blob/HEAD/" + name
}

var (
	relativeLink   = regexp.MustCompile(`\[([^\]]+)\]\(([^):#][^):]*)\)`)
	releaseHeading = regexp.MustCompile(`(?m)^## \d+\.\d+$`)
)

// page returns a Markdown file of the checkout for use outside it. Relative links then lead to the repository or, if
// that has no address, name their page in the site archive.
func (r *release) page(name string) ([]byte, error) {
	text, err := os.ReadFile(r.path(name))
	linked := relativeLink.Match(text)
	text = relativeLink.ReplaceAllFunc(text, func(link []byte) []byte {
		parts := relativeLink.FindSubmatch(link)
		target := path.Join(path.Dir(name), string(parts[2]))
		if url := r.project.sourceURL(target); url != "" {
			return fmt.Appendf(nil, "[%s](%s)", parts[1], url)
		}
		return fmt.Appendf(nil, "%s (`%s`)", parts[1], sitePage(target))
	})
	if linked && r.project.Repository == "" {
		text = fmt.Appendf(text, "\nThe `.html` pages are in the manual, `muster-%s-site.tar.gz`.\n", r.version)
	}
	return text, err
}

// sitePage returns where the site shows a file of the checkout, like htmlPath in tools/site/manual.js.
func sitePage(target string) string {
	name, _, _ := strings.Cut(target, "#")
	if path.Base(name) == "README.md" {
		name = path.Join(path.Dir(name), "index")
	}
	return strings.TrimSuffix(name, ".md") + ".html"
}

// documents returns the README in a directory of the checkout, the changelog, and the license under the given name.
func (r *release) documents(dir, licenseName string) ([]file, error) {
	readme, err1 := r.page(dir + "/README.md")
	changes, err2 := r.page("CHANGELOG.md")
	license, err3 := os.ReadFile(r.path("LICENSE"))
	changes = releaseHeading.ReplaceAll(changes, []byte("$0.0")) // pub.dev looks for the full version
	return []file{
		{name: "README.md", text: readme},
		{name: "CHANGELOG.md", text: changes},
		{name: licenseName, text: license},
	}, cmp.Or(err1, err2, err3)
}

// optional formats a value, or returns "" if it is empty.
func optional(format, value string) string {
	if value == "" {
		return ""
	}
	return fmt.Sprintf(format, value)
}
