package recovery

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"muster/internal/bucket"
	"muster/node/backups"
)

// firstLine keeps the first line of a log, and then cancels a context.
type firstLine struct {
	text   string
	cancel func()
}

func (l *firstLine) Write(p []byte) (int, error) {
	l.text = string(p)
	l.cancel()
	return len(p), nil
}

func TestRestoreWaitsForAMissingBucket(t *testing.T) {
	store := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "<Error><Code>NoSuchBucket</Code></Error>", http.StatusNotFound)
	}))
	defer store.Close()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	log := &firstLine{cancel: cancel}
	f := &Founder{Looks: true, Log: slog.New(slog.NewTextHandler(log, nil))}
	f.Open = func() (*backups.Location, error) {
		return backups.Open(bucket.Config{URL: store.URL + "/mistyped", AccessKey: "a", Secret: "s"})
	}
	if err := f.Await(ctx); err != nil {
		t.Fatal("a new cluster may start before its bucket exists, but got", err)
	}
	f.Restores = true
	if err := f.Await(ctx); !errors.Is(err, context.Canceled) {
		t.Fatal("the node did not wait:", err)
	}
	if !strings.Contains(log.text, "/mistyped: the bucket does not exist") {
		t.Error("the log does not name the cause:", log.text)
	}
}
