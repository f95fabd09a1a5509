package presence

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// layer is a change of one part in the model. A part shows its newest layer that has not ended.
type layer struct {
	value string
	until time.Time // zero for never
}

type layers []layer

func (l layers) at(now time.Time) string {
	for _, one := range slices.Backward(l) {
		if one.until.IsZero() || now.Before(one.until) {
			return one.value
		}
	}
	return ""
}

// Random updates and replacements, with restarts from the records in between.
func TestStatusUpdatesFollowTheModel(t *testing.T) {
	cfg := DefaultConfig()
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 0))
		now := time.Unix(1_800_000_000, 0)
		u := NewUser(&cfg, time.Time{})
		var records []Record
		step := func(in Input) { records = Fold(records, u.Step(now, in).Records...) }
		var text, emoji layers
		for i := range 40 {
			change := layer{value: fmt.Sprint(i)}
			ttl := []time.Duration{0, time.Minute, 5 * time.Minute, time.Hour}[random.IntN(4)]
			if ttl > 0 {
				change.until = now.Add(ttl)
			}
			switch random.IntN(7) {
			case 0, 1, 2:
				step(UpdateStatus{Text: &change.value, TTL: ttl})
				text = append(text, change)
			case 3, 4:
				step(UpdateStatus{Emoji: &change.value, TTL: ttl})
				emoji = append(emoji, change)
			case 5:
				step(SetClaim{Claim: Claim{ID: Manual, Details: says(change.value), Priority: -1, TTL: ttl}})
				text = layers{change}
				emoji = nil
			case 6:
				step(ClearStatus{})
				text = nil
				emoji = nil
			}
			now = now.Add(time.Duration(random.IntN(200)) * time.Second)
			if random.IntN(3) == 0 {
				u = NewUser(&cfg, time.Time{})
				u.Restore(records...)
			}
			if due, ok := u.Deadline(); ok && !due.After(now) {
				step(Tick{})
			}
			if want := (Status{Text: text.at(now), Emoji: emoji.at(now)}); u.view.Status != want {
				t.Fatalf("seed %d, step %d: the status is %v, want %v", seed, i, u.view.Status, want)
			}
		}
	}
}

// The notifier asks a user who has no activation, so nothing has applied the revert.
func TestShortenedDoNotDisturbEndsWithoutAStep(t *testing.T) {
	cfg := DefaultConfig()
	now := time.Unix(1_800_000_000, 0)
	u := NewUser(&cfg, time.Time{})
	u.Step(now, UpdateStatus{State: new(DND), TTL: time.Hour})
	u.Step(now, UpdateStatus{State: new(DND), TTL: time.Minute})
	end := now.Add(time.Minute).UnixMilli()
	if !u.DND(end-1) || u.DND(end) {
		t.Errorf("do not disturb is %v before its end and %v after it", u.DND(end-1), u.DND(end))
	}
}
