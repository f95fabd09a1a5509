package query

import (
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// tokenizer identifies the rules in this package and the encoding of the index's rows. Raise the number if either
// changes, so that indexes are rebuilt.
const tokenizer = "5 " + unicode.Version + " " + norm.Version

// class determines how a character of folded text forms words.
type class uint8

const (
	separator class = iota
	spaced          // a letter or digit of a script that puts spaces between words
	unspaced        // one of a script that does not, or that attaches particles to words, as Korean does
	pictorial       // such as an emoji
)

var unspacedScripts = []*unicode.RangeTable{
	unicode.Hiragana, unicode.Katakana, unicode.Thai, unicode.Han, unicode.Hangul, unicode.Lao, unicode.Khmer,
	unicode.Myanmar, unicode.Bopomofo,
}

// The block that has nearly all Chinese characters in use.
const firstIdeograph, lastIdeograph = 0x4E00, 0x9FFF

func isIdeograph(r rune) bool { return firstIdeograph <= r && r <= lastIdeograph }
func isSyllable(r rune) bool  { return 0xAC00 <= r && r <= 0xD7A3 } // of Korean
func isKatakana(r rune) bool  { return 'ァ' <= r && r <= 'ヺ' || r == 'ー' }
func isKana(r rune) bool      { return 'ぁ' <= r && r <= 'ゖ' || isKatakana(r) }
func isCyrillic(r rune) bool  { return 0x0400 <= r && r < 0x0482 }
func isHebrew(r rune) bool    { return 'א' <= r && r <= 'ת' }
func isArabic(r rune) bool    { return 0x0620 <= r && r < 0x0700 }
func isDigit(r rune) bool     { return '0' <= r && r <= '9' }

// isFlagLetter reports whether a character is a regional indicator. Two of them form a country's flag.
func isFlagLetter(r rune) bool { return 0x1F1E6 <= r && r <= 0x1F1FF }

// firstRune and lastRune return utf8.RuneError for empty text, which is a separator.
func firstRune(text []byte) rune {
	r, _ := utf8.DecodeRune(text)
	return r
}

func lastRune(text []byte) rune {
	r, _ := utf8.DecodeLastRune(text)
	return r
}

func classOf(r rune) class {
	switch {
	case 'a' <= r && r <= 'z', isDigit(r):
		return spaced
	case r < utf8.RuneSelf, r == utf8.RuneError:
		return separator
	case isIdeograph(r), isSyllable(r), isKana(r), r == '〆':
		return unspaced
	case isCyrillic(r):
		return spaced
	case unicode.In(r, unicode.L, unicode.N, unicode.Mn, unicode.Mc):
		if r >= 0x0E00 && unicode.In(r, unspacedScripts...) {
			return unspaced
		}
		return spaced
	case unicode.Is(unicode.So, r):
		return pictorial
	}
	return separator
}

// isSymbol reports whether a separator has a meaning of its own, as in C#, AT&T and $5.
func isSymbol(r rune) bool {
	switch r {
	case '#', '$', '%', '&', '*', '+', '<', '=', '>', '@', '^', '|', '~':
		return true
	}
	return r >= utf8.RuneSelf && unicode.In(r, unicode.Sm, unicode.Sc)
}

// isLeader reports whether a separator has a meaning directly before a word, as in .NET, --force and /etc.
func isLeader(r rune) bool { return r == '.' || r == '-' || r == '/' || r == '\\' || r == '_' }

// word is a run of spaced characters, a flag, or a single other character that is no separator.
type word struct {
	gap   []byte // the separators before it
	text  []byte
	class class

	afterPoint bool // only a point or a comma is between its first digit and another digit, as in 2.5
}

// appendWords appends the words of text, and then an empty one whose gap is the rest of the text.
func appendWords(words []word, text []byte) []word {
	gap := 0
	for i := 0; i < len(text); {
		start, c := i, spaced
		for i < len(text) {
			if b := text[i]; 'a' <= b && b <= 'z' {
				i++
				continue
			}
			r, size := utf8.DecodeRune(text[i:])
			if next := classOf(r); next != spaced {
				if i == start {
					c, i = next, i+size
					if isFlagLetter(r) && isFlagLetter(firstRune(text[i:])) {
						i += size
					}
				}
				break
			}
			i += size
		}
		if c != separator {
			afterPoint := gap > 0 && start == gap+1 && (text[gap] == '.' || text[gap] == ',') &&
				isDigit(rune(text[gap-1])) && isDigit(rune(text[start]))
			words, gap = append(words, word{text[gap:start], text[start:i], c, afterPoint}), i
		}
	}
	return append(words, word{gap: text[gap:]})
}
