package api

import (
	"encoding/json"
	"net/http"
)

// Health adds the health checks to a mux. /healthz succeeds while the process runs. /readyz succeeds if the node can
// take traffic, and otherwise returns 503 with the reasons. Both the API's listener and the clients' listener use it.
func Health(mux *http.ServeMux, ready func() []string) {
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) {
		writeHealth(w, http.StatusOK, map[string]any{"status": "ok"})
	})
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, _ *http.Request) {
		if why := ready(); len(why) > 0 {
			writeHealth(w, http.StatusServiceUnavailable, map[string]any{"status": "not ready", "reasons": why})
			return
		}
		writeHealth(w, http.StatusOK, map[string]any{"status": "ready"})
	})
}

func writeHealth(w http.ResponseWriter, status int, doc map[string]any) {
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(doc)
}
