package api

import (
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
)

func TestContactChangesInFlightAreBounded(t *testing.T) {
	for name, test := range map[string]struct {
		pair func(id string) pair
		want int64
	}{
		"distinct users": {func(id string) pair { return pair{"a" + id, "b" + id} }, contactsInFlight},
		"one owner":      {func(id string) pair { return pair{"a", "b" + id} }, contactsPerShard},
		"one recipient":  {func(id string) pair { return pair{"a" + id, "b"} }, contactsPerShard},
	} {
		synctest.Test(t, func(t *testing.T) {
			changes := make([]*contactChange, 1000)
			for i := range changes {
				changes[i] = &contactChange{pair: test.pair(fmt.Sprint(i))}
			}
			var started atomic.Int64
			finish := make(chan struct{})
			go eachContactChange("app", changes, func(*contactChange) {
				started.Add(1)
				<-finish
			})
			synctest.Wait()
			if got := started.Load(); got != test.want {
				t.Errorf("%s: %d changes are in flight, want %d", name, got, test.want)
			}
			close(finish)
			synctest.Wait()
			if got := int(started.Load()); got != len(changes) {
				t.Errorf("%s: %d of %d changes ran", name, got, len(changes))
			}
		})
	}
}
