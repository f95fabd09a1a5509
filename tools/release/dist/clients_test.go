package main

import (
	"os"
	"path/filepath"
	"testing"
)

func TestNPMPackageInstallsWithoutARegistry(t *testing.T) {
	app := t.TempDir()
	must(0, os.WriteFile(filepath.Join(app, "sdk.tgz"), must(must(openRelease(root)).npm()), 0o644))
	must(0, os.WriteFile(filepath.Join(app, "package.json"), []byte("{}"), 0o644))
	env := []string{"npm_config_offline=true", "npm_config_audit=false", "npm_config_cache=" + t.TempDir()}
	must(output(app, env, "npm", "install", "./sdk.tgz"))
	must(output(app, env, "npm", "ci")) // it fails if a library lacks a dependency or a peer

	load := func(entry string) {
		must(output(app, nil, "node", "--eval", "require(process.argv[1]), import(process.argv[1])", entry))
	}
	load("muster-client/server")
	for _, peer := range []string{"node_modules/react", "node_modules/react-dom"} {
		must(0, os.Symlink(must(filepath.Abs(root+"/clients/js/"+peer)), filepath.Join(app, peer)))
	}
	load("muster-client/ui")
}
