package owner

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"iter"
	"testing"
	"time"

	"muster/internal/bucket"
	"muster/test/testkit/virtualtime"
)

// beatingPlace holds the heartbeat of a cluster that runs until a time. Its clock is an hour behind.
type beatingPlace struct {
	Place
	heartbeat Heartbeat
	until     time.Time
	err       error
}

func (p beatingPlace) List(context.Context, string) iter.Seq2[bucket.Object, error] {
	last := time.Now().Truncate(MaxPeriod)
	if last.After(p.until) {
		last = p.until
	}
	return func(yield func(bucket.Object, error) bool) {
		yield(bucket.Object{Key: p.heartbeat.key(), Modified: last.Add(-time.Hour)}, p.err)
	}
}

func (p beatingPlace) GetFrom(context.Context, string, int64) (io.ReadCloser, error) {
	p.heartbeat.PeriodMs = MaxPeriod.Milliseconds()
	encoded, err := json.Marshal(p.heartbeat)
	return io.NopCloser(bytes.NewReader(encoded)), err
}

func (beatingPlace) Age(o bucket.Object) time.Duration { return time.Since(o.Modified) - time.Hour }

func TestWatch(t *testing.T) {
	self := Heartbeat{Cluster: "restored", Series: "s", Origin: "original"}
	original := Heartbeat{Cluster: "original", Series: "created after the backup"}
	outage := errors.New("outage")
	for name, c := range map[string]struct {
		other      Heartbeat
		runsFor    time.Duration
		otherPlace error
		rival      string
		takes      time.Duration
		err        error
	}{
		"running":     {other: original, runsFor: time.Hour, rival: "original", takes: MaxPeriod},
		"just killed": {other: original, takes: MaxSilence + watchEvery},
		"long dead":   {other: original, runsFor: -time.Minute},
		"successor":   {other: Heartbeat{Cluster: "b", Series: "s"}, runsFor: time.Hour, rival: "b", takes: MaxPeriod},
		"unrelated":   {other: Heartbeat{Cluster: "b", Series: "t"}, runsFor: time.Hour},
		"outage":      {other: self, otherPlace: outage, err: outage},
		"disaster":    {other: original, runsFor: -time.Minute, otherPlace: outage},
		"lost bucket": {other: self, otherPlace: &bucket.Error{Cause: bucket.MissingBucket}},
	} {
		virtualtime.Test(t, func(t *testing.T) {
			began := time.Now()
			places := Places{
				beatingPlace{heartbeat: c.other, until: began.Add(c.runsFor)},
				beatingPlace{heartbeat: self, err: c.otherPlace},
			}
			rival, err := places.Watch(t.Context(), self)
			if rival != c.rival || !errors.Is(err, c.err) || time.Since(began) != c.takes {
				t.Errorf("%s: got %q and %v after %v", name, rival, err, time.Since(began))
			}
		})
	}
}
