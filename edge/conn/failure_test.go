package conn

import "testing"

func TestPauseIsRecentBeforeAndAfterTheNextTurn(t *testing.T) {
	var p pauses
	p.recordTurn(tick)
	if p.isRecent(2 * tick) {
		t.Error("a regular turn counts as a pause")
	}
	const thawed = 30_000
	if !p.isRecent(thawed) {
		t.Error("a reader that runs before the wheel misses the pause")
	}
	p.recordTurn(thawed)
	if !p.isRecent(thawed + tick) {
		t.Error("a reader that runs after the wheel misses the pause")
	}
	if p.isRecent(thawed + afterPause) {
		t.Error("the pause is never forgotten")
	}
}
