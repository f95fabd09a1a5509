// Bot replies to each message that starts with "@bot", streaming its answer word by word.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"iter"
	"log"
	"strings"
	"time"

	"muster/clients/go/backend"
)

var (
	api = flag.String("api", "http://127.0.0.1:8001", "URL of Muster's HTTP API")
	key = flag.String("key", "muster-dev", "API key")
)

// message is a room message with a body such as {"text":"hi"}.
type message struct {
	backend.RoomMessage
	Body struct{ Text string } `json:"body"`
}

func main() {
	flag.Parse()
	client, err := backend.New(backend.Options{URLs: []string{*api}, Key: *key})
	if err != nil {
		log.Fatal(err)
	}
	// Start at the oldest stored event. In production, save page.Cursor and resume from it after a restart.
	ctx := context.Background()
	for page, err := range client.Follow(ctx, backend.EventsRequest{Types: []string{"room.message"}}) {
		if err != nil {
			log.Fatal(err)
		}
		for _, e := range page.Events {
			var m message
			_ = json.Unmarshal(e.Data, &m) // a body of another shape leaves Text empty
			if question, ok := strings.CutPrefix(m.Body.Text, "@bot "); ok && m.From != "" {
				if err := answer(ctx, client, m, think(question)); err != nil {
					log.Print(err)
				}
			}
		}
	}
}

// answer streams a reply. It reuses the question's client ID, so a redelivered event creates no duplicate message.
func answer(ctx context.Context, client *backend.Client, to message, pieces iter.Seq[string]) error {
	sent, err := client.Send(ctx, to.Room, backend.SendRequest{
		ClientID: to.ClientID, ReplyTo: to.Offset, Open: true, Body: struct{}{},
	})
	if err != nil {
		return err
	}
	var at int64
	for piece := range pieces {
		if _, err := client.Append(ctx, to.Room, sent.Offset, backend.AppendRequest{At: at, Text: piece}); err != nil {
			return err
		}
		at += int64(len(piece))
	}
	_, err = client.Append(ctx, to.Room, sent.Offset, backend.AppendRequest{At: at, End: true})
	return err
}

// think generates the answer in chunks. Replace it with a call to your language model.
func think(question string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for word := range strings.SplitAfterSeq("Why do you ask: "+question, " ") {
			time.Sleep(50 * time.Millisecond)
			if !yield(word) {
				return
			}
		}
	}
}
