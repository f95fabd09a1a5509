package node_test

import (
	"testing"

	muster "muster/clients/go"
	"muster/clients/wire"
)

// The defaults of * reach the rooms that a backend creates, and direct rooms, which nobody creates explicitly.
func TestDefaultsForAllKinds(t *testing.T) {
	t.Parallel()
	ctx, cfg := patient(t), sseConfig()
	cfg.RoomDefaults = []string{"*:keep_ms=forever", "support:keep_ms=1d"}
	n := start(t, cfg)
	const forever = `"keep_ms":9007199254740991,"keep_bytes":9007199254740991`
	awaitAPI(ctx, t, n, "POST", "/v1/rooms", `{"room":"team:a"}`, forever)
	awaitAPI(ctx, t, n, "POST", "/v1/rooms", `{"room":"support:a"}`, `"settings":{"keep_ms":86400000}`)
	sending := connect(t, n, "ann", muster.Options{Wait: true}).Post(ctx, muster.Draft{User: "bob", Body: "hi"})
	<-sending.Done()
	good(t, sending.Err())
	awaitAPI(ctx, t, n, "GET", "/v1/rooms/"+wire.DirectRoom("ann", "bob"), "", forever)
}
