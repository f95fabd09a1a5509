package api

import (
	"bytes"
	"compress/gzip"
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/largebody"
)

// padded returns a valid request for presence that has a given size.
func padded(size int) string {
	const start = `{"users":["ann"]`
	return start + strings.Repeat(" ", size-len(start)-1) + "}"
}

func TestOversizedMessageIsRejectedBeforeItIsDecoded(t *testing.T) {
	a := newAPI(t, newFake(t))
	body := `{"Body":[` + strings.Repeat(`{"a":0},`, 900<<10/8) + `0]}`
	for _, path := range []string{"/v1/rooms/team:a/messages", "/v1/publish"} {
		r := newRequest("POST", path, body)
		r.Header.Set(idempotencyHeader, "key") // its digest also decodes the body
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		w := do(a, r)
		runtime.ReadMemStats(&after)
		if allocated := after.TotalAlloc - before.TotalAlloc; allocated > 5*uint64(len(body)) {
			t.Errorf("%s: allocated %d bytes for a body of %d", path, allocated, len(body))
		}
		wantError(t, w, http.StatusRequestEntityTooLarge, wire.CodeTooLarge)
	}
}

func TestLargeRequestCanHoldAMessageAtItsLimit(t *testing.T) {
	a := newAPI(t, newFake(t))
	do(a, newRequest("POST", "/v1/rooms", `{"room":"team:a"}`))
	message := func(size int) string {
		return `{"body":[` + strings.Repeat(" ", 100_000) + `"` + strings.Repeat(`\u0061`, size-len(`[""]`)) + `"]}`
	}
	mustContain(t, a, "POST", "/v1/rooms/team:a/messages", message(wire.MaxBody), `"offset"`)
	w := do(a, newRequest("POST", "/v1/rooms/team:a/messages", message(wire.MaxBody+1)))
	wantError(t, w, http.StatusRequestEntityTooLarge, wire.CodeTooLarge)
}

func TestLargeBodiesInFlightAreBounded(t *testing.T) {
	var zipped bytes.Buffer
	zipper := gzip.NewWriter(&zipped)
	_, _ = io.WriteString(zipper, padded(maxBody))
	_ = zipper.Close()
	for name, change := range map[string]func(*http.Request){
		"plain":   func(*http.Request) {},
		"chunked": func(r *http.Request) { r.ContentLength = -1 },
		"compressed": func(r *http.Request) {
			r.Header.Set("Content-Encoding", "gzip")
			r.Body = io.NopCloser(bytes.NewReader(zipped.Bytes()))
			r.ContentLength = int64(zipped.Len())
		},
	} {
		if testing.Short() && name != "compressed" {
			continue // with the race detector, each takes half a minute
		}
		t.Run(name, func(t *testing.T) { synctest.Test(t, func(t *testing.T) { fillWithLargeBodies(t, change) }) })
	}
}

func fillWithLargeBodies(t *testing.T, change func(*http.Request)) {
	core := newFake(t)
	proceed := make(chan struct{})
	body := padded(maxBody)
	a := newAPI(t, callerFunc(func(ctx context.Context, up *link.Up) (*link.Down, error) {
		if up.GetQuery().GetUsers()[0] == "ann" {
			<-proceed
		}
		return core.Call(ctx, up)
	}))
	done := make(chan *httptest.ResponseRecorder, 100)
	start := func(app string, requests int) {
		for range requests {
			r := newRequest("POST", "/v1/presence?app="+app, body)
			change(r)
			go func() { done <- do(a, r) }()
		}
		synctest.Wait()
	}
	wantOneRejected := func(why string) {
		t.Helper()
		if len(done) != 1 {
			t.Fatalf("%d requests have ended %s, want 1", len(done), why)
		}
		wantError(t, <-done, http.StatusServiceUnavailable, wire.CodeBusy)
	}
	start("first", largebody.MaxOfOneApp/maxBody+1)
	wantOneRejected("at the app's limit")
	start("second", (largebody.MaxInFlight-largebody.MaxOfOneApp)/maxBody+1)
	wantOneRejected("at the node's limit")
	small := newRequest("POST", "/v1/presence?app=first", `{"users":["bob"]}`)
	small.ContentLength = -1
	if w := do(a, small); w.Code != http.StatusOK {
		t.Errorf("a small request: %d %s", w.Code, w.Body)
	}

	close(proceed)
	for range largebody.MaxInFlight / maxBody {
		if w := <-done; w.Code != http.StatusOK {
			t.Fatalf("an admitted request: %d %s", w.Code, w.Body)
		}
	}
	if bytes, turns := a.largeBodies.Held(); bytes != 0 || turns != 0 {
		t.Errorf("still held: %d bytes, %d turns", bytes, turns)
	}
}

func TestLargeBodyWaitsForItsTurnToBeDecoded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newAPI(t, newFake(t))
		var others []*largebody.Lease
		for {
			lease := a.largeBodies.Lease("other")
			_, err := lease.ReadAll(strings.NewReader(padded(largebody.MaxSmall+1)), -1)
			if err != nil || lease.BeginDecoding() != nil {
				break
			}
			others = append(others, lease)
		}
		mustContain(t, a, "POST", "/v1/presence", padded(largebody.MaxSmall), `"ann"`)
		large := padded(largebody.MaxSmall + 1)
		wantError(t, do(a, newRequest("POST", "/v1/presence", large)), http.StatusServiceUnavailable, wire.CodeBusy)

		done := make(chan *httptest.ResponseRecorder)
		go func() { done <- do(a, newRequest("POST", "/v1/presence", large)) }()
		synctest.Wait()
		others[0].EndDecoding()
		if w := <-done; w.Code != http.StatusOK {
			t.Errorf("after its turn: %d %s", w.Code, w.Body)
		}
	})
}
