package shard

import "testing"

func TestLimitsShrinkWhileCommitsAreSlow(t *testing.T) {
	type verdict struct{ ample, crowded, full bool }
	quick := quickCommit.Milliseconds()
	var b bytesInFlight
	for _, c := range []struct {
		name        string
		took, bytes int64
		want        verdict
	}{
		{"quick commits, few bytes", quick, MaxBytesInFlight/4 - 1, verdict{ample: true}},
		{"quick commits, just below the limit", 1, MaxBytesInFlight - 1, verdict{}},
		{"quick commits, at the limit", 1, MaxBytesInFlight, verdict{full: true}},
		{"half the speed, below a quarter", 2 * quick, MaxBytesInFlight/4 - 1, verdict{}},
		{"half the speed, a quarter", 2 * quick, MaxBytesInFlight / 4, verdict{crowded: true}},
		{"half the speed, half", 2 * quick, MaxBytesInFlight / 2, verdict{crowded: true, full: true}},
		{"a stall, below an eighth", 100 * quick, MaxBytesInFlight/8 - 1, verdict{crowded: true}},
		{"quick again", quick, MaxBytesInFlight / 2, verdict{}},
	} {
		b.took.Store(c.took)
		b.all.Store(c.bytes)
		if got := (verdict{b.ample(), b.crowded(), b.full()}); got != c.want {
			t.Errorf("%s: got %+v, want %+v", c.name, got, c.want)
		}
	}
}

func TestCommittedBytesNoLongerCount(t *testing.T) {
	node := &Node{}
	first := Storage{shard: &Shard{ID: 1, node: node}}
	second := Storage{shard: &Shard{ID: 2, node: node}}
	first.addBytes(MaxBytesInFlight / 2)
	second.addBytes(MaxBytesInFlight / 2)
	if !node.bytesInFlight.full() {
		t.Error("the bytes of two shards do not add up")
	}
	first.addBytes(-MaxBytesInFlight / 2)
	if left := node.bytesInFlight.all.Load(); left != MaxBytesInFlight/2 {
		t.Errorf("after one shard has committed, %d bytes count", left)
	}
}
