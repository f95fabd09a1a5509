package rawjson

import (
	"bytes"
	"encoding/hex"
	"unicode/utf16"
	"unicode/utf8"
)

const escapeSize = len(`\u0000`)

// Unescape replaces the escapes that JSON does not require with their characters. Unlike Compact, it changes nothing
// else, so invalid JSON stays invalid.
func Unescape(text []byte) []byte {
	if !bytes.Contains(text, []byte(`\u`)) && !bytes.Contains(text, []byte(`\/`)) {
		return text
	}
	plain := make([]byte, 0, len(text))
	inString := false
	for len(text) > 0 {
		n := 1
		if text[0] == '"' {
			inString = !inString
		} else if text[0] == '\\' && inString {
			if r, size := readOptionalEscape(text); size > 0 {
				plain = utf8.AppendRune(plain, r)
				text = text[size:]
				continue
			}
			if bytes.HasPrefix(text, []byte(`\u`)) && readCodeUnit(text) < 0 {
				return append(plain, text...) // the characters of later escapes could complete this one
			}
			n = min(2, len(text)) // an escaped quote does not end the string
		}
		plain = append(plain, text[:n]...)
		text = text[n:]
	}
	return plain
}

// readOptionalEscape decodes the escape at the start of text. size is 0 if the escape is required or invalid.
func readOptionalEscape(text []byte) (r rune, size int) {
	if bytes.HasPrefix(text, []byte(`\/`)) {
		return '/', 2
	}
	r = readCodeUnit(text)
	switch {
	case r < ' ' || r == '"' || r == '\\':
		return 0, 0
	case !utf16.IsSurrogate(r):
		return r, escapeSize
	}
	r = utf16.DecodeRune(r, readCodeUnit(text[escapeSize:]))
	if r == utf8.RuneError {
		return 0, 0
	}
	return r, 2 * escapeSize
}

// readCodeUnit returns the value of the escape \uXXXX at the start of text, or -1 if there is none.
func readCodeUnit(text []byte) rune {
	if len(text) < escapeSize || !bytes.HasPrefix(text, []byte(`\u`)) {
		return -1
	}
	var unit [2]byte
	if _, err := hex.Decode(unit[:], text[2:escapeSize]); err != nil {
		return -1
	}
	return rune(unit[0])<<8 | rune(unit[1])
}
