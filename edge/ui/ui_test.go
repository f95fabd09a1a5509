package ui

import (
	"bytes"
	"compress/gzip"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"muster/clients/js"
)

func get(name, header, value string) *httptest.ResponseRecorder {
	r, w := httptest.NewRequest(http.MethodGet, Path+name, nil), httptest.NewRecorder()
	r.Header.Set(header, value)
	Handler().ServeHTTP(w, r)
	return w
}

func TestServesWhatTheScriptImports(t *testing.T) {
	imports := regexp.MustCompile("(?:from|import\\()[\"`]\\./([\\w.]+)").FindAllSubmatch(js.Chat, -1)
	if len(imports) < 2 {
		t.Fatalf("found only the imports %q", imports)
	}
	for _, match := range imports {
		w := get(string(match[1]), "Origin", "https://app.example")
		if w.Code != http.StatusOK || w.Header().Get("Access-Control-Allow-Origin") != "*" {
			t.Errorf("%s: got %d with %v", match[1], w.Code, w.Header())
		}
	}
}

func TestServesEachTranslation(t *testing.T) {
	names := map[string]string{"de-AT.js": "de.js", "PT_br.js": "pt-BR.js"}
	files, _ := js.Locales.ReadDir("dist")
	for _, file := range files {
		name := strings.TrimPrefix(file.Name(), "muster.locale.")
		names[name] = name
	}
	for asked, name := range names {
		want, err := js.Locales.ReadFile("dist/muster.locale." + name)
		if w := get("locales/"+asked, "Accept", "*/*"); err != nil || !bytes.Equal(w.Body.Bytes(), want) {
			t.Errorf("%s: got status %d and error %v, want the text of %s", asked, w.Code, err, name)
		}
	}
	if w := get("locales/xx.js", "Accept", "*/*"); w.Code != http.StatusNotFound {
		t.Errorf("an unknown language: got %d, want 404", w.Code)
	}
}

func TestFirstLoadIsSmall(t *testing.T) {
	size := get("chat.js", "Accept-Encoding", "gzip").Body.Len()
	for _, match := range regexp.MustCompile(`from"\./([\w.]+)"`).FindAllSubmatch(js.Chat, -1) {
		size += get(string(match[1]), "Accept-Encoding", "gzip").Body.Len()
	}
	t.Logf("%d bytes", size)
	if size > 150_000 {
		t.Errorf("the script and its static imports have %d bytes gzipped, want at most 150,000", size)
	}
}

func TestCompressesAndRevalidates(t *testing.T) {
	w := get("chat.js", "Accept-Encoding", "br, gzip")
	compressed, err := gzip.NewReader(w.Body)
	if err != nil {
		t.Fatal(err)
	}
	if text, _ := io.ReadAll(compressed); !bytes.Equal(text, js.Chat) {
		t.Error("the compressed script differs")
	}
	if again := get("chat.js", "If-None-Match", w.Header().Get("ETag")); again.Code != http.StatusNotModified {
		t.Errorf("revalidating: got %d, want 304", again.Code)
	}
}
