package userrow

import (
	"fmt"
	"testing"
	"time"

	"muster/actors/presence"
)

// TestRevokedTokens: each token is a row of its own, whose size does not follow how many there are. Those that were
// stored before all nodes knew such rows stay revoked, and what is over leaves nothing.
func TestRevokedTokens(t *testing.T) {
	cfg := presence.DefaultConfig()
	now := time.Unix(1_800_000_000, 0)
	rows, p, u := table{}, Profile{}, presence.NewUser(&cfg, time.Time{})
	do := func(in presence.Input, version uint8) (size int, code presence.Code) {
		out := u.Step(now, in)
		if version == 1 { // keeps all of a user's revocations in one row
			all := out.Records[len(out.Records)-1].(presence.TokenRevoked).All
			out.Records = []presence.Record{all.One()}
		}
		w := p.Append(nil, ann, out.Records)
		rows.apply(w)
		for _, w := range w {
			size += len(w.Key) + len(w.Value)
		}
		return size, out.Reply.Code
	}
	load := func() {
		var records []presence.Record
		p, records = rows.read(t, ann)
		u = presence.NewUser(&cfg, time.Time{})
		u.Restore(records...)
	}
	jti := func(i int) string { return fmt.Sprintf("%04d", i) }
	revoked := func(i int) bool {
		in := presence.Attach{Conn: presence.Conn{Edge: "e", ID: 1}, Session: "s", Device: "d", Class: presence.Web,
			IssuedAt: now.Unix(), JTI: jti(i)}
		probe := presence.NewUser(&cfg, time.Time{})
		_, records := rows.read(t, ann)
		probe.Restore(records...)
		return probe.Step(now, in).Reply.Code == presence.RevokedToken
	}
	first := 0
	for i := range cfg.Listed {
		version := uint8(1)
		if i >= 20 {
			version = 2
		}
		if i%300 == 10 {
			load()
		}
		size, code := do(presence.Revoke{JTI: jti(i), Until: now.Add(time.Hour).Unix()}, version)
		if first == 0 && i > 20 {
			first = size
		}
		if code != presence.OK || i > 20 && size != first {
			t.Fatalf("token %d: code %d, %d bytes are written, for the first %d", i, code, size, first)
		}
	}
	if _, code := do(presence.Revoke{JTI: "more", Until: now.Add(time.Hour).Unix()}, 2); code != presence.Limit {
		t.Errorf("one more: code %d", code)
	}
	if _, code := do(presence.Revoke{JTI: jti(500), Until: now.Add(2 * time.Hour).Unix()}, 2); code != presence.OK {
		t.Errorf("one again: code %d", code)
	}
	for _, cut := range []int64{0, now.Add(-time.Hour).Unix()} {
		if cut != 0 {
			do(presence.Revoke{Before: cut}, 2)
		}
		for _, i := range []int{0, 9, 10, 19, 20, 21, 500, 999} {
			if !revoked(i) {
				t.Errorf("token %d is let in, cut %d", i, cut)
			}
		}
	}
	now = now.Add(time.Hour + 2*presence.Leeway)
	load()
	do(presence.Tick{}, 2)
	if revoked(499) || !revoked(500) {
		t.Errorf("after an hour: %v, %v", revoked(499), revoked(500))
	}
	now = now.Add(time.Hour)
	load()
	do(presence.Tick{}, 2)
	if _, records := rows.read(t, ann); len(records) != 1 || len(records[0].(presence.Revocations).Tokens) != 0 {
		t.Errorf("left are %+v", records)
	}
}
