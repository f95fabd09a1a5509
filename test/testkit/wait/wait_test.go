package wait

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

// recorder keeps the message of Fatalf.
type recorder struct {
	testing.TB
	message string
}

func (r *recorder) Fatalf(format string, args ...any) { r.message = fmt.Sprintf(format, args...) }

func TestUntilReturnsSoonAfterTheConditionHolds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for delay, slack := range map[time.Duration]time.Duration{
			0: 0, time.Millisecond: firstInterval, 30 * time.Second: maxInterval,
		} {
			due, polls := time.Now().Add(delay), 0
			Until(t, "the time", func() bool { polls++; return !time.Now().Before(due) })
			if late := time.Since(due); late < 0 || late > slack || polls > 20+int(delay/maxInterval) {
				t.Errorf("a wait of %v ended %v late, after %d polls", delay, late, polls)
			}
		}
	})
}

func TestTimeoutReportsTheLastError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, start := &recorder{TB: t}, time.Now()
		UntilNoError(r, time.Second, "a leader", func() error {
			return fmt.Errorf("none in second %d", time.Since(start)/time.Second)
		})
		if want := "timed out after 1s waiting for a leader: none in second 1"; r.message != want {
			t.Errorf("got %q, want %q", r.message, want)
		}
		if Within(time.Second, func() bool { return false }) || !Within(0, func() bool { return true }) {
			t.Error("Within does not report the condition")
		}
	})
}

func TestTimeLeft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(context.Background(), time.Hour)
		defer cancel()
		if with, without := TimeLeft(ctx), TimeLeft(context.Background()); with != time.Hour || without != LongTimeout {
			t.Errorf("got %v with a deadline, and %v without", with, without)
		}
	})
}
