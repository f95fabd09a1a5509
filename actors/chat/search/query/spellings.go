package query

import (
	"bytes"
	"strings"
	"unicode/utf8"
)

// Some ways to type a word cannot be folded into one, because that would confuse other words: Müller is also typed as
// Muller and as Mueller, but "blue" is not "blu". Text therefore has several spellings. All are indexed, and a
// phrase matches if any of its spellings occurs in any spelling of the text.
//
//	plain     without the remaining accents, and with hiragana for katakana
//	expanded  with two letters for an umlaut, and a space for the half-space of Persian
//	reduced   without attached articles, a number's separators, Markdown's escapes and other optional characters
//
// The Arabic لل can also be the article before a word's own ل, so text with it has a second reduced spelling.

// endOfPart follows each spelling of each string, so that a phrase cannot continue in the next one.
const endOfPart = 0

const nonJoiner = 0x200C

// escapable holds the characters before which Markdown does not show a backslash.
const escapable = "!\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~"

// speller derives the spellings of folded text. It reuses a buffer.
type speller struct {
	isQuery bool
	reduced []byte

	hasLams bool // reduce has removed the prefix لل
	keepLam bool // it is to remove only the first ل
}

// appendSpellings appends the different spellings of folded text, each followed by endOfPart. The first is plain.
func (s *speller) appendSpellings(dst, folded []byte) []byte {
	dst, expandable := appendSpelled(dst, folded, false)
	if expandable {
		dst, _ = appendSpelled(dst, folded, true)
	}
	if s.hasLams, s.keepLam = false, false; s.reduce(folded) {
		dst, _ = appendSpelled(dst, s.reduced, false)
	}
	if s.keepLam = true; s.hasLams && s.reduce(folded) {
		dst, _ = appendSpelled(dst, s.reduced, false)
	}
	return dst
}

// expansionOf returns what the expanded spelling has for a character, or "" if it is the same as in the plain one.
func expansionOf(r rune) string {
	switch r {
	case 'ä':
		return "ae"
	case 'å':
		return "aa"
	case 'ö', 'ø':
		return "oe"
	case 'ü':
		return "ue"
	case nonJoiner:
		return " "
	}
	return ""
}

// appendSpelled appends the plain or the expanded spelling, and reports whether they differ.
func appendSpelled(dst, text []byte, expand bool) (_ []byte, expandable bool) {
	copied := 0
	for i, c := range text {
		if c != 0xC3 && c != 0xE2 && c != 0xE3 { // the first bytes of the characters that change
			continue
		}
		r, size := utf8.DecodeRune(text[i:])
		expansion := expansionOf(r)
		if expansion == "" && (r < 'ァ' || r > 'ヶ') {
			continue
		}
		dst, copied, expandable = append(dst, text[copied:i]...), i+size, expandable || expansion != ""
		switch {
		case expansion == "":
			dst = utf8.AppendRune(dst, r-'ァ'+'ぁ')
		case expand:
			dst = append(dst, expansion...)
		case r != nonJoiner:
			dst = append(dst, expansion[0])
		}
	}
	return append(append(dst, text[copied:]...), endOfPart), expandable
}

// reduce sets s.reduced, unless it returns false because that would equal the text.
func (s *speller) reduce(text []byte) bool {
	s.reduced = s.reduced[:0]
	copied := 0
	for i := 0; i < len(text); {
		c := text[i]
		if !startsReduction[c] || c == ' ' && (i == 0 || !isDigit(rune(text[i-1]))) {
			i++
			continue
		}
		length, replacement := s.findReduction(text[:i], text[i:])
		if length > 0 {
			s.reduced, copied = append(append(s.reduced, text[copied:i]...), replacement...), i+length
		}
		i += max(length, 1)
	}
	if copied > 0 {
		s.reduced = append(s.reduced, text[copied:]...)
	}
	return copied > 0
}

// startsReduction holds the first bytes of the characters for which findReduction can find something.
var startsReduction = func() (starts [256]bool) {
	for c := range starts {
		starts[c] = c >= 0xC0 || strings.ContainsRune(`v0123456789'"\ `, rune(c))
	}
	return starts
}()

// findReduction returns how many bytes at the start of rest the reduced spelling replaces, and with what.
func (s *speller) findReduction(before, rest []byte) (length int, replacement string) {
	r, size := utf8.DecodeRune(rest)
	if isIdeograph(r) || isSyllable(r) || isCyrillic(r) {
		return 0, ""
	}
	previous, next, optional := lastRune(before), firstRune(rest[size:]), false
	switch {
	case r == 'v': // v2.0
		optional = isDigit(next) && classOf(previous) != spaced && bytes.HasPrefix(trimDigits(rest[1:]), []byte("."))
	case isDigit(r) && classOf(previous) != spaced && previous != '.' && previous != ',':
		return ungroupDigits(rest)
	case r == '\'' || r == '"': // don't, м'яч, צה"ל
		optional = previous == 'n' && next == 't' || isCyrillic(previous) && isCyrillic(next) ||
			isHebrew(previous) && isHebrew(next)
	case r == '\\' && !s.isQuery && strings.ContainsRune(escapable, next): // \_\_init\_\_
		return 2, string(next)
	case r == ' ': // 50 % and 100 €, but not 3 $7
		_, signSize := utf8.DecodeRune(rest[size:])
		optional = isUnit(next) && !isDigit(firstRune(rest[size+signSize:]))
	case r == '®' && classOf(previous) == spaced:
		return size, " "
	case r == '・': // between the parts of a foreign name
		optional = isKatakana(previous) && isKatakana(next)
	case r == 'ー': // サーバー, but not コピー
		optional = !isKatakana(next) && countKatakana(before, 3) == 3
	case (isArabic(r) || isHebrew(r)) && classOf(previous) != spaced && previous != nonJoiner:
		return s.findArticle(rest), ""
	case 0x0900 <= r && r < 0x0A00 && classOf(previous) == spaced:
		return findIndicVariant(rest)
	}
	if optional {
		return size, ""
	}
	return 0, ""
}

