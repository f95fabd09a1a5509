package conn

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestPollingLeavesSearchesTheirBudget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &Socket{User: &User{}, server: &Server{cfg: Config{UserRate: 50}, start: time.Now()}}
		polls := 0
		for ; s.CanPoll(); polls++ {
			s.ChargeBackgroundWork(5000) // a full page
		}
		if polls < 10 || !s.HasSpareWork() {
			t.Errorf("after %d polls, a search must wait %v", polls, s.SpareWorkWait())
		}
	})
}
