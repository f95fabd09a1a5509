// Package ui serves the script that defines the element <muster-chat>, and the modules that it imports. They contain
// nothing about the server or its users, so any page may load them. Their source is in clients/js/src/embed.
package ui

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"

	"muster/clients/js"
)

// Path is the prefix of the scripts' URLs on the client port.
const Path = "/v1/ui/"

// Handler serves the scripts below Path.
func Handler() http.Handler {
	mux := http.NewServeMux()
	mux.Handle(Path+"chat.js", chat)
	mux.Handle(Path+"muster.js", client)
	mux.Handle(Path+"muster.emoji.js", emoji)
	mux.Handle(Path+"muster.picker.js", picker)
	mux.Handle(Path+"muster.lexer.js", lexer)
	return mux
}

var (
	chat, client  = scriptHandler(js.Chat), scriptHandler(js.Minified)
	emoji, picker = scriptHandler(js.Emoji), scriptHandler(js.Picker)
	lexer         = scriptHandler(js.Lexer)
)

// scriptHandler serves one script, which it compresses on first use. Browsers revalidate it on each use, so that the
// scripts change together after an upgrade.
func scriptHandler(text []byte) http.Handler {
	tag := sync.OnceValue(func() string { return fmt.Sprintf(`W/"%.8x"`, sha256.Sum256(text)) })
	compressed := sync.OnceValue(func() []byte {
		var out bytes.Buffer
		w, _ := gzip.NewWriterLevel(&out, gzip.BestCompression)
		_, _ = w.Write(text) // a buffer does not fail
		_ = w.Close()
		return out.Bytes()
	})
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		head, body := w.Header(), text
		head.Set("Content-Type", "text/javascript; charset=utf-8")
		head.Set("X-Content-Type-Options", "nosniff")
		head.Set("Access-Control-Allow-Origin", "*")
		head.Set("Cross-Origin-Resource-Policy", "cross-origin")
		head.Set("Cache-Control", "no-cache")
		head.Set("Vary", "Accept-Encoding")
		head.Set("ETag", tag())
		if strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") {
			head.Set("Content-Encoding", "gzip")
			body = compressed()
		}
		http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(body))
	})
}
