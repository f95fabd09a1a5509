package listen

import (
	"io"
	"net"
	"net/http"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// exhausted is a listener of a process that has no more files to open, for some tries.
type exhausted struct {
	*pipeListener
	tries int
}

func (l *exhausted) Accept() (net.Conn, error) {
	if l.tries > 0 {
		l.tries--
		return nil, &net.OpError{Op: "accept", Net: "tcp", Err: syscall.EMFILE}
	}
	return l.pipeListener.Accept()
}

// Who could not be let in for a moment is let in later.
func TestFrontGoesOnAccepting(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := &exhausted{newPipe(), 12}
		f := NewFront(l, "/ws", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusTeapot) }), quiet())
		ended := make(chan struct{})
		go func() { f.Serve(); close(ended) }()
		start := time.Now()
		c := l.dial()
		if took := time.Since(start); took < 4*time.Second || took > 6*time.Second {
			t.Errorf("accepted after %s: 12 tries wait 5 ms to 1 s", took)
		}
		_, _ = io.WriteString(c, "GET /ws HTTP/1.1\r\nHost: x\r\n\r\n")
		if answer, _ := io.ReadAll(c); !strings.Contains(string(answer), "418") {
			t.Errorf("answered %q", answer)
		}
		_ = f.Rest().Close()
		<-ended
	})
}
