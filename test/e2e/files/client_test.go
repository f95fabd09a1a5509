package files

import (
	"bytes"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/uuid"

	"muster/clients/wire"
	"muster/test/testkit"
)

func clientID() string { return uuid.Must(uuid.NewV7()).String() }

// response has the status 0 if there was none.
type response struct {
	status int
	header http.Header
	body   string
}

// fetch makes one request. A URL that is only a path is resolved against base. header has names and values in turn.
func fetch(t *testing.T, method, base, url string, body []byte, header ...string) response {
	if strings.HasPrefix(url, "/") {
		url = base + url
	}
	r, err := http.NewRequestWithContext(t.Context(), method, url, bytes.NewReader(body))
	if err != nil {
		return response{body: err.Error()}
	}
	for r.Close = true; len(header) > 0; header = header[2:] {
		r.Header.Set(header[0], header[1])
	}
	resp, err := (&http.Client{Timeout: testkit.Timeout}).Do(r)
	if err != nil {
		return response{body: err.Error()}
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		return response{body: err.Error()}
	}
	return response{resp.StatusCode, resp.Header, string(text)}
}

func put(t *testing.T, base string, ticket *wire.UploadReply, content string) response {
	var header []string
	for _, h := range ticket.Headers {
		header = append(header, h.Name, h.Value)
	}
	return fetch(t, http.MethodPut, base, ticket.Url, []byte(content), header...)
}

// httpBase returns the HTTP address of a WebSocket URL.
func httpBase(url string) string { return "http" + strings.TrimSuffix(url[len("ws"):], wire.Path) }

// localKeys returns the objects in a data directory, and any upload in progress.
func localKeys(data string) (keys []string) {
	_ = fs.WalkDir(os.DirFS(filepath.Join(data, "files")), ".", func(name string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() && name != ".secret" {
			keys = append(keys, name)
		}
		return nil
	})
	return keys
}

// command returns a command without its outer braces. NEW_ID stands for a new client ID.
func command(format string, args ...any) string {
	return strings.Replace(fmt.Sprintf(format, args...), "NEW_ID", `"client_id":"`+clientID()+`"`, 1)
}
