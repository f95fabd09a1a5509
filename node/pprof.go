package node

import (
	"net/http"
	"net/http/pprof"
	"strings"

	"muster/edge/api"
)

// withPprof adds /debug/pprof to h. Requests need an API key that is not restricted to one app.
func withPprof(h http.Handler, keys []api.Key) http.Handler {
	profiles := http.NewServeMux()
	profiles.HandleFunc("/debug/pprof/", pprof.Index)
	profiles.HandleFunc("/debug/pprof/profile", pprof.Profile)
	profiles.HandleFunc("/debug/pprof/symbol", pprof.Symbol)
	profiles.HandleFunc("/debug/pprof/trace", pprof.Trace)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasPrefix(r.URL.Path, "/debug/pprof/") {
			h.ServeHTTP(w, r)
			return
		}
		if key, refused := api.KeyOf(r, keys); refused == nil && key.App == "" {
			profiles.ServeHTTP(w, r)
			return
		}
		http.Error(w, "an API key is required; send the header Authorization: Bearer KEY", http.StatusUnauthorized)
	})
}
