// Package chrome drives a headless Chromium for browser tests. It is apart from testkit because the DevTools protocol
// takes long to compile.
package chrome

import (
	"context"
	"os"
	"os/exec"
	"testing"

	"github.com/chromedp/chromedp"

	"muster/test/testkit"
	"muster/test/testkit/wait"
)

// Browser is a headless Chromium together with the site whose pages it opens.
type Browser struct {
	Address string           // host and port of the site
	Server  *testkit.Process // optional; its log is printed when a tab fails the test

	ctx context.Context
}

// unusedFeatures start additional renderer processes for each profile, for a toolbar that no test sees and for pages
// that no test opens. The first two are those that chromedp disables by default.
const unusedFeatures = "Translate,BlinkGenPropertyTrees,InitialWebUI,WebUIReloadButton,PreloadTopChromeWebUI," +
	"WebUIOmniboxPopup,WebUIOmniboxAimPopup,SpareRendererForSitePerProcess"

// Start starts Chromium. Use At to choose a site. If Chromium is not installed the test fails, so that browser
// tests are never skipped unnoticed.
func Start(t testing.TB) *Browser {
	t.Helper()
	return startBrowser(t, findChromium(t))
}

// StartLight is Start with Chromium's headless shell, if that is installed. The shell has the same web
// engine and needs much less CPU for each tab, but has no notifications and no windows that could be minimized.
func StartLight(t testing.TB) *Browser {
	t.Helper()
	program := findChromium(t)
	// Debian's wrapper in /usr/bin does not exec the program, which would then outlive the test.
	if shell, err := exec.LookPath("/usr/lib/chromium/chromium-headless-shell"); err == nil {
		program = shell
	}
	return startBrowser(t, program)
}

func startBrowser(t testing.TB, program string) *Browser {
	t.Helper()
	options := append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.ExecPath(program), chromedp.DisableGPU, chromedp.WSURLReadTimeout(wait.Timeout),
		chromedp.Flag("disable-features", unusedFeatures),
		chromedp.Flag("autoplay-policy", "no-user-gesture-required"),
		chromedp.Flag("enable-bfcache", true), // the shell's default differs from Chromium's
		// Without a GPU, even a small animation such as a typing indicator keeps a processor busy.
		chromedp.Flag("force-prefers-reduced-motion", true))
	if os.Geteuid() == 0 { // Chromium's sandbox refuses to run as root
		options = append(options, chromedp.NoSandbox)
	}
	ctx, stop := chromedp.NewExecAllocator(context.Background(), options...)
	ctx, cancel := chromedp.NewContext(ctx)
	t.Cleanup(func() {
		if err := chromedp.Cancel(ctx); err != nil {
			t.Errorf("stopping %s: %v", program, err)
		}
		cancel()
		stop()
	})
	if err := chromedp.Do(ctx); err != nil {
		t.Fatalf("starting %s: %v", program, err)
	}
	return &Browser{ctx: ctx}
}

func findChromium(t testing.TB) string {
	t.Helper()
	for _, name := range []string{"/usr/bin/chromium", "chromium", "chromium-browser", "google-chrome"} {
		if path, err := exec.LookPath(name); err == nil {
			return path
		}
	}
	t.Fatal("Chromium not found. `make packages` installs it.")
	return ""
}

// At returns the same Chromium for the site at a host and port.
func (b *Browser) At(address string) *Browser { return &Browser{Address: address, ctx: b.ctx} }

// Serve starts `muster serve --dev` and returns the same Chromium for that server's pages, and the URL of its HTTP API.
func (b *Browser) Serve(t testing.TB, args ...string) (site *Browser, api string) {
	t.Helper()
	server, _, api := testkit.Serve(t, args...)
	address, _ := server.WaitReady()
	return &Browser{Address: address, Server: server, ctx: b.ctx}, api
}

// URL returns the URL of a path on the site.
func (b *Browser) URL(path string) string { return "http://" + b.Address + path }

// Open opens a path in a new profile, which shares no storage with other tabs.
func (b *Browser) Open(t *testing.T, path string) *Tab {
	t.Helper()
	return b.newTab(t, b.ctx, path, chromedp.WithNewBrowserContext())
}

func (b *Browser) serverLog() string {
	if b.Server == nil {
		return ""
	}
	return "server log:\n" + b.Server.Output()
}
