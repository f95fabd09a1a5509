package request

import (
	"testing"

	"muster/actors/link"
)

// A client that meets a moving shard is not told to wait longer than a handover takes.
func TestRetryAfterAMove(t *testing.T) {
	for code, most := range map[link.Code]uint64{link.Code_MOVING: 50, link.Code_BUSY: 1000} {
		said := &link.Down{Body: &link.Down_Result{Result: &link.Result{Code: code}}}
		if got := SocketRefusal(said); got.RetryAfterMs != most {
			t.Errorf("%v", got)
		}
	}
	if got := SocketRefusal(nil); got.RetryAfterMs != 50 {
		t.Errorf("without an answer: %v", got)
	}
}
