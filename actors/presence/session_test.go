package presence

import (
	"testing"
	"time"
)

// An attach whose answer was lost is sent again, after its edge was heard of without the conn: it is answered as before.
func TestAttachSentAgainIsAnsweredAlike(t *testing.T) {
	cfg := DefaultConfig()
	now := time.Unix(1000, 0)
	u := NewUser(&cfg, time.Time{})
	attach := func(conn uint64, resumed bool) {
		t.Helper()
		a := Attach{Conn: Conn{Edge: "e", Incarnation: 1, ID: conn}, Session: "s", Resume: true, Device: "d", Class: Web, Attempt: conn, Grace: -1}
		for range 2 {
			if out := u.Step(now, a); out.Reply.Code != OK || out.Reply.Resumed != resumed {
				t.Fatalf("conn %d: %+v, want resumed %v", conn, out.Reply, resumed)
			}
			u.Step(now, EdgeSessions{Edge: a.Conn.Holder()})
		}
	}
	attach(1, false) // not known here
	attach(2, true)
	now = now.Add(cfg.GraceNodeLost)
	u.Step(now, Tick{})
	attach(3, false) // after the grace
	attach(4, true)
}

// An edge takes a token for a while after its exp, and its clock may be behind: a revocation is remembered longer.
func TestRevocationOutlivesToken(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	cfg := DefaultConfig()
	u := NewUser(&cfg, now)
	comes := func(at time.Time) Code {
		return u.Step(at, Attach{Device: "d", Session: "s", Conn: Conn{Edge: "e", Incarnation: 1, ID: 1}, Attempt: 1, JTI: "j"}).Reply.Code
	}
	exp := now.Add(time.Minute)
	if r := u.Step(now, Revoke{JTI: "j", Until: exp.Unix()}).Reply; r.Code != OK {
		t.Fatal(r)
	}
	if got := comes(exp.Add(Leeway)); got != RevokedToken {
		t.Errorf("at the end of the leeway: %v", got)
	}
	if r := u.Step(exp.Add(Leeway), Revoke{JTI: "i", Until: exp.Unix()}).Reply; r.Code != OK {
		t.Errorf("a token that is still taken cannot be revoked: %v", r)
	}
	after := exp.Add(2 * Leeway)
	u.Step(after, Tick{})
	if u.optional != nil && len(u.optional.revoked.Tokens) != 0 {
		t.Errorf("remembers %v", u.optional.revoked.Tokens)
	}
}
