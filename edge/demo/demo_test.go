package demo

import (
	"bytes"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"muster/clients/js"
)

func serve(r *http.Request, mint func(string) (string, error)) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	newHandler(Options{Token: mint}, true).ServeHTTP(w, r)
	return w
}

func TestAssets(t *testing.T) {
	for path, want := range map[string]string{
		"/":             "text/html; charset=utf-8",
		"/demo.css":     "text/css; charset=utf-8",
		"/demo.js":      "text/javascript; charset=utf-8",
		"/inbox.js":     "text/javascript; charset=utf-8",
		"/chat/main.js": "text/javascript; charset=utf-8",
		"/logo.svg":     "image/svg+xml",
	} {
		w := serve(httptest.NewRequest("GET", path, nil), nil)
		if w.Code != 200 || w.Header().Get("Content-Type") != want || w.Body.Len() == 0 {
			t.Errorf("GET %s: %d %s, %d bytes", path, w.Code, w.Header().Get("Content-Type"), w.Body.Len())
		}
		for _, h := range []string{"Content-Security-Policy", "X-Content-Type-Options", "Referrer-Policy", "Cross-Origin-Opener-Policy"} {
			if w.Header().Get(h) == "" {
				t.Errorf("GET %s: no %s", path, h)
			}
		}
		again := httptest.NewRequest("GET", path, nil)
		again.Header.Set("If-None-Match", w.Header().Get("ETag"))
		if w := serve(again, nil); w.Code != http.StatusNotModified || w.Body.Len() != 0 {
			t.Errorf("GET %s with its ETag: %d, %d bytes", path, w.Code, w.Body.Len())
		}
	}
	if w := serve(httptest.NewRequest("GET", "/muster.js", nil), nil); !bytes.Equal(w.Body.Bytes(), js.Source) {
		t.Error("/muster.js is not clients/js/dist/muster.js")
	} else if h := w.Header(); h.Get("Access-Control-Allow-Origin") != "*" || h.Get("Cross-Origin-Resource-Policy") != "cross-origin" {
		t.Errorf("pages of other origins cannot import /muster.js: %v", h)
	}
	for _, path := range []string{"/assets/index.html", "/index.html", "/chat.html", "/chat/", "/v1/ws", "/x"} {
		if w := serve(httptest.NewRequest("GET", path, nil), nil); w.Code != 404 {
			t.Errorf("GET %s: %d, want 404", path, w.Code)
		}
	}
}

func TestPages(t *testing.T) {
	for path, want := range map[string]string{
		"/":                "welcome.html",
		"/?as=":            "welcome.html",
		"/?as=ann":         "chat.html",
		"/presence":        "welcome.html",
		"/presence?as=ann": "presence.html",
		"/game?as=ann":     "game.html",
		"/chess?as=ann":    "chess.html",
		"/cards?as=ann":    "cards.html",
		"/desk?as=ann":     "desk.html",
	} {
		if w := serve(httptest.NewRequest("GET", path, nil), nil); !bytes.Equal(w.Body.Bytes(), readAsset(want)) {
			t.Errorf("GET %s: %d, and not %s", path, w.Code, want)
		}
	}
	w := serve(httptest.NewRequest("GET", "/?as=ann&watch=bob", nil), nil)
	if to := w.Header().Get("Location"); w.Code != http.StatusFound || to != "/presence?as=ann&watch=bob" {
		t.Errorf("a link that names whom to watch: %d to %q", w.Code, to)
	}
}

func TestChessPageNamesWhatItLacks(t *testing.T) {
	withoutChess := newHandler(Options{}, false)
	for path, lacks := range map[string]bool{"/chess": true, "/chess?as=ann": true, "/cards?as=ann": false} {
		w := httptest.NewRecorder()
		withoutChess.ServeHTTP(w, httptest.NewRequest("GET", path, nil))
		if w.Code != http.StatusOK || strings.Contains(w.Body.String(), "needs npm") != lacks {
			t.Errorf("GET %s: %d\n%s", path, w.Code, w.Body)
		}
	}
}

// The pages must work under their own policy: no script, style or handler inline, and
// nothing from elsewhere; and text of others must never be parsed as HTML.
func TestPagesKeepToTheirPolicy(t *testing.T) {
	asHTML := `innerHTML|outerHTML|insertAdjacentHTML|document\.write|eval\(|new Function`
	forbidden := map[string]string{
		".html": `\sstyle=|\son[a-z]+=|<style|<script>|(src|href)="(https?:)?//`,
		".css":  `url\(|@import`,
		".js":   asHTML,
	}
	for _, name := range assetNames() {
		if bad := forbidden[path.Ext(name)]; bad != "" {
			if found := regexp.MustCompile(bad).Find(readAsset(name)); found != nil {
				t.Errorf("%s has %q", name, found)
			}
		}
	}
	if found := regexp.MustCompile(asHTML).Find(js.Source); found != nil {
		t.Errorf("muster.js has %q", found)
	}
}

