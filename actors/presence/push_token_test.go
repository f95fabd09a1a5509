package presence

import (
	"fmt"
	"testing"
	"time"
)

const oneDay = 24 * time.Hour

func TestActiveUntil(t *testing.T) {
	cfg := DefaultConfig()
	conn, yes := Conn{Edge: "e", Incarnation: 1, ID: 1}, true
	attach := Attach{Conn: conn, Session: "s", Device: "d", Class: Web, Attempt: 1, ActiveAt: noon, Grace: -1}
	later := Active{Conn: conn, Session: "s", ActiveAt: noon.Add(time.Minute)}
	detach := func(c Cause) Input { return Detach{Conn: conn, Session: "s", Attempt: 1, Cause: c} }
	for name, c := range map[string]struct {
		in    []Input
		until time.Duration // from noon, which is in the middle of a minute; 0: it is not active
	}{
		"input":      {[]Input{attach}, 90 * time.Second},
		"more input": {[]Input{attach, later}, 150 * time.Second},
		"away":       {[]Input{attach, Active{Conn: conn, Session: "s", Away: true}}, 0},
		"inactive":   {[]Input{attach, Active{Conn: conn, Session: "s", Inactive: &yes}}, 0},
		"bye":        {[]Input{attach, detach(Bye)}, 0},
		"lost":       {[]Input{attach, detach(Gone)}, cfg.GraceGone},
		"presumed":   {[]Input{Presume{noon.Add(9 * time.Second)}}, 9 * time.Second},
	} {
		u, want := NewUser(&cfg, time.Time{}), int64(0)
		for _, in := range c.in {
			u.Step(noon, in)
		}
		if c.until != 0 {
			want = noon.Add(c.until).UnixMilli()
		}
		if got := u.ActiveUntil(); got != want {
			t.Errorf("%s: until %v, want %v", name, instant(got), instant(want))
		}
	}
}

// lookedAt is a user as it is looked at without an activation, after some inputs at noon.
func lookedAt(inputs ...Input) *User {
	cfg := DefaultConfig()
	var records []Record
	u, back := NewUser(&cfg, time.Time{}), NewUser(&cfg, time.Time{})
	for _, in := range inputs {
		records = Fold(records, u.Step(noon, in).Records...)
	}
	back.Restore(records...)
	return back
}

func TestDNDOfWhoIsOfflineEnds(t *testing.T) {
	u := lookedAt(SetClaim{Claim: Claim{ID: Manual, State: DND, Priority: -1, TTL: time.Hour}})
	if !u.DND(noon.UnixMilli()) || u.DND(noon.Add(time.Hour).UnixMilli()) {
		t.Error("dnd does not last as its claim does")
	}
}

func TestPushTokenLasts60Days(t *testing.T) {
	u := lookedAt(SetDevice{Device: "new", Provider: "fcm", Token: "a", Push: true},
		SetDevice{Device: "old", Provider: "fcm", Token: "b"})
	for _, c := range []struct {
		after time.Duration
		want  string
	}{{0, "[{new fcm a}]"}, {59 * oneDay, "[{new fcm a}]"}, {60 * oneDay, "[]"}} {
		if got := fmt.Sprint(u.PushDevices(noon.Add(c.after).UnixMilli())); got != c.want {
			t.Errorf("after %v: %s", c.after, got)
		}
		gone := false
		for _, r := range u.Step(noon.Add(c.after), Tick{}).Records {
			gone = gone || r == Record(TokenHeld{Key: tokenKey("fcm", "a")})
		}
		if gone != (c.want == "[]") {
			t.Errorf("after %v given up: %v", c.after, gone)
		}
	}
}

func TestPushGoesToTheNewestDevices(t *testing.T) {
	cfg := DefaultConfig()
	u := NewUser(&cfg, time.Time{})
	for i := range maxPushDevices + 1 {
		id := fmt.Sprint(i)
		u.Step(noon.Add(time.Duration(i)*time.Second), SetDevice{Device: id, Provider: "fcm", Token: id, Push: true})
	}
	if got := u.PushDevices(noon.UnixMilli()); len(got) != 10 || got[0].Device != "10" || got[9].Device != "1" {
		t.Error(got)
	}
}

func TestUnackedLeavesOutWhatHasEnded(t *testing.T) {
	d := newDesk(t)
	for _, ttl := range []time.Duration{time.Hour, time.Hour, time.Minute} {
		p := d.letter(1)
		p.TTL, p.Class = ttl, Critical
		if d.u.outbox() != nil {
			p.Class = Normal
		}
		d.do(p)
	}
	sum := d.u.Unacked(d.now.Add(time.Minute).UnixMilli())
	if sum.Count != 2 || sum.Last.Offset != 2 || sum.Critical.Offset != 1 {
		t.Errorf("%+v", sum)
	}
}
