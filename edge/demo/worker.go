package demo

import (
	"net/http"

	"muster/clients/js"
)

// Worker serves the JavaScript client's service worker. Unlike the rest of this package, it is also for production.
func Worker() http.Handler {
	script := staticHandler("text/javascript; charset=utf-8", js.Worker)
	// A worker runs under its script's content security policy. The page chooses the URLs for tokens and commands, so
	// the policy must allow connections to any origin.
	return withSecurityHeaders(script, "default-src 'none'; connect-src *")
}
