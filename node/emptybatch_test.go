package node_test

import (
	"testing"

	"muster/clients/go/backend"
	"muster/node"
	"muster/test/testkit"
)

func TestEmptyBatchesHaveEmptyResults(t *testing.T) {
	t.Parallel()
	n := testkit.StartNode(t, node.Config{APIKey: []string{backendKey}})
	api, ctx := must(backend.New(backend.Options{URLs: apiURLs(n), Key: backendKey})), t.Context()
	want := func(name string, results int, err error) {
		t.Helper()
		if results != 0 || err != nil {
			t.Errorf("%s: %d results, %v", name, results, err)
		}
	}
	presences, err := api.Presence(ctx, backend.PresenceRequest{})
	want("presence", len(presences.Presences), err)
	presences, err = api.As("ann").Presence(ctx, backend.PresenceRequest{Users: []string{}})
	want("presence as a user", len(presences.Presences), err)
	published, err := api.Publish(ctx, backend.PublishRequest{Body: 1})
	want("publish", len(published.Results), err)
	set, err := api.SetContacts(ctx, "ann", backend.SetContactsRequest{})
	want("set contacts", len(set.Results), err)
	imported, err := api.ImportContacts(ctx, backend.ImportContactsRequest{})
	want("import contacts", len(imported.Results), err)
}
