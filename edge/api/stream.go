package api

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"muster/clients/wire"
)

// Times of a stream of events.
const (
	streamPoll  = 500 * time.Millisecond // between two looks at what is new
	streamAlive = 15 * time.Second       // of silence until the cursor goes, to keep proxies from closing
	streamWrite = 30 * time.Second       // for the reader to take a batch
	streamBatch = 100                    // events at once
	maxStreams  = 100
)

// streamRequest reads the parameters of a stream, which huma does not see.
func streamRequest(r *http.Request) *eventsRequest {
	q := r.URL.Query()
	cursor := cmp.Or(r.Header.Get("Last-Event-ID"), q.Get("cursor")) // the browser's own memory is the newer
	return &eventsRequest{Cursor: cursor, Types: q["types"], Limit: streamBatch}
}

// stream answers with events as they come, until the reader goes or the server does.
func (a *API) stream(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	if a.streaming.Add(1) > maxStreams {
		a.streaming.Add(-1)
		writeError(w, Fail(wire.CodeBusy, 5*time.Second, "this node already has the maximum of %d event streams", maxStreams))
		return
	}
	defer a.streaming.Add(-1)
	in := streamRequest(r)
	at, err := in.from(ctx, a)
	if err != nil {
		writeError(w, callError(err))
		return
	}
	w.Header().Set("Content-Type", "text/event-stream")
	w.Header().Set("Cache-Control", "no-store, no-transform") // or a proxy may wait for enough to compress
	w.Header().Set("X-Accel-Buffering", "no")                 // or nginx waits for some KiB
	w.WriteHeader(http.StatusOK)
	if r.Method == http.MethodHead {
		return
	}
	out := &sink{w: w, control: http.NewResponseController(w)}
	_ = out.control.SetReadDeadline(time.Time{}) // of the request, which would end the stream; where there is none, none is set
	if !out.send(bookmark(&at)) {
		return
	}
	wanted := in.wanted(appOf(ctx))
	alive := time.Now()
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		select {
		case <-timer.C:
		case <-ctx.Done():
			return
		case <-a.streams:
			return
		}
		p := readPage(ctx, at, in.Limit, wanted, a.eventsAfter)
		at = p.at
		b := streamed(&p)
		if len(b) == 0 && time.Since(alive) >= streamAlive {
			b = bookmark(&at)
		}
		if len(b) > 0 {
			alive = time.Now()
			if !out.send(b) {
				return
			}
		}
		if p.more {
			timer.Reset(0)
		} else {
			timer.Reset(streamPoll)
		}
	}
}

// bookmark returns an event that only carries the cursor, so that a reader can resume before any other event arrives.
// It has data because some libraries ignore an id without any.
func bookmark(at *places) []byte { return fmt.Appendf(nil, "id: %s\nevent: cursor\ndata: {}\n\n", at) }

// streamed is a page as server-sent events. Only the last carries the cursor: who comes back after a broken batch
// gets all of it again.
func streamed(p *page) []byte {
	var b bytes.Buffer
	if p.missed {
		b.WriteString("event: missed\ndata: {}\n\n")
	}
	for i := range p.events {
		data, err := json.Marshal(&p.events[i])
		if err != nil {
			continue // its data is no JSON: a bug of the shard's, told by the other readers
		}
		if i == len(p.events)-1 {
			fmt.Fprintf(&b, "id: %s\n", p.at.String())
		}
		fmt.Fprintf(&b, "event: %s\ndata: %s\n\n", oneLine(p.events[i].Type), data)
	}
	return b.Bytes()
}

var oneLine = strings.NewReplacer("\n", "", "\r", "").Replace

// sink writes to a reader that may be slow, but not for ever.
type sink struct {
	w       http.ResponseWriter
	control *http.ResponseController
}

func (s *sink) send(b []byte) bool {
	if err := s.control.SetWriteDeadline(time.Now().Add(streamWrite)); err != nil && !errors.Is(err, http.ErrNotSupported) {
		return false
	}
	if _, err := s.w.Write(b); err != nil {
		return false
	}
	return s.control.Flush() == nil
}
