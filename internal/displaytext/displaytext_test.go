package displaytext

import "testing"

func TestCleanRemovesDisguises(t *testing.T) {
	for text, want := range map[string]string{
		"holiday\u202egpj.exe":     "holidaygpj.exe",
		"\u2067ann\u2069\u202a":    "ann",
		"Lunch\nYour bank: log in": "Lunch Your bank: log in",
		"a\tb\u0085c\u2028d":       "a b c d",
		"a\x00\x1b\x7f\u009bb":     "ab",
		"\u200b":                   "",
		"\u3164\u115f\uffa0":       "", // Hangul fillers
		" \u2800\u00a0\ufe0f\n":    "",
	} {
		if got := Clean(text); got != want {
			t.Errorf("Clean(%+q) = %+q, want %+q", text, got, want)
		}
	}
}

func TestCleanKeepsRealText(t *testing.T) {
	for _, text := range []string{
		"Zoë O'Brien", " spaces ", "שרה כהן", "محمد\u200f (2)", "علی\u200cرضا", "ශ්\u200dරී", "山田\u3000太郎",
		"👩\u200d👩\u200d👧", "❤\ufe0f", "🏴\U000e0067\U000e0062\U000e0073\U000e0063\U000e0074\U000e007f",
	} {
		if got := Clean(text); got != text {
			t.Errorf("Clean(%+q) = %+q", text, got)
		}
	}
}
