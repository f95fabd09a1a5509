package pusher

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"muster/actors/link"
)

func TestWebhookDeliversAroundAnEventThatIsTooLarge(t *testing.T) {
	received := make(chan int, 5)
	backend := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var body struct{ Events []struct{ N int } }
		if json.NewDecoder(http.MaxBytesReader(w, r.Body, 8<<10)).Decode(&body) != nil {
			w.WriteHeader(http.StatusRequestEntityTooLarge)
		}
		for _, e := range body.Events {
			received <- e.N
		}
	}))
	defer backend.Close()
	var events []*link.Event
	for n, size := range []int{3000, 3000, 3000, 9000, 3000} {
		data := fmt.Sprintf(`{"n":%d,"data":%q}`, n, strings.Repeat("x", size))
		events = append(events, &link.Event{Type: link.ChannelEventType, Json: data})
	}
	now := func() time.Time { return time.UnixMilli(0) }
	w := NewWebhook(WebhookConfig{URL: backend.URL, Now: now, Log: slog.New(slog.DiscardHandler)})
	defer w.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	w.deliver(ctx, events)
	close(received)
	var got []int
	for n := range received {
		got = append(got, n)
	}
	if fmt.Sprint(got) != "[0 1 2 4]" {
		t.Errorf("the backend received %v", got)
	}
}
