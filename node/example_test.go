package node_test

import (
	"context"
	"fmt"

	muster "muster/clients/go"
	"muster/node"
)

// A server inside another program. Without settings it has keys of its own, free ports and a directory that goes
// with it.
func ExampleStart() {
	ctx := context.Background()
	n := must(node.Start(ctx, node.Config{}))
	defer n.Stop()
	must(0, n.Ready(ctx))
	ann := must(muster.Dial(ctx, n.URL(), muster.Options{Token: must(n.Token("ann"))}))
	defer ann.Close()
	fmt.Println(ann.Session().User)
	// Output: ann
}
