package conn

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"muster/clients/wire"
)

// joinFrames returns the lines that a client reads from frames, and fails if a frame exceeds the cap.
func joinFrames(t *testing.T, frames []byte, size int) (lines []string) {
	joined := ""
	for len(frames) > 0 {
		var text []byte
		_, text, frames = cutFrame(frames)
		if len(text) > size || !utf8.Valid(text) {
			t.Fatalf("a frame has %d bytes, or is not UTF-8: %q", len(text), text)
		}
		for line := range strings.SplitSeq(string(text), "\n") {
			var r struct{ Push struct{ Part *wire.LinePart } }
			if err := json.Unmarshal([]byte(line), &r); err != nil {
				t.Fatal(err, line)
			}
			if r.Push.Part == nil {
				lines = append(lines, line)
			} else if joined += r.Push.Part.Text; r.Push.Part.Last {
				lines, joined = append(lines, joined), ""
			}
		}
	}
	return lines
}

func TestSplitFramesKeepsEveryLine(t *testing.T) {
	const size = 256
	for _, unit := range []string{`"a",`, `"\"\\",`, `"😀é",`, "\t1,"} {
		for count := range 300 {
			long := `{"body":[` + strings.Repeat(unit, count) + `0]}`
			want := []string{`{"id":1}`, `{"id":2}`, long, `{"id":3}`, long}
			var frames []byte
			for _, text := range []string{want[0], strings.Join(want[1:4], "\n"), want[4]} {
				frames = append(frames, TextFrame([]byte(text))...)
			}
			if got := joinFrames(t, splitFrames(frames, size), size); !slices.Equal(got, want) {
				t.Fatalf("got %q, want %q", got, want)
			}
		}
	}
}
