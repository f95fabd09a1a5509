// Package backend is what the examples need of Muster's HTTP API.
package backend

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"iter"
	"log"
	"net/http"
	"net/url"
	"time"
)

var (
	api = flag.String("api", "http://127.0.0.1:8001", "where Muster's HTTP API is")
	key = flag.String("key", "muster-dev", "its key")
)

// Entry is an entry of a room's log. The examples take bodies such as {"text":"hi"}.
type Entry struct {
	Room, From, Text string
	ClientID         string `json:"client_id"`
	Offset, Edits    uint64
	Body             json.RawMessage
}

// Says is the text of its body, and what has grown.
func (e Entry) Says() string {
	var body struct{ Text string }
	_ = json.Unmarshal(e.Body, &body) // another sort of body says nothing here
	return body.Text + e.Text
}

// Event is what has happened.
type Event struct {
	Type string
	Data Entry
}

// Call makes a request again and again while Muster cannot take it: each of the examples' may come twice.
func Call(method, path string, body, answer any) error {
	for {
		again, err := try(method, path, body, answer)
		if !again {
			return err
		}
		log.Print(err)
		time.Sleep(time.Second)
	}
}

func try(method, path string, body, answer any) (again bool, err error) {
	var text []byte
	if body != nil {
		text, _ = json.Marshal(body)
	}
	r, err := http.NewRequest(method, *api+path, bytes.NewReader(text))
	if err != nil {
		return false, err
	}
	r.Header = http.Header{"Authorization": {"Bearer " + *key}, "Content-Type": {"application/json"}}
	resp, err := (&http.Client{Timeout: time.Minute}).Do(r)
	if err != nil {
		return true, err
	}
	defer resp.Body.Close()
	if status := resp.StatusCode; status >= 300 {
		text, _ = io.ReadAll(resp.Body)
		return status >= 500 || status == http.StatusTooManyRequests, fmt.Errorf("%s: %s", path, text)
	}
	return false, json.NewDecoder(resp.Body).Decode(&answer)
}

// Events goes over those of some types for ever, from the oldest that is kept. A real program stores the cursor with
// what it makes of them, and goes on from there.
func Events(types string) iter.Seq[Event] {
	return func(yield func(Event) bool) {
		for query := (url.Values{"types": {types}}); ; {
			var page struct {
				Events []Event
				Cursor string
				More   bool
			}
			if err := Call("GET", "/v1/events?"+query.Encode(), nil, &page); err != nil {
				log.Fatal(err)
			}
			for _, e := range page.Events {
				if !yield(e) {
					return
				}
			}
			if query.Set("cursor", page.Cursor); !page.More {
				time.Sleep(200 * time.Millisecond)
			}
		}
	}
}
