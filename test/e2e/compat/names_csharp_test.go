package compat

import (
	"cmp"
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"

	"muster/test/testkit"
)

var (
	csharpType   = regexp.MustCompile(`^\t(public|internal)?.*?\b(?:class|struct|enum|interface) (\w+)(?: : (\w+))?`)
	csharpMember = regexp.MustCompile(`^\t\tpublic ([^=({;]+)(\()?`)
)

// addCSharp adds the public types of the C# client and their public members, with their types but without parameters.
// It relies on their layout: types are indented by one tab, members by two.
func (n names) addCSharp(t *testing.T, pattern string) {
	t.Helper()
	files, err := fs.Glob(os.DirFS(testkit.Path(".")), pattern)
	if err != nil || len(files) == 0 {
		t.Fatalf("%s: %d files, %v", pattern, len(files), err)
	}
	bases := map[string]string{}
	for _, file := range files {
		publicType := ""
		for line := range strings.Lines(testkit.ReadFile(t, file)) {
			if m := csharpMember.FindStringSubmatch(line); m != nil && publicType != "" {
				member := strings.Replace(strings.TrimSpace(m[1]), "async ", "", 1) // not part of the signature
				member += strings.Replace(m[2], "(", "()", 1)
				n.add("csharp %s: %s", publicType, member)
				n.add("csharp %s: %s", publicType, strings.TrimPrefix(member, "override ")) // callers see no difference
			} else if m := csharpType.FindStringSubmatch(line); m != nil && m[1] == "public" {
				publicType = m[2]
				bases[publicType] = cmp.Or(bases[publicType], m[3])
				n.add("csharp %s", publicType)
			} else if m != nil && m[1] != "" {
				publicType = ""
			}
		}
	}
	for derived, base := range bases {
		n.inherit("csharp "+base+": ", "csharp "+derived+": ")
	}
}
