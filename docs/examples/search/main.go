// Search indexes room messages. Type a user ID and a word, and it prints the matching messages that the user can read.
// It shows how to feed an external search engine. Muster also has its own search: see docs/reference/search.md.
package main

import (
	"cmp"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"maps"
	"slices"
	"strings"
	"sync"
	"unicode"

	"muster/clients/go/backend"
)

var (
	api = flag.String("api", "http://127.0.0.1:8001", "URL of Muster's HTTP API")
	key = flag.String("key", "muster-dev", "API key")
)

type place struct {
	room   string
	offset int64
}

// index maps each word to the messages that have contained it. Entries are never removed: find fetches each match from
// Muster, so edits, deletions and permissions are always current.
type index struct {
	sync.Mutex
	places map[string]map[place]bool
}

func main() {
	flag.Parse()
	client, err := backend.New(backend.Options{URLs: []string{*api}, Key: *key})
	if err != nil {
		log.Fatal(err)
	}
	ctx, x := context.Background(), &index{places: map[string]map[place]bool{}}
	go x.follow(ctx, client)
	for {
		var user, word string
		if _, err := fmt.Scan(&user, &word); err != nil {
			return
		}
		fmt.Printf("%q\n", x.find(ctx, client.As(user), strings.ToLower(word)))
	}
}

// follow indexes messages from the oldest stored event on. In production, save page.Cursor together with the index.
func (x *index) follow(ctx context.Context, client *backend.Client) {
	for page, err := range client.Follow(ctx, backend.EventsRequest{Types: []string{"room.message", "room.edit"}}) {
		if err != nil {
			log.Fatal(err)
		}
		for _, e := range page.Events {
			var m backend.RoomMessage
			if json.Unmarshal(e.Data, &m) == nil {
				x.add(m)
			}
		}
	}
}

// textOf returns the text of a body such as {"text":"hi"}, followed by any streamed text.
func textOf(e backend.RoomMessage) string {
	var body struct{ Text string }
	_ = json.Unmarshal(e.Body, &body) // a body of another shape leaves Text empty
	return body.Text + e.Text
}

func words(e backend.RoomMessage) []string {
	return strings.FieldsFunc(strings.ToLower(textOf(e)), func(r rune) bool {
		return !unicode.In(r, unicode.L, unicode.N)
	})
}

func (x *index) add(e backend.RoomMessage) {
	x.Lock()
	defer x.Unlock()
	for _, word := range words(e) {
		if x.places[word] == nil {
			x.places[word] = map[place]bool{}
		}
		x.places[word][place{e.Room, cmp.Or(e.Edits, e.Offset)}] = true
	}
}

func (x *index) find(ctx context.Context, user *backend.Client, word string) (found []string) {
	x.Lock()
	places := maps.Clone(x.places[word])
	x.Unlock()
	for at := range places {
		if e := read(ctx, user, at); slices.Contains(words(e), word) {
			found = append(found, fmt.Sprintf("%s, %s: %s", e.Room, e.From, textOf(e)))
		}
	}
	slices.Sort(found)
	return found
}

// read returns the message as the user sees it now, or an empty one if the user is not a member. An API key can read
// every room, so read checks the user's role itself.
func read(ctx context.Context, user *backend.Client, at place) (none backend.RoomMessage) {
	if room, err := user.Room(ctx, at.room); err != nil || room.Role == "" {
		return none
	}
	page, err := user.History(ctx, at.room, backend.HistoryRequest{Before: at.offset + 1, Limit: 1})
	if err != nil || len(page.Messages) == 0 {
		return none
	}
	return page.Messages[0]
}
