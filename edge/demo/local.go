package demo

import (
	"net/http"
	"net/url"
)

// allowLocalPages passes the requests of pages on the browser's own machine to local, and lets those pages read the
// response. A game's web export, for example, is served from another port. All other requests go to others.
func allowLocalPages(isLocal func(host string) bool, local, others http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Vary", "Origin")
		origin := r.Header.Get("Origin")
		page, err := url.Parse(origin)
		if err != nil || isLocal == nil || !isLocal(page.Hostname()) {
			others.ServeHTTP(w, r)
			return
		}
		w.Header().Set("Access-Control-Allow-Origin", origin)
		local.ServeHTTP(w, r)
	})
}

func answerPreflight(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Access-Control-Allow-Methods", "POST")
	w.Header().Set("Access-Control-Allow-Headers", "*") // engines add headers of their own
	w.WriteHeader(http.StatusNoContent)
}
