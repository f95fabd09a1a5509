package progress

import (
	"bytes"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestTransfer(t *testing.T) {
	for terminal, want := range map[bool]string{
		false: "restoring: 50.0 MB, 5.0 MB/s, 25%, about 30s left\n",
		true:  "\rrestoring: [####------------] 50.0 MB, 5.0 MB/s, 25%, about 30s left\x1b[K\r\x1b[K",
	} {
		synctest.Test(t, func(t *testing.T) {
			var out bytes.Buffer
			p := &Transfer{Label: "restoring", Total: 4}
			p.Bytes.Store(50e6)
			p.Done.Store(1)
			stop := p.Show(&out, Bar{W: &out, On: terminal})
			time.Sleep(logInterval + time.Millisecond)
			stop()
			if got := out.String(); !strings.HasSuffix(got, want) || !terminal && got != want {
				t.Errorf("terminal %v: %q", terminal, got)
			}
		})
	}
}

func TestBar(t *testing.T) {
	for terminal, want := range map[bool]string{
		false: "",
		true:  "\r" + strings.Repeat("█", 15) + strings.Repeat("░", 15) + "  50 %  idle\x1b[K\r\x1b[K",
	} {
		synctest.Test(t, func(t *testing.T) {
			var out bytes.Buffer
			bar := Bar{W: &out, On: terminal}
			bar.Show("idle", 1, 2)
			bar.Show("too soon", 2, 2)
			bar.Clear()
			if got := out.String(); got != want {
				t.Errorf("terminal %v: %q", terminal, got)
			}
		})
	}
}
