package api

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"syscall"
	"testing"
)

type hungUp struct{ http.ResponseWriter }

func (hungUp) Write([]byte) (int, error) { return 0, syscall.EPIPE }

// A caller that hangs up is no fault of the server, though the library panics over it.
func TestHangUpIsNoPanic(t *testing.T) {
	a := newAPI(t, newFake(t))
	log := &strings.Builder{}
	a.cfg.Log = slog.New(slog.NewTextHandler(log, nil))
	defer func() {
		if p := recover(); p != http.ErrAbortHandler || strings.Contains(log.String(), "panic") {
			t.Errorf("ends with %v, and logs %.200s", p, log)
		}
	}()
	a.ServeHTTP(hungUp{httptest.NewRecorder()}, newRequest("POST", "/v1/presence", `{"users":["alice"]}`))
}
