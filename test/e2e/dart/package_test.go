package dart

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"muster/node/push/native/providertest"
	"muster/test/testkit"
)

const referencePage = "docs/reference/dart.md"

func TestDartPackage(t *testing.T) {
	t.Parallel()
	provider := providertest.Start(t, 0)
	pushes := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		data := []map[string]string{}
		for _, push := range provider.Accepted(r.URL.Path[1:]) {
			data = append(data, push.Data)
		}
		_ = json.NewEncoder(w).Encode(data) // the Dart test reports a broken response
	}))
	t.Cleanup(pushes.Close)
	_, url, _ := testkit.Serve(t, "--fcm", strings.Join(provider.FCM(), ","),
		"--search", "team", "--pools", "duel:max=2", "--room-defaults", "duel:lobby.capacity=2")
	t.Log(dart(t, testkit.Path("clients/dart"),
		packages, "--enable-asserts", "-DMUSTER_URL="+url, "-DPUSHES_URL="+pushes.URL, "test/all.dart"))
}

// TestDartSources installs a copy of the package in an app, as its README describes. The app has the code of the docs.
func TestDartSources(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	pkg, app := filepath.Join(root, "muster-dart"), filepath.Join(root, "app")
	if err := os.CopyFS(pkg, os.DirFS(testkit.Path("clients/dart"))); err != nil {
		t.Fatal(err)
	}
	install := testkit.CodeBlocks(t, "clients/dart/README.md")[0].Text
	if !strings.Contains(testkit.ReadFile(t, referencePage), install) {
		t.Errorf("%s installs the package differently from its README", referencePage)
	}
	writeFile(t, app+"/pubspec.yaml", "name: app\npublish_to: none\nenvironment:\n  sdk: ^3.8.0\n"+install)

	_, url, _ := testkit.Serve(t)
	address := strings.TrimSuffix(strings.TrimPrefix(url, "ws://"), "/v1/ws")
	program, rest := dartBlocks(t, referencePage)
	writeFile(t, app+"/bin/main.dart", strings.ReplaceAll(program, "127.0.0.1:8000", address))
	writeFile(t, app+"/lib/reference.dart", "import 'dart:typed_data';\nimport 'package:muster/muster.dart';\n"+rest)

	dart(t, pkg, "pub", "get", "--offline")
	dart(t, app, "pub", "get", "--offline")
	t.Run("format", func(t *testing.T) { dart(t, pkg, "format", "--output=none", "--set-exit-if-changed", ".") })
	t.Run("analyze", func(t *testing.T) {
		installFlutterExample(t, root, pkg)
		dart(t, root, "analyze", "--fatal-infos", pkg, app)
	})
	t.Run("first program", func(t *testing.T) {
		got := dart(t, app, "bin/main.dart")
		if !strings.Contains(testkit.ReadFile(t, referencePage), "```text\n"+got+"```") {
			t.Errorf("%s does not show what its program prints:\n%s", referencePage, got)
		}
	})
}

// installFlutterExample moves the Flutter example to a directory that the analyzer does not exclude. Flutter is not
// installed, so the declarations in testdata/packages override the example's dependencies.
func installFlutterExample(t *testing.T, root, pkg string) {
	example, declared := filepath.Join(pkg, "example/installed"), testkit.Path("test/e2e/dart/testdata/packages")
	if err := os.Rename(filepath.Join(pkg, "example/flutter"), example); err != nil {
		t.Fatal(err)
	}
	entries, err := os.ReadDir(declared)
	if err != nil {
		t.Fatal(err)
	}
	overrides := "dependency_overrides:\n"
	for _, entry := range entries {
		if !entry.IsDir() {
			continue
		}
		name := entry.Name()
		if !strings.Contains(testkit.ReadFile(t, "clients/dart/example/flutter/pubspec.yaml"), "\n  "+name+":") {
			t.Errorf("the example does not depend on %s", name)
		}
		dir := filepath.Join(root, "packages", name)
		if err := os.CopyFS(dir+"/lib", os.DirFS(filepath.Join(declared, name))); err != nil {
			t.Fatal(err)
		}
		writeFile(t, dir+"/pubspec.yaml", "name: "+name+"\nenvironment:\n  sdk: ^3.8.0\n")
		overrides += fmt.Sprintf("  %s: {path: %q}\n", name, dir)
	}
	writeFile(t, example+"/pubspec_overrides.yaml", overrides)
	dart(t, example, "pub", "get", "--offline")
}

// dartBlocks returns the first block of Dart code on a page, and all the others.
func dartBlocks(t *testing.T, page string) (first, rest string) {
	var blocks []string
	for _, b := range testkit.CodeBlocks(t, page) {
		if b.Language == "dart" {
			blocks = append(blocks, b.Text)
		}
	}
	if len(blocks) < 2 {
		t.Fatalf("%s has only %d blocks of Dart", page, len(blocks))
	}
	return blocks[0], strings.Join(blocks[1:], "\n")
}