func trimDigits(text []byte) []byte { return bytes.TrimLeftFunc(text, isDigit) }

// countKatakana returns the number of katakana at the end of text, up to a limit.
func countKatakana(text []byte, limit int) (n int) {
	for ; n < limit && isKatakana(lastRune(text)); n++ {
		text = text[:len(text)-len("ー")]
	}
	return n
}

// ungroupDigits returns the length and the digits of a number such as 1,000,000 or 10,00,000 at the start of text.
func ungroupDigits(text []byte) (length int, digits string) {
	const mostGroups = 6
	first := len(text) - len(trimDigits(text))
	if first > 3 || first == len(text) || text[0] == '0' || !bytes.ContainsAny(text[first:first+1], ",.' ") {
		return 0, ""
	}
	mark := text[first : first+1]
	for end, groups := first, 0; groups < mostGroups && bytes.HasPrefix(text[end:], mark); groups++ {
		size := len(text[end+1:]) - len(trimDigits(text[end+1:]))
		if end += 1 + size; size == 3 {
			length = end
		} else if size != 2 || mark[0] != ',' || length > 0 {
			break
		}
	}
	if after := text[length:]; mark[0] == '.' && bytes.HasPrefix(after, mark) && isDigit(firstRune(after[1:])) {
		return 0, "" // 192.168.1.1
	}
	return length, string(bytes.ReplaceAll(text[:length], mark, nil))
}

// attachedPrefix is an article, or a preposition or conjunction that is written together with a word.
type attachedPrefix struct {
	text    string
	letters int  // that must remain, because many short words only seem to have the prefix
	inQuery bool // a query is unlikely to begin like this by chance
}

// attachedPrefixes lists a longer prefix before one that it starts with. The Hebrew prepositions absorb the article.
var attachedPrefixes = []attachedPrefix{
	{"وبال", 2, true}, {"ولل", 2, true}, {"وال", 2, true}, {"بال", 2, true}, {"كال", 2, true}, {"فال", 2, true},
	{"ال", 2, true}, {"لل", 2, true}, {"و", 3, false},
	{"כשה", 2, false}, {"וה", 2, false}, {"שה", 2, false}, {"מה", 2, false}, {"וב", 3, false}, {"ול", 3, false},
	{"ה", 2, true}, {"ב", 3, false}, {"ל", 3, false}, {"ו", 3, false},
}

// findArticle returns the length of the attached prefix of the word at the start of text, or 0.
func (s *speller) findArticle(text []byte) int {
	for _, prefix := range attachedPrefixes {
		rest, found := bytes.CutPrefix(text, []byte(prefix.text))
		if !found || s.isQuery && !prefix.inQuery {
			continue
		}
		letters := 0
		for ; letters < 3 && classOf(firstRune(rest)) == spaced; letters++ {
			_, size := utf8.DecodeRune(rest)
			rest = bytes.TrimPrefix(rest[size:], []byte(`"`)) // as in a Hebrew abbreviation
		}
		// A query of two letters would find many other words.
		if letters >= prefix.letters && (!s.isQuery || letters == 3 || isArabic(firstRune(text))) {
			endsInLams := strings.HasSuffix(prefix.text, "لل")
			if s.hasLams = s.hasLams || endsInLams; endsInLams && s.keepLam {
				return len(prefix.text) - len("ل")
			}
			return len(prefix.text)
		}
	}
	return 0
}

// findIndicVariant replaces, inside a Devanagari or Bengali word, a nasal before a stop with the anusvara (हिन्दी,
// हिंदी), and a final glide with its vowel (लिये, लिए).
func findIndicVariant(text []byte) (length int, replacement string) {
	const size = len("न")
	if len(text) < 2*size {
		return 0, ""
	}
	next := firstRune(text[2*size:])
	switch pair := string(text[:2*size]); {
	case (pair == "ङ्" || pair == "ञ्" || pair == "ण्" || pair == "न्") && 'क' <= next && next <= 'ध' && next != 'ण',
		pair == "म्" && 'प' <= next && next <= 'भ':
		return 2 * size, "\u0902"
	case pair == "ঙ্" && 'ক' <= next && next <= 'ঘ':
		return 2 * size, "\u0982"
	case pair == "ये" && classOf(next) != spaced:
		return 2 * size, "ए"
	case pair == "यी" && classOf(next) != spaced:
		return 2 * size, "ई"
	}
	return 0, ""
}
