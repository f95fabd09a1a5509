//go:build linux

package bench

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// republished returns message n as JetStream passes it to a subscriber.
func republished(sequence, last, n int) string {
	headers := fmt.Sprintf("NATS/1.0\r\nNats-Sequence: %d\r\nNats-Last-Sequence: %d\r\n\r\n", sequence, last)
	payload := headers + string(appendMessageBody(nil, n))
	return fmt.Sprintf("HMSG members.0 1 %d %d\r\n%s\r\n", len(headers), len(payload), payload)
}

func streamReply(n int, body string) string {
	return fmt.Sprintf("MSG reply.0.%d 2 %d\r\n%s\r\n", n, len(body), body)
}

func TestNATSClientFindsWhatIsWrong(t *testing.T) {
	acks := streamReply(0, `{"stream":"rooms","seq":7}`) + streamReply(1, `{"stream":"rooms","seq":9}`)
	for _, c := range []struct{ stream, want string }{
		{"INFO {}\r\n" + acks + republished(7, 0, 0) + republished(9, 7, 1), "<nil> <nil> map[]"},
		{acks + republished(7, 0, 0), "1 acknowledged messages did not arrive"},
		{republished(9, 7, 1), "the successor of sequence 7 after 0"},
		{streamReply(0, `{"error":{"code":503}}`), "map[unnamed:1]"},
		{"-ERR 'Slow Consumer'\r\n", "Slow Consumer"},
	} {
		for _, frameSize := range []int{1, 7, len(c.stream)} {
			g := newMessengers(&fleet{e: &engine{started: time.Now().Add(-time.Second)}}, 0, 2)
			for user := range 2 { // u0 has sent two messages to u1
				m := &member{user: user, ready: true}
				g.clients = append(g.clients, &messenger{member: m, next: make([]int, 2)})
				g.messages = append(g.messages, sentMessage{})
				g.begin(1)
			}
			g.speakNATS(g.clients[1])
			for rest := []byte(c.stream); len(rest) > 0; rest = rest[min(frameSize, len(rest)):] {
				g.clients[1].binary(rest[:min(frameSize, len(rest))])
			}
			got := fmt.Sprint(g.f.err(), g.verify(), g.scheduledIn(period{0, g.f.e.now()}).failures)
			if !strings.Contains(got, c.want) {
				t.Errorf("%q in frames of %d bytes: %s, want %s", c.stream, frameSize, got, c.want)
			}
		}
	}
}
