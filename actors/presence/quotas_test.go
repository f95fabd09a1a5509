package presence

import (
	"testing"
	"time"
)

func TestStrangersCannotFillAnOutbox(t *testing.T) {
	d := newDesk(t)
	d.do(Import{Rows: []RelationRow{{"friend", RelationFrom}}})
	fill := func(sender string) (stored int) {
		for ; ; stored++ {
			p := d.letter(maxBody - 2)
			if p.Sender = sender; d.do(p).Reply.Code != OK {
				return stored
			}
		}
	}
	const share = maxBytes / maxBody
	for _, c := range []struct {
		sender string
		want   int
	}{{"eve", share}, {"mallory", share}, {"trudy", 0}, {"friend", share}, {"", share}} {
		if got := fill(c.sender); got != c.want {
			t.Errorf("%q stored %d entries, want %d", c.sender, got, c.want)
		}
	}
}

func TestNotifyWhenHasQuotas(t *testing.T) {
	d := newDesk(t)
	cfg := DefaultConfig()
	cfg.Awaited, cfg.Waiters = 2, 1
	u := NewUser(&cfg, time.Time{})
	u.Step(d.now, Import{Rows: []RelationRow{{"friend", RelationFrom | RelationTo}}})
	u.Step(d.now, TransferIn{Seq: 1, From: "fan", What: Handshake{Stanza: StanzaNamed}})
	for _, c := range []struct {
		in   Input
		want Code
	}{
		{NotifyWhen{User: "a", Client: true}, OK},
		{NotifyWhen{User: "b", Client: true}, OK},
		{NotifyWhen{User: "c", Client: true}, Limit},
		{NotifyWhen{User: "a", Client: true}, OK},
		{NotifyWhen{User: "friend", Client: true}, OK},
		{NotifyWhen{User: "d"}, OK},
		{TransferIn{Seq: 2, From: "a", What: Handshake{Stanza: StanzaUnnamed}}, OK},
		{NotifyWhen{User: "c", Client: true}, OK},

		{TransferIn{Seq: 3, From: "eve", What: NotifyWhen{}}, OK},
		{TransferIn{Seq: 4, From: "mallory", What: NotifyWhen{}}, Limit},
		{TransferIn{Seq: 5, From: "friend", What: NotifyWhen{}}, OK},
	} {
		if got := u.Step(d.now, c.in).Reply.Code; got != c.want {
			t.Errorf("%+v: %v, want %v", c.in, got, c.want)
		}
	}
}
