package edge_test

import (
	"context"
	"fmt"
	"log"
	"net/http/httptest"

	"muster/actors"
	"muster/actors/actorstest"
	"muster/actors/link"
	"muster/actors/shard"
	"muster/clients/go"
	"muster/edge"
	"muster/edge/auth"
)

// anybody lets everyone in, under the name that is the token.
type anybody struct{}

func (anybody) Verify(_ context.Context, token string) (auth.Claims, error) {
	return auth.Claims{App: "chat", User: token}, nil
}

// An edge and a core in one process: Bob connects, and sees that Ann comes.
func Example() {
	rows := &actorstest.Memory{}
	core, err := actors.New(actors.Config{Config: shard.Config{Name: "core-1", Store: rows}})
	if err != nil {
		log.Fatal(err)
	}
	if err := core.Start(); err != nil {
		log.Fatal(err)
	}
	defer core.Stop()
	rows.Open(core, 1)

	sockets, err := edge.New(edge.Config{Node: "edge-1", Auth: anybody{}})
	if err != nil {
		log.Fatal(err)
	}
	defer sockets.Close()
	pipe := link.NewPipe("edge-1", 1, sockets.Core(), core)
	defer pipe.Close(true)
	pipe.Dial()

	server := httptest.NewServer(sockets.Handler())
	defer server.Close()
	url := "ws" + server.URL[len("http"):]
	bob, err := muster.Dial(context.Background(), url, muster.Options{Token: "bob", Watch: []string{"ann"}})
	if err != nil {
		log.Fatal(err)
	}
	defer bob.Close()
	ann, err := muster.Dial(context.Background(), url, muster.Options{Token: "ann"})
	if err != nil {
		log.Fatal(err)
	}
	defer ann.Close()
	for change := range bob.View().Changes(context.Background()) {
		if change.Presence.State.Present() {
			fmt.Println(change.User, change.Presence.State)
			break
		}
	}
	// Output: ann online
}
