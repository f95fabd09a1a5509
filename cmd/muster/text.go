package main

import (
	"fmt"
	"io"
	"os"
	"strings"
	"unicode"

	"muster/internal/progress"
)

// textOutput is where commands print. What could steer a terminal is shown there instead: a user has written it, or a
// server that is asked. It is written as in JSON, whose strings so stay what they are.
type textOutput struct{ io.Writer }

func (t textOutput) Write(p []byte) (int, error) {
	if _, err := io.WriteString(t.Writer, visible(string(p))); err != nil {
		return 0, err
	}
	return len(p), nil
}

// rawOutput is an output for what is no text, or steers the terminal on purpose.
func rawOutput(out io.Writer) io.Writer {
	if t, ok := out.(textOutput); ok {
		return t.Writer
	}
	return out
}

// showProgress reports a transfer to out until stop is called. Only the bar may steer the terminal.
func showProgress(out io.Writer, p *progress.Transfer) (stop func()) {
	return p.Show(out, progress.Bar{W: rawOutput(out), On: isTerminal(out)})
}

func isTerminal(out io.Writer) bool {
	f, ok := rawOutput(out).(*os.File)
	if !ok {
		return false
	}
	info, err := f.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0
}

// steers says whether a character can move the cursor, start an escape sequence or turn the direction of others.
func steers(r rune) bool {
	return unicode.IsControl(r) && r != '\n' && r != '\t' || unicode.Is(unicode.Bidi_Control, r)
}

// visible writes \u001b for an escape character.
func visible(text string) string {
	if strings.IndexFunc(text, steers) < 0 {
		return text
	}
	var b strings.Builder
	for _, r := range text {
		if steers(r) {
			fmt.Fprintf(&b, `\u%04x`, r)
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}
