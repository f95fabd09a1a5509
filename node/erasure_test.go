package node_test

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"muster/node"
	"muster/persistence"
)

// The markers repeat nothing, so that compression leaves their first occurrence in a block as it is.
const (
	erasedUser  = "Qx7Zk9-vW3"
	erasedText  = "Jh5Tn8-bR2"
	deletedText = "Lp4Gd6-yF1"
	keptText    = "Mc0Vs5-uH8"
)

// filesWith returns the names of the files below a directory that contain a text.
func filesWith(dir, text string) (names []string) {
	must(0, filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || d.Name() == "ballast" {
			return nil // a file may be deleted meanwhile
		}
		if content, _ := os.ReadFile(path); bytes.Contains(content, []byte(text)) {
			names = append(names, d.Name())
		}
		return nil
	}))
	return names
}

// decompress returns a compressed backup in the uncompressed format.
func decompress(t *testing.T, backup string) string {
	dir, options := t.TempDir(), persistence.Options{Ballast: -1}
	must(persistence.Restore(dir, strings.NewReader(backup), options))
	store := must(persistence.Inspect(dir, options))
	defer store.Close()
	var plain strings.Builder
	must(store.Backup(&plain))
	return plain.String()
}

// useEveryFeature leaves the markers wherever a user can. The function that it returns deletes a message. Pushes take
// seconds, so package actors tests them in virtual time.
func useEveryFeature(ctx context.Context, t *testing.T, n *node.Node, api *pushes, pusher pusherApp) func() {
	ann, bob := newGamer(ctx, t, n, erasedUser, `{"rating":1000}`), newGamer(ctx, t, n, "bob", `{"rating":1000}`)
	api.register(erasedUser, "fcm", erasedText)
	room := bob.want("owner", `"room.create":{"kind":"team","client_id":%q}`, newID()).GetRoomCreate().Room
	api.call("POST", "/rooms/"+room+"/members", fmt.Sprintf(`{"users":[%q,"away"]}`, erasedUser))
	party := ann.want("owner", `"room.create":{"kind":"party","client_id":%q}`, newID()).GetRoomCreate().Room
	fill := strings.NewReplacer("ANN", erasedUser, "TEXT", erasedText, "ROOM", room, "PARTY", party,
		"DELETED", deletedText, "KEPT", keptText, "DUE", fmt.Sprint(time.Now().Add(time.Hour).UnixMilli()))
	for _, step := range []struct {
		by      *gamer
		command string
	}{
		{bob, `"send":{"room":"ROOM","client_id":"ID","body":"KEPT","mentions":["ANN"]}`}, // at offset 3
		{bob, `"send":{"room":"ROOM","client_id":"ID","body":"DELETED 1","preview":"DELETED"}`},
		{bob, `"edit":{"room":"ROOM","client_id":"ID","offset":4,"body":"DELETED 2","preview":"DELETED"}`},
		{ann, `"send":{"room":"ROOM","client_id":"ID","body":"TEXT","preview":"TEXT","reply_to":3,"open":true}`},
		{ann, `"append":{"room":"ROOM","offset":6,"text":"TEXT"}`},
		{ann, `"react":{"room":"ROOM","offset":3,"key":"TEXT"}`},
		{ann, `"read":{"room":"ROOM","offset":6}`},
		{bob, `"pin":{"room":"ROOM","offset":6}`},
		{ann, `"send":{"room":"ROOM","client_id":"ID","body":"TEXT","due":DUE}`},
		{ann, `"send":{"user":"bob","client_id":"ID","body":"TEXT"}`},
		{ann, `"publish":{"user":"away","client_id":"ID","body":"TEXT"}`},
		{ann, `"lobby.seat":{"room":"PARTY","data":{"public":{"a":"TEXT"}}}`},
		{ann, `"lobby.invite":{"room":"PARTY","users":["away"]}`},
		{bob, `"room.join":{"room":"PARTY"}`},
		{ann, `"queue.join":{"pool":"ranked","party":"PARTY","attributes":{"mode":"TEXT"},"regions":{"eu":20}}`},
	} {
		command := strings.Replace(fill.Replace(step.command), `"ID"`, `"`+newID()+`"`, 1)
		if r := step.by.want("", "%s", command); r.GetError() != nil {
			t.Fatal(command, r.GetError())
		}
	}
	api.call("POST", "/users/"+erasedUser+"/status", fmt.Sprintf(`{"state":"dnd","text":%q}`, erasedText))
	api.call("POST", "/users/cid/blocks", fmt.Sprintf(`{"add":[%q]}`, erasedUser))
	pusher.connect().join("presence-all", fmt.Sprintf(`{"user_id":%q,"user_info":%q}`, erasedUser, erasedText))
	cached := fill.Replace(`{"channel":"cache-news","name":"post","data":"{\"by\":\"ANN\",\"text\":\"TEXT\"}"}`)
	url := pusher.url("POST", "/events", "", cached, time.Now())
	if status, why := pusher.request("POST", url, cached); status != 200 {
		t.Fatal(status, why)
	}
	return func() { newGamer(ctx, t, n, "bob", "{}").want(`"delete"`, `"delete":{"room":%q,"offset":4}`, room) }
}

//muster:race release runs a whole cluster in one process
func TestErasedDataLeavesEveryDisk(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	cfg, pools := pusherConfig(), guidePools()
	cfg.Pools = pools.Pools
	cfg.RoomDefaults = append(pools.RoomDefaults, "party:lobby.group=party", "party:join=everyone",
		"party:lobby.grace_ms=600000")
	cfg.JWTKey, cfg.APIKey, cfg.Data = gamersKey, []string{backendKey}, t.TempDir()
	cfg.Events, cfg.RoomEvents = true, []string{"*"}
	nodes := must(node.StartCluster(ctx, 3, cfg))
	defer nodes.Stop()
	api := &pushes{t: t, ctx: ctx, api: nodes[0]}
	deleteMessage := useEveryFeature(ctx, t, nodes[1], api, pusherApp{t, nodes[2], cfg.PusherKey, cfg.PusherSecret})

	isTable := func(name string) bool { return strings.HasSuffix(name, ".sst") }
	expect := func(text string, found bool, backup string) {
		t.Helper()
		if strings.Contains(backup, text) != found {
			i := max(strings.Index(backup, text), 100)
			t.Errorf("%s is in the backup: %t; %q", text, !found, backup[i-100:min(i+100, len(backup))])
		}
		for i := range nodes {
			files := filesWith(filepath.Join(cfg.Data, fmt.Sprint("n", i+1)), text)
			if found && !slices.ContainsFunc(files, isTable) || !found && len(files) > 0 {
				t.Errorf("%s is in the files %q of n%d, want it found: %t", text, files, i+1, found)
			}
		}
	}
	api.call("POST", "/purge", "") // moves everything into compressed tables
	backup := api.call("GET", "/backup", "")
	for _, text := range []string{erasedUser, erasedText, deletedText, keptText} {
		expect(text, true, backup)
	}

	deleteMessage()
	api.call("DELETE", "/users/"+erasedUser+"?messages=erase", "")
	if answer := api.call("POST", "/purge", ""); !strings.Contains(answer, `["n1","n2","n3"]`) {
		t.Error(answer)
	}
	backup = decompress(t, api.call("POST", "/backup", ""))
	for _, text := range []string{erasedUser, erasedText, deletedText, keptText} {
		expect(text, text == keptText, backup)
	}
}
