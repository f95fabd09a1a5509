package presence

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
)

// stored is what a restored activation must have of a live one.
type stored struct {
	Claims, Cover []claim
	Covered       bool
	Rules         []FieldRule
	Grants        []HeldGrant
	Relations     relations
	Revoked       AllRevoked
	Waiters       []waiter
	Epoch, Head   uint64
	Trimmed       uint64
	Bytes         int
	Until         int64
	Entries       []entryMeta
	Gaps          []Gap
	Senders       []sender
	Devices       []device
}

// durable is what is stored of a user.
func (u *User) durable() (s stored) {
	m := u.optional
	if m == nil {
		return s
	}
	s = stored{Rules: m.rules, Grants: m.grants, Relations: m.relations, Revoked: m.revoked, Waiters: m.waiters}
	s.Claims = slices.DeleteFunc(slices.Clone(m.claims), func(c claim) bool { return c.session != "" })
	if m.hiddenView != nil {
		s.Covered, s.Cover = true, m.hiddenView.claims
	}
	if o := m.outbox; o != nil {
		s.Epoch, s.Head, s.Trimmed, s.Bytes, s.Until = o.epoch, o.head, o.trimmed(), o.bytes, o.until
		s.Entries, s.Gaps, s.Senders, s.Devices = o.entries, o.gaps, slices.Clone(o.senders), slices.Clone(o.devices)
		for i := range s.Senders {
			s.Senders[i].maxID, s.Senders[i].asOfOffset, s.Senders[i].hasRow = ID{}, 0, false
		}
		for i := range s.Devices {
			s.Devices[i].start = Position{}
		}
	}
	for v, i := reflect.ValueOf(&s).Elem(), 0; i < v.NumField(); i++ {
		if f := v.Field(i); f.Kind() == reflect.Slice && f.Len() == 0 {
			f.SetZero()
		}
	}
	s.Revoked = AllRevoked{Revocations: s.Revoked.One()}
	slices.SortFunc(s.Revoked.Tokens, func(a, b RevokedJTI) int { return strings.Compare(a.JTI, b.JTI) })
	return s
}

// checkRestore demands that what is stored makes the same user again, in whatever order.
func (w *world) checkRestore(a *actor) {
	records := slices.Clone(w.stored(a.key.ID))
	for i := len(records) - 1; i > 0; i-- {
		if j := w.pick(i + 1); !w.ordered(records[i]) && !w.ordered(records[j]) {
			records[i], records[j] = records[j], records[i]
		}
	}
	u := NewUser(w.cfg, time.Time{})
	u.Restore(records...)
	if at, ok := a.u.Deadline(); ok && !at.After(w.now) {
		return // what has ended ends with the first step
	}
	u.Step(w.now, Tick{})
	if live, back := a.u.durable(), u.durable(); !reflect.DeepEqual(live, back) {
		w.fail("%s: restores\n%+v, not\n%+v", a.key.ID, back, live)
	}
	if live, back := a.u.view, u.view; live.State == Offline && (!live.Equal(back) || live.Reason != back.Reason && !live.Since.IsZero()) {
		w.fail("%s: restored it shows %+v, not %+v", a.key.ID, *back, *live)
	}
	if u.lastSeen != a.u.lastSeen && a.u.view.State == Offline {
		w.fail("%s: restored it was last seen %d, not %d", a.key.ID, u.lastSeen, a.u.lastSeen)
	}
}

// ordered records are about rows that others made.
func (w *world) ordered(r Record) bool {
	_, dropped := r.(EntriesDropped)
	return dropped
}

// What was known of a user who hid stands in the record of that; it must not go with it when the user shows itself again while away.
func TestRevealKeepsLastSeen(t *testing.T) {
	cfg := DefaultConfig()
	hidden := InvisibleSet{On: true, LastSeen: noon.Add(-time.Hour)}
	u := NewUser(&cfg, time.Time{})
	u.Restore(hidden)
	back := NewUser(&cfg, time.Time{})
	back.Restore(Fold([]Record{hidden}, u.Step(noon, SetInvisible{}).Records...)...)
	if got := back.view.LastSeen; !got.Equal(hidden.LastSeen) {
		t.Errorf("last seen %v, want %v", got, hidden.LastSeen)
	}
}

// What a device had acked when a crash lost that it goes does not come back when the device is forgotten.
func TestForgottenDeviceLeavesNothing(t *testing.T) {
	cfg := DefaultConfig()
	rows := []Record{
		OutboxSet{Epoch: 7, Head: 1}, EntryPut{Entry: Entry{Offset: 1, Until: noon.Add(time.Hour), Size: 1}, Body: "1"},
		DeviceSet{Device: "d", Epoch: 7, Seen: dayOf(noon.UnixMilli())}, CursorSet{"d", 7, 1, dayOf(noon.UnixMilli())},
	}
	u := NewUser(&cfg, time.Time{})
	u.Restore(rows...)
	back := NewUser(&cfg, time.Time{})
	back.Restore(Fold(rows, u.Step(noon, SetDevice{Device: "d", Forget: true}).Records...)...)
	if o := back.outbox(); o == nil || len(o.entries) != 0 {
		t.Errorf("the outbox has %+v", o)
	}
}

