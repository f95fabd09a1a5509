// Search keeps an index of what is said in rooms. Type a user and a word, and it shows what that user may read of it.
package main

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"sync"
	"unicode"

	"muster/docs/examples/backend"
)

type place struct {
	room   string
	offset uint64
}

// index says where words have stood. What stands there now, and who may read it, Muster is asked.
type index struct {
	sync.Mutex
	places map[string]map[place]bool
}

func main() {
	flag.Parse()
	x := &index{places: map[string]map[place]bool{}}
	go func() {
		for e := range backend.Events("room.message,room.edit") {
			x.add(e.Data)
		}
	}()
	for {
		var user, word string
		if _, err := fmt.Scan(&user, &word); err != nil {
			return
		}
		fmt.Printf("%q\n", x.find(user, strings.ToLower(word)))
	}
}

func words(e backend.Entry) []string {
	return strings.FieldsFunc(strings.ToLower(e.Says()), func(r rune) bool {
		return !unicode.In(r, unicode.L, unicode.N)
	})
}

func (x *index) add(e backend.Entry) {
	x.Lock()
	defer x.Unlock()
	for _, word := range words(e) {
		if x.places[word] == nil {
			x.places[word] = map[place]bool{}
		}
		x.places[word][place{e.Room, cmp.Or(e.Edits, e.Offset)}] = true
	}
}

func (x *index) find(user, word string) (found []string) {
	x.Lock()
	places := maps.Clone(x.places[word])
	x.Unlock()
	for at := range places {
		if e := read(user, at); slices.Contains(words(e), word) {
			found = append(found, fmt.Sprintf("%s, %s: %s", e.Room, e.From, e.Says()))
		}
	}
	slices.Sort(found)
	return found
}

// read is a message as a member is shown it now. The application may read every room, so it looks at the role itself.
func read(user string, at place) backend.Entry {
	var got struct {
		Role     string
		Messages []backend.Entry
	}
	room, as := "/v1/rooms/"+at.room, "?user="+url.QueryEscape(user)
	if backend.Call("GET", room+as, nil, &got) != nil || got.Role == "" {
		return backend.Entry{}
	}
	if backend.Call("GET", fmt.Sprint(room, "/messages", as, "&limit=1&before=", at.offset+1), nil, &got) != nil ||
		len(got.Messages) == 0 {
		return backend.Entry{}
	}
	return got.Messages[0]
}
