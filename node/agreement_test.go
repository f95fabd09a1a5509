package node

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestFindDifferences(t *testing.T) {
	long := strings.Fields("alpha:keep_ms=30d beta:keep_ms=30d gamma:keep_ms=30d delta:keep_ms=30d omega:keep_ms=30d")
	for _, c := range []struct {
		usual, odd Config
		want       string
	}{
		{Config{}, Config{RoomDefaults: []string{"team:keep_ms=1h"}},
			"[room-defaults is (not set) on n1, n3; but team:keep_ms=1h on n2]"},
		{Config{RoomDefaults: long}, Config{RoomDefaults: append([]string{"team:keep_ms=1h"}, long...)},
			"[room-defaults is … on n1, n3; but …,team:keep_ms=1h on n2]"},
		{Config{GameSecret: []string{"a"}}, Config{GameSecret: []string{"b"}},
			"[game-secret is (hidden) on n1, n3; but (hidden) on n2]"},
		{Config{}, Config{Webhook: "https://ann:password@example.com"},
			"[webhook is (not set) on n1, n3; but (hidden) on n2]"},
		{Config{Pools: []string{"a:max=2", "a:max=4"}}, Config{Pools: []string{"a:max=4", "a:max=2"}},
			"[pools is a:max=2,a:max=4 on n1, n3; but a:max=4,a:max=2 on n2]"},
		{Config{Search: []string{"a", "b"}, MaxFileSize: "1GiB"},
			Config{Search: []string{"b", "a"}, MaxFileSize: "1024MiB", Zone: "z", DrainWindow: time.Hour}, "[]"},
		{Config{Role: "core", Pools: []string{"a:max=2"}, APIKey: []string{"a"}},
			Config{Role: "edge", Issuer: "me", APIKey: []string{"b"}}, "[]"},
	} {
		usual, _ := json.Marshal(c.usual.announcement(""))
		odd, _ := json.Marshal(c.odd.announcement(""))
		nodes := map[string][]byte{"n1": usual, "n2": odd, "n3": usual, "of another release": []byte("[]")}
		if got := fmt.Sprint(findDifferences(nodes)); got != c.want {
			t.Errorf("got  %s\nwant %s", got, c.want)
		}
	}
}

func TestTypedMentionsAreComparedWithinARelease(t *testing.T) {
	on, _ := json.Marshal((&Config{TypedMentions: []string{"*"}}).announcement(""))
	off, _ := json.Marshal((&Config{}).announcement(""))
	previous := []byte(`[{"setting":"typed-mentions","shown":"(not set)","digest":"0"}]`)
	got := fmt.Sprint(findDifferences(map[string][]byte{"n1": on, "n2": off, "n3": previous}))
	if want := "[typed-mentions is * on n1; but (not set) on n2]"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestSizeThatThePreviousReleaseSpellsDifferentlyIsComparedWithinARelease(t *testing.T) {
	usual, _ := json.Marshal((&Config{MaxUserMessageBytes: "512MiB"}).announcement(""))
	odd, _ := json.Marshal((&Config{MaxUserMessageBytes: "off"}).announcement(""))
	previous := []byte(`[{"setting":"max-user-message-bytes","shown":"512MiB","digest":"0"}]`)
	got := fmt.Sprint(findDifferences(map[string][]byte{"n1": usual, "n2": odd, "n3": previous}))
	if want := "[max-user-message-bytes is 536870912 bytes on n1; but off on n2]"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