// A user whose shard moves has not come anew, and goes once, however it is found that nobody is there.
func TestMovedUserComesAndGoesOnce(t *testing.T) {
	cfg := DefaultConfig()
	cfg.Events = true
	edge := Edge{Name: "e", Incarnation: 1}
	phone := Attach{Conn: Conn{Edge: "e", Incarnation: 1, ID: 1}, Session: "s", Device: "phone", Grace: -1, ActiveAt: noon}
	grace := HandoverSession{Attach: phone, Cause: Gone, Since: noon, Until: noon.Add(time.Second)}
	came := NewUser(&cfg, time.Time{}).Step(noon, phone).Records
	later := noon.Add(time.Minute)
	for name, c := range map[string]struct {
		in   []Input
		want []string
	}{
		"announced":            {[]Input{EdgeSessions{edge, []Attach{phone}}}, nil},
		"presumed, then there": {[]Input{Presume{later.Add(time.Second)}, EdgeSessions{edge, []Attach{phone}}}, nil},
		"announced, then gone": {[]Input{EdgeSessions{edge, []Attach{phone}}, Kick{}}, []string{"user.offline kicked"}},
		"nobody in time":       {[]Input{Presume{later}}, []string{"user.offline node_lost"}},
		"grace over meanwhile": {[]Input{Handover{Sessions: []HandoverSession{grace}}}, []string{"user.offline timeout"}},
		"hides first":          {[]Input{SetInvisible{On: true}, EdgeSessions{edge, []Attach{phone}}}, []string{"user.offline explicit"}},
		"erased":               {[]Input{Erase{}}, []string{"user.offline kicked"}},
	} {
		u := NewUser(&cfg, time.Time{})
		u.Restore(came...)
		var got []string
		markers := 0
		for _, in := range c.in {
			for _, r := range u.Step(later, in).Records {
				switch r := r.(type) {
				case Marker:
					if _, presumed := c.in[0].(Presume); !presumed || !r.Online { // a presumption stores its deadline
						markers++
					}
				case Event:
					var data struct{ Reason string }
					if err := json.Unmarshal([]byte(r.JSON), &data); err != nil {
						t.Fatal(err)
					}
					got = append(got, r.Type+" "+data.Reason)
				}
			}
		}
		if !slices.Equal(got, c.want) || markers > len(c.want) {
			t.Errorf("%s: events %q, want %q; %d markers", name, got, c.want, markers)
		}
	}
}

// Whoever does not come back after a restart was last seen when there was input, not when the shard opened again.
func TestRestartKeepsLastSeen(t *testing.T) {
	cfg := DefaultConfig()
	c := Conn{Edge: "e", Incarnation: 1, ID: 1}
	phone := Attach{Conn: c, Session: "s", Device: "phone", Grace: -1, ActiveAt: noon}
	input := noon.Add(time.Hour)
	came := NewUser(&cfg, time.Time{})
	kept := came.Step(noon, phone).Records
	for at := noon; !at.After(input); at = at.Add(20 * time.Second) {
		records := came.Step(at, Active{Conn: c, Session: "s", ActiveAt: at}).Records
		if len(records) > 0 && at.Second() >= 20 {
			t.Fatalf("more than one record a minute: %v at %v", records, at)
		}
		kept = Fold(kept, records...)
	}
	back := input.Add(3 * time.Hour)
	for name, in := range map[string][]Input{
		"nobody in time":      {Presume{back}},
		"nobody in the grace": {Presume{back.Add(15 * time.Second)}, Tick{}},
		"erred by its edge":   {Presume{back.Add(15 * time.Second)}, EdgeSessions{Edge: c.Holder()}, Tick{}},
		"the grace was over":  {Handover{Sessions: []HandoverSession{{Attach: phone, Cause: Gone, Since: input, Until: input}}}},
	} {
		u := NewUser(&cfg, time.Time{})
		u.Restore(kept...)
		for i, in := range in {
			u.Step(back.Add(time.Duration(i)*20*time.Second), in)
		}
		if ago := input.Sub(u.view.LastSeen); u.view.State != Offline || ago < 0 || ago > time.Minute {
			t.Errorf("%s: %v, last seen %v, want %v", name, u.view.State, u.view.LastSeen, input)
		}
	}
}
