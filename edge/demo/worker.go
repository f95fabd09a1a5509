package demo

import (
	"net/http"

	"muster/clients/js"
)

// Worker serves the service worker of the JavaScript client, which pages in production may use, too.
func Worker() http.Handler { return secure(static("text/javascript; charset=utf-8", js.Worker)) }
