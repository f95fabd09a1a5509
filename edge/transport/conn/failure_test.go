package conn

import "testing"

func TestPauseIsRecentBeforeAndAfterTheNextTurn(t *testing.T) {
	var p pauses
	p.recordTurn(tick)
	if p.recent(2*tick) != 0 {
		t.Error("a regular turn counts as a pause")
	}
	const thawed = 30_000
	if p.recent(thawed) != thawed-tick {
		t.Error("a reader that runs before the wheel misses the pause")
	}
	p.recordTurn(thawed)
	if p.recent(thawed+tick) != thawed-tick {
		t.Error("a reader that runs after the wheel misses the pause")
	}
	if p.recent(thawed+afterPause) != 0 {
		t.Error("the pause is never forgotten")
	}
}
