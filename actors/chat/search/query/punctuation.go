package query

import (
	"bytes"
	"regexp"
	"unicode"
	"unicode/utf8"
)

// maxInitials is the number of letters up to which a word counts as part of an abbreviation, as in AT&T.
const maxInitials = 2

// pause matches the punctuation that separates two words of prose without a space.
var pause = regexp.MustCompile(`(\pL)(?:—|…|\.\.\.|、|。)(\pL)`)

// spacePauses replaces each pause in a query with a space. It must precede folding, which turns a dash into a hyphen.
func spacePauses(query string) string { return pause.ReplaceAllString(query, "$1 $2") }

// separatesWords reports whether a character of a query, outside quotation marks, is no part of a term and so has the
// meaning of a space. The rule applies only to queries: a text is indexed with all of its symbols.
func separatesWords(before []byte, r rune, after []byte) bool {
	switch {
	case r == ',' || r == ';':
		inNumber := isDigit(lastRune(before)) && isDigit(firstRune(after))
		return !inNumber
	case isOperator(r):
		left := lastSpacedWord(bytes.TrimRightFunc(before, isOperator))
		right := firstSpacedWord(bytes.TrimLeftFunc(after, isOperator))
		return !bindsOperator(left) && !bindsOperator(right)
	case r == '+' && startsPart(before) && isSpaced(firstRune(after)):
		return !bindsOperator(firstSpacedWord(after)) // +lunch is search syntax, but +49 is a term
	case isUnit(r) && isDigit(lastRune(bytes.TrimSpace(before))): // 100 €
		return false
	case isSymbol(r):
		left := lastRune(bytes.TrimRightFunc(before, isPunctuation))
		right := firstRune(bytes.TrimLeftFunc(after, isPunctuation))
		return classOf(left) == separator && classOf(right) == separator
	}
	return false
}

// isOperator reports whether other search engines use a character to combine words, or as a wildcard.
func isOperator(r rune) bool { return r == '&' || r == '|' || r == '*' }

// bindsOperator reports whether a word forms one term with an operator that it touches, as in R&D, A* and 100*100.
func bindsOperator(word []byte) bool {
	isShort := len(word) > 0 && utf8.RuneCount(word) <= maxInitials
	return isShort || bytes.ContainsFunc(word, isDigit)
}

// startsPart reports whether what follows a text is at the start of the query, or after a space.
func startsPart(before []byte) bool { return len(before) == 0 || unicode.IsSpace(lastRune(before)) }

func isUnit(r rune) bool        { return r == '%' || unicode.Is(unicode.Sc, r) }
func isPunctuation(r rune) bool { return classOf(r) == separator && !unicode.IsSpace(r) }
func isSpaced(r rune) bool      { return classOf(r) == spaced }

// firstSpacedWord and lastSpacedWord return the spaced characters with which a text begins or ends.
func firstSpacedWord(text []byte) []byte {
	return text[:len(text)-len(bytes.TrimLeftFunc(text, isSpaced))]
}

func lastSpacedWord(text []byte) []byte { return text[len(bytes.TrimRightFunc(text, isSpaced)):] }