// Every id that the scripts of a page ask for is on it, or is made by them.
func TestScriptsAndPagesAgree(t *testing.T) {
	imports := regexp.MustCompile(`(?m)^import .* "(.+)";$`)
	ids := regexp.MustCompile(`(?:\$|field)\("([a-z-]+)"\)`)
	for page, script := range map[string]string{
		"welcome.html": "welcome.js", "presence.html": "demo.js", "game.html": "game/main.js",
		"chess.html": "chess/main.js", "cards.html": "cards/main.js",
	} {
		all := string(readAsset(page))
		for modules, i := []string{script}, 0; i < len(modules); i++ {
			source := string(readAsset(modules[i]))
			all += source
			for _, m := range imports.FindAllStringSubmatch(source, -1) {
				name := path.Join(path.Dir(modules[i]), m[1])
				if name != "muster.js" && name != "chess/chess.js" && !slices.Contains(modules, name) {
					modules = append(modules, name)
				}
			}
		}
		asked := ids.FindAllStringSubmatch(all, -1)
		if len(asked) < 3 {
			t.Fatalf("only %d ids found in %s", len(asked), script)
		}
		for _, m := range asked {
			if !strings.Contains(all, `id="`+m[1]+`"`) && !strings.Contains(all, `id: "`+m[1]+`"`) {
				t.Errorf("%s asks for #%s, which %s has not", script, m[1], page)
			}
		}
	}
}

func TestToken(t *testing.T) {
	mint := func(user string) (string, error) {
		if user == "broken" {
			return "", errors.New("no key")
		}
		return "signed-" + user, nil
	}
	for name, c := range map[string]struct {
		body, kind string
		header     [2]string
		status     int
		want       string
	}{
		"a name":            {body: `{"user":"zoe-m."}`, status: 200, want: `"token":"signed-zoe-m."`},
		"with charset":      {body: `{"user":"a"}`, kind: "application/json; charset=utf-8", status: 200, want: "signed-a"},
		"own origin":        {body: `{"user":"a"}`, header: [2]string{"Origin", "http://example.com"}, status: 200, want: "signed-a"},
		"no name":           {body: `{}`, status: 400, want: "BAD_REQUEST"},
		"not an id":         {body: `{"user":"a b "}`, status: 400, want: "BAD_REQUEST"},
		"too long":          {body: `{"user":"` + strings.Repeat("a", 129) + `"}`, status: 400, want: "BAD_REQUEST"},
		"wrong type":        {body: `{"user":7}`, status: 400, want: "BAD_REQUEST"},
		"no JSON":           {body: `user=a`, status: 400, want: "BAD_REQUEST"},
		"huge":              {body: `{"user":"` + strings.Repeat("a", 5000) + `"}`, status: 400, want: "BAD_REQUEST"},
		"a form":            {body: `{"user":"a"}`, kind: "text/plain", status: 415, want: "BAD_REQUEST"},
		"a foreign page":    {body: `{"user":"a"}`, header: [2]string{"Sec-Fetch-Site", "cross-site"}, status: 403, want: "PERMISSION_DENIED"},
		"a foreign origin":  {body: `{"user":"a"}`, header: [2]string{"Origin", "https://evil.example"}, status: 403, want: "PERMISSION_DENIED"},
		"nobody can sign":   {body: `{"user":"broken"}`, status: 500, want: "INTERNAL"},
		"unknown is passed": {body: `{"user":"a","more":1}`, status: 200, want: "signed-a"},
	} {
		t.Run(name, func(t *testing.T) {
			r := httptest.NewRequest("POST", "/demo/token", strings.NewReader(c.body))
			r.Header.Set("Content-Type", "application/json")
			if c.kind != "" {
				r.Header.Set("Content-Type", c.kind)
			}
			if c.header[0] != "" {
				r.Header.Set(c.header[0], c.header[1])
			}
			w := serve(r, mint)
			if w.Code != c.status || !strings.Contains(w.Body.String(), c.want) || !json.Valid(w.Body.Bytes()) {
				t.Errorf("%d %s, want %d with %s", w.Code, w.Body, c.status, c.want)
			}
		})
	}
	if w := serve(httptest.NewRequest("GET", "/demo/token", nil), mint); w.Code != http.StatusMethodNotAllowed {
		t.Errorf("GET: %d", w.Code)
	}
}
