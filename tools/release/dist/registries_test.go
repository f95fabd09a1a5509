//go:build registries

package main

import (
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"testing"
)

// The registries' own tools accept the packages without a warning, once the project has addresses. They talk to an
// empty registry on this machine.
func TestDryRunsOfPublishing(t *testing.T) {
	registry := httptest.NewServer(http.NotFoundHandler())
	defer registry.Close()
	dir := unpacked(t, exampleProject)
	env := []string{"HOME=" + t.TempDir(), "PUB_HOSTED_URL=" + registry.URL, "npm_config_registry=" + registry.URL}

	t.Log(must(output(dir, env, "npm", "publish", "--dry-run", "./muster-client-"+sample().version+".tgz")))
	dart := must(filepath.Abs(root + "/bin/dart/bin/dart"))
	out, err := output(dir+"/muster-V-dart.tar.gz.d", env, dart, "--suppress-analytics", "pub", "publish", "--dry-run")
	if err != nil {
		t.Fatal(err)
	}
	contains(t, "pub's verdict", out, "Package has 0 warnings")
}
