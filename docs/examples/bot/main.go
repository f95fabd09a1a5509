// Bot answers each message that begins with "@bot", word by word.
package main

import (
	"flag"
	"fmt"
	"iter"
	"log"
	"strings"
	"time"

	"muster/docs/examples/backend"
)

func main() {
	flag.Parse()
	for e := range backend.Events("room.message") {
		if question, ok := strings.CutPrefix(e.Data.Says(), "@bot "); ok && e.Data.From != "" {
			if err := answer(e.Data, think(question)); err != nil {
				log.Print(err)
			}
		}
	}
}

// answer writes under the id of the question, so that an event that comes again makes no second message.
func answer(to backend.Entry, pieces iter.Seq[string]) error {
	var now struct{ Offset int }
	path := "/v1/rooms/" + to.Room + "/messages"
	begin := map[string]any{"client_id": to.ClientID, "reply_to": to.Offset, "open": true, "body": struct{}{}}
	if err := backend.Call("POST", path, begin, &now); err != nil {
		return err
	}
	path, at := fmt.Sprint(path, "/", now.Offset, "/append"), 0
	for piece := range pieces {
		if err := backend.Call("POST", path, map[string]any{"at": at, "text": piece}, nil); err != nil {
			return err
		}
		at += len(piece)
	}
	return backend.Call("POST", path, map[string]any{"at": at, "end": true}, nil)
}

// think is where your model goes.
func think(question string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for word := range strings.SplitAfterSeq("Why do you ask: "+question, " ") {
			if time.Sleep(50 * time.Millisecond); !yield(word) {
				return
			}
		}
	}
}
