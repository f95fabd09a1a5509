package main

import (
	"bytes"
	"cmp"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// What is committed is what the command writes, and no field is without its counterpart.
func TestCopiesAreCurrent(t *testing.T) {
	files, err := generate("../../../..")
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range files {
		if got, err := os.ReadFile(name); err != nil || !bytes.Equal(got, want) {
			t.Errorf("%s is not what make proto writes (%v)", name, err)
		}
	}
}

func TestFieldsNeedCounterparts(t *testing.T) {
	const same = "Text string; Count int"
	for name, c := range map[string]struct {
		from, to, how, without, body string
		want                         string // in the error, or in what is written
	}{
		"the same":             {from: same, to: same, want: "to.Count = from.Count"},
		"embedded":             {from: "other", to: same, want: "to.Text = from.Text"},
		"a new one to copy":    {from: same + "; Mood string", to: same, want: "Mood of From has no counterpart"},
		"a new one to fill":    {from: same, to: same + "; Mood string", want: "Mood of To has no counterpart"},
		"one that may be more": {from: same + "; Mood string", to: same, how: "of", want: "to.Text"},
		"a part that is new": {from: same, to: same + "; Mood string", how: "of",
			want: "Mood of To has no counterpart"},
		"of another type": {from: same + "; At int64", to: same + "; At string",
			want: "At of To has no counterpart"},
		"done by hand": {from: same + "; At int64", to: same + "; At string", body: "to.At = word(from.At)",
			want: "to.Text"},
		"half done by hand": {from: same + "; At int64", to: same + "; At string", body: "to.At = now",
			want: "At of From"},
		"excepted":            {from: same + "; Mood string", to: same, without: "Mood: nobody asks", want: "to.Text"},
		"excepted in silence": {from: same + "; Mood string", to: same, without: "Mood", want: "say why"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			text := "package p\ntype other struct { " + same + " }\ntype From struct { " + c.from +
				" }\ntype To struct { " + c.to +
				" }\n\n//copy:fields To " + cmp.Or(c.how, "from") + " From\n"
			if c.without != "" {
				text += exception + c.without + "\n"
			}
			text += "func full(to *To, from *From) { " + c.body + " }\n"
			if err := os.WriteFile(filepath.Join(dir, "p.go"), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
			files, err := generate(dir)
			got := string(files[filepath.Join(dir, output)])
			if err != nil {
				got = err.Error()
			}
			if !strings.Contains(got, c.want) {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}
