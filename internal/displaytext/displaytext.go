// Package displaytext cleans the short text that one user shows to others, such as a name or a title.
package displaytext

import (
	"strings"
	"unicode"
)

// Clean removes what could disguise a line of text or break it: direction overrides, embeddings and isolates, and
// control characters. A line break or tab becomes a space. If nothing visible remains, Clean returns "".
//
// It keeps what real scripts need: direction marks, joiners, variation selectors and the tags of emoji flags.
func Clean(text string) string {
	text = strings.Map(cleanRune, text)
	if !strings.ContainsFunc(text, isVisible) {
		return ""
	}
	return text
}

func cleanRune(r rune) rune {
	switch {
	case r >= '\u202a' && r <= '\u202e', r >= '\u2066' && r <= '\u2069':
		return -1
	case r == '\u2028', r == '\u2029', unicode.IsControl(r) && unicode.IsSpace(r):
		return ' '
	case unicode.IsControl(r):
		return -1
	}
	return r
}

// brailleBlank is a symbol that draws nothing.
const brailleBlank = '\u2800'

func isVisible(r rune) bool {
	return r != brailleBlank && !unicode.In(r,
		unicode.White_Space, unicode.Cf, unicode.Variation_Selector, unicode.Other_Default_Ignorable_Code_Point)
}
