package demo

import (
	"net/http"

	"muster/clients/js"
)

// Worker serves the service worker of the JavaScript client, which pages in production may use, too.
func Worker() http.Handler {
	script := static("text/javascript; charset=utf-8", js.Worker)
	// A worker has the policy of its script, and the page says where it gets tokens and sends commands.
	return secure(script, "default-src 'none'; connect-src *")
}
