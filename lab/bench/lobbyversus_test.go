//go:build linux

package bench

import (
	"slices"
	"testing"
	"time"
)

func TestChangeScannerFindsTextsThatSpanReads(t *testing.T) {
	stream := []byte(`{"v":1.5,"a":"` + changeText(7) + `","b":"` + changeText(1234) + `","c":"no change here."}`)
	for size := 1; size <= len(stream); size++ {
		var found []int
		s := changeScanner{found: func(change int) { found = append(found, change) }}
		for read := range slices.Chunk(stream, size) {
			s.scan(read)
		}
		if !slices.Equal(found, []int{7, 1234}) {
			t.Fatalf("with reads of %d bytes, found %v", size, found)
		}
	}
}

func TestChangeLatencyIsComparedWithBothModesOfColyseus(t *testing.T) {
	took := func(micros time.Duration) *times {
		all := newTimes()
		all.add(micros * time.Microsecond)
		return all
	}
	var muster, colyseus []rivalTurn
	for _, micros := range []time.Duration{2000, 1000, 1500} {
		muster = append(muster, rivalTurn{latency: took(micros)})
		colyseus = append(colyseus, rivalTurn{latency: took(2000), instant: took(500)})
	}
	res := newResult("", "")
	if err := putChangeLatency(res, muster, colyseus); err != nil {
		t.Fatal(err)
	}
	for key, want := range map[string]float64{
		"muster_change_p99_ms": 2, "change_p50_beyond_colyseus_ms": -0.5, "change_p50_beyond_colyseus_instant_ms": 1,
	} {
		if got := res.Values[key]; got != want {
			t.Errorf("%s is %v, want %v", key, got, want)
		}
	}
}
