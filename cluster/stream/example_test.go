package stream_test

import (
	"context"
	"fmt"
	"log"
	"net"

	"muster/cluster/stream"
)

// Two nodes that know the same secret connect, and one calls the other.
func Example() {
	keys, err := stream.NewKeys([]byte("the secret of this cluster"))
	if err != nil {
		log.Fatal(err)
	}
	start := func(id uint64, up func(stream.Peer)) (*stream.Net, stream.Peer) {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			log.Fatal(err)
		}
		self := stream.Peer{Node: id, Name: fmt.Sprint("n", id), Addr: l.Addr().String(), Incarnation: 1}
		n, err := stream.Listen(stream.Config{Self: self, Cluster: "c", Listener: l, Keys: keys, Classes: 1, Up: up})
		if err != nil {
			log.Fatal(err)
		}
		return n, self
	}
	connected, done := context.WithCancel(context.Background())
	defer done()
	one, first := start(1, func(stream.Peer) { done() })
	defer one.Stop()
	two, second := start(2, nil)
	defer two.Stop()

	two.Handle("greet", false, func(_ context.Context, from stream.Peer, word []byte) ([]byte, error) {
		return fmt.Appendf(nil, "%s, %s", word, from.Name), nil
	})
	two.SetPeers([]stream.Peer{first})
	one.SetPeers([]stream.Peer{second})
	<-connected.Done()
	answer, err := one.Call(context.Background(), 2, "greet", []byte("hello"))
	fmt.Println(string(answer), err)
	// Output: hello, n1 <nil>
}
