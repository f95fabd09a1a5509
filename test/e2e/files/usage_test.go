package files

import (
	"encoding/json"
	"strings"
	"testing"

	"muster/node/usage"
	"muster/test/testkit"
)

func TestUsageCountsFiles(t *testing.T) {
	t.Parallel()
	_, url, api := testkit.Serve(t, "--data", t.TempDir())
	ann := server{t: t, url: url, base: api}.connect("ann")
	photos := ann.createRoom("team", "", "bob")
	talk := ann.createRoom("team", "", "bob")
	ann.send("", in(photos), ann.upload(in(photos), strings.Repeat("x", 8192)))
	ann.upload(in(photos), "unsent")
	deleted := ann.send("", in(talk), ann.upload(in(talk), "deleted"))
	ann.call("", `"delete":{NEW_ID,%s,"offset":%d}`, in(talk), deleted)
	for range 3 {
		ann.send("", in(talk), ann.upload(in(talk), "x"))
	}

	var report usage.DiskUsage
	if err := json.Unmarshal([]byte(testkit.Call(t, api, "/v1/usage?limit=1", "")), &report); err != nil {
		t.Fatal(err)
	}
	for _, got := range []usage.UsageTotals{report.Total, report.Apps[0].UsageTotals} {
		if got.Files != 4 || got.FileBytes != 8195 {
			t.Errorf("got %+v, want 4 files of 8195 bytes", got)
		}
	}
	if got := report.Rooms[0]; got.Room != talk || got.Files != 3 {
		t.Errorf("the largest room by history is %+v, want %s with 3 files", got, talk)
	}
	if got := report.FileRooms; len(got) != 1 || got[0].Room != photos || got[0].FileBytes != 8192 {
		t.Errorf("the largest rooms by files are %+v, want %s with 8192 bytes", got, photos)
	}
	run(t, 0, photos, "usage", "--limit", "1", "--api", api)
}
