package rawjson

import (
	"encoding/json"
	"math/rand/v2"
	"reflect"
	"testing"
)

func TestUnescape(t *testing.T) {
	for text, want := range map[string]string{
		`{"\u044f": "\ud83d\ude00 \u003C\/"}`: `{"я": "😀 </"}`,
		`"\"\u00e9\\u00e9"`:                   `"\"é\\u00e9"`,
		`"\u0022\u005c\u000a\n"`:              `"\u0022\u005c\u000a\n"`,
		`"\ud83d\u00e9\ude00"`:                `"\ud83dé\ude00"`,
		`[\u0031]`:                            `[\u0031]`,
	} {
		if got := string(Unescape([]byte(text))); got != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}

func TestUnescapeKeepsMeaningAndErrors(t *testing.T) {
	pieces := []string{`"`, `\`, `\u`, `\u00`, `\u0030`, `\u0022`, `\ud83d`, `\ude00`, `\u044f`, `/`, `e9`, `,`, `я`}
	random := rand.New(rand.NewPCG(1, 1))
	for range 20_000 {
		text := `["`
		for range random.IntN(7) {
			text += pieces[random.IntN(len(pieces))]
		}
		text += `"]`
		var got, want any
		gotErr := json.Unmarshal(Unescape([]byte(text)), &got)
		wantErr := json.Unmarshal([]byte(text), &want)
		if (gotErr == nil) != (wantErr == nil) || !reflect.DeepEqual(got, want) {
			t.Fatalf("%s: got %q and %v, want %q and %v", text, got, gotErr, want, wantErr)
		}
	}
}
