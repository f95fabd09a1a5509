package main

import (
	"archive/zip"
	"encoding/json"
	"encoding/xml"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// Each package of the C# client has what its package manager looks for, and a program compiles with its files alone.
func TestClientPackages(t *testing.T) {
	r, dir, unity, nuget := sample(), t.TempDir(), t.TempDir(), t.TempDir()
	must(save(dir, r.csharpProducts()))
	made := []string{dir + "/" + unityID + "-" + r.version + ".tgz", dir + "/" + nugetID + "." + r.version + ".nupkg"}

	run(t, "tar", "-C", unity, "-xzf", made[0])
	unity += "/package"
	var manifest, assembly struct{ Name, Version string }
	decode(t, json.Unmarshal, unity+"/package.json", &manifest)
	decode(t, json.Unmarshal, unity+"/Runtime/Muster.asmdef", &assembly)
	if manifest.Name+"-"+manifest.Version+".tgz" != filepath.Base(made[0]) || assembly.Name == "" {
		t.Errorf("%s says %v and %v", made[0], manifest, assembly)
	}
	checkMetas(t, os.DirFS(unity))

	archive, err := zip.OpenReader(made[1])
	if err != nil {
		t.Fatal(err)
	}
	defer archive.Close()
	if err := os.CopyFS(nuget, archive); err != nil {
		t.Fatal(err)
	}
	var spec struct {
		ID      string `xml:"metadata>id"`
		Version string `xml:"metadata>version"`
		Readme  string `xml:"metadata>readme"`
		License string `xml:"metadata>licenseUrl"`
	}
	decode(t, xml.Unmarshal, nuget+"/Muster.Client.nuspec", &spec)
	if spec.ID+"."+spec.Version+".nupkg" != filepath.Base(made[1]) || readText(nuget, spec.Readme) == "" ||
		spec.License != "https://licenses.nuget.org/Apache-2.0" {
		t.Errorf("%s says %v", made[1], spec)
	}

	// Types of a game's own must not get in the way.
	game := filepath.Join(t.TempDir(), "Game.cs")
	source := `class Action {} class Loop {} class Random {} class Room {}
		class Game { static void Main() { new Muster.MusterClient(new Muster.MusterOptions()).Update(); } }`
	if err := os.WriteFile(game, []byte(source), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, dir := range []string{unity + "/Runtime", nuget + "/contentFiles/cs/netstandard2.1"} {
		run(t, "mcs", "-warnaserror", "-r:System.Net.Http", "-out:"+game+".exe", game, "-recurse:"+dir+"/*.cs")
	}
}

func decode(t *testing.T, unmarshal func([]byte, any) error, file string, into any) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err == nil {
		err = unmarshal(text, into)
	}
	if err != nil {
		t.Fatalf("%s: %v", file, err)
	}
}

func checkMetas(t *testing.T, root fs.FS) {
	guid, seen := regexp.MustCompile(`(?m)^guid: [0-9a-f]{32}$`), map[string]bool{"": true}
	err := fs.WalkDir(root, ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || name == "." || strings.HasSuffix(name, ".meta") {
			return err
		}
		meta, err := fs.ReadFile(root, name+".meta")
		own := string(guid.Find(meta))
		if seen[own] {
			t.Errorf("%s has no GUID of its own", name)
		}
		seen[own] = true
		return err
	})
	if err != nil {
		t.Error(err)
	}
}
