package wire

import (
	"bytes"
	"encoding/binary"
	"math/bits"
	"strconv"
	"strings"
	"unicode/utf8"
)

// scanner checks the grammar of JSON text (RFC 8259) without building anything.
// After it has passed a text, every error of the decoder is an error of a field.
type scanner struct {
	s   []byte
	i   int
	why string // "" while the text is sound
	// half is where a string has a surrogate without its other half. The grammar allows it, and programs that cut a text
	// within an emoji write it, but no text has it in UTF-8.
	half int  // where; 0: there is none
	mend bool // s is the scanner's own, and gets another character there
}

// checkJSON checks that s is one JSON value, valid UTF-8, at most depth deep, with nothing
// but white space around it; half is the scanner's.
func checkJSON(s []byte, depth int) (half int, err *SyntaxError) {
	x := scanner{s: s}
	if !utf8.Valid(s) {
		return 0, &SyntaxError{Reason: "invalid UTF-8"}
	}
	x.space()
	x.value(depth)
	x.space()
	if x.why == "" && x.i < len(s) {
		x.why = "something follows the JSON value"
	}
	if x.why != "" {
		return 0, &SyntaxError{Offset: x.i, Reason: x.why}
	}
	return x.half, nil
}

// soundJSON is checkJSON without the reason, and refuses half characters.
func soundJSON(s []byte, depth int) bool {
	x := scanner{s: s}
	x.space()
	x.value(depth)
	x.space()
	return x.why == "" && x.half == 0 && x.i == len(s) && utf8.Valid(s)
}

// mended is JSON text with U+FFFD in place of half characters; nil: something else is wrong with it.
func mended(text string) []byte {
	x := scanner{s: []byte(text), mend: true}
	x.value(MaxRawDepth)
	if x.why != "" || !soundJSON(x.s, MaxRawDepth) {
		return nil
	}
	return x.s
}

// Nested is how deep JSON text nests, whatever is before, between and behind its values.
func Nested(text []byte) (most int) {
	depth, quoted := 0, false
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '"':
			quoted = !quoted
		case quoted && c == '\\':
			i++
		case quoted:
		case c == '{' || c == '[':
			depth++
			most = max(most, depth)
		case c == '}' || c == ']':
			depth--
		}
	}
	return most
}

const halfCharacter = "half a character, as of an emoji that was cut in two (a lone surrogate)"

// BadValue says why the application's JSON text would not reach its readers, or "": who takes one asks before it answers.
func BadValue(text []byte) string {
	half, err := checkJSON(text, MaxRawDepth)
	switch {
	case err == nil && half > 0:
		return halfCharacter
	case err == nil:
		return ""
	case err.Reason == tooDeep:
		return "nested deeper than " + strconv.Itoa(MaxRawDepth)
	}
	return "not valid JSON: " + err.Error()
}

// HalfCharacter finds a string with half a character in JSON text, and says where and that it is one; nil: there is none,
// or the text is no JSON.
func HalfCharacter(text []byte) *FieldError {
	if !bytes.Contains(text, []byte(`\u`)) {
		return nil
	}
	x := scanner{s: text}
	x.space()
	x.value(10_000) // no more is JSON to encoding/json
	if x.why != "" || x.half == 0 {
		return nil
	}
	return halfAt(text, x.half)
}

func halfAt(text []byte, i int) *FieldError {
	return &FieldError{Path: pathTo(text, i), Reason: halfCharacter}
}

// pathTo is where the byte at stands in sound JSON: connect.rooms[0].info. In a name it is the path of its object.
func pathTo(text []byte, at int) string {
	var names []string // of what is open: an object's present field, an array's present element
	for i := 0; i < at; i++ {
		last := len(names) - 1
		switch c := text[i]; c {
		case '{':
			names = append(names, "")
		case '[':
			names = append(names, "[0]")
		case '}', ']':
			names = names[:last]
		case ',':
			next := ""
			if n, err := strconv.Atoi(strings.Trim(names[last], "[]")); err == nil && names[last][0] == '[' {
				next = "[" + strconv.Itoa(n+1) + "]"
			}
			names[last] = next
		case '"':
			start := i + 1
			for i++; text[i] != '"'; i++ {
				if text[i] == '\\' {
					i++
				}
			}
			if last >= 0 && names[last] == "" && i < at {
				names[last] = "." + string(text[start:i])
			}
		}
	}
	return strings.TrimPrefix(strings.Join(names[:min(len(names), MaxDepth)], ""), ".")
}

func (x *scanner) peek() byte {
	if x.i < len(x.s) {
		return x.s[x.i]
	}
	return 0
}

func (x *scanner) space() {
	for x.i < len(x.s) {
		switch x.s[x.i] {
		case ' ', '\t', '\n', '\r':
			x.i++
		default:
			return
		}
	}
}

func (x *scanner) fail(why string) {
	if x.why == "" {
		x.why = why
	}
}

const tooDeep = "nested too deep"

func (x *scanner) value(depth int) {
	switch c := x.peek(); c {
	case '"':
		x.str()
	case '{', '[':
		if depth == 0 {
			x.fail(tooDeep)
			return
		}
		x.i++
		x.space()
		if x.peek() == c+2 { // '}' and ']' stand two after '{' and '['
			x.i++
			return
		}
		x.elements(c, depth-1)
	case 't':
		x.word("true")
	case 'f':
		x.word("false")
	case 'n':
		x.word("null")
	default:
		x.number()
	}
}

// elements scans what stands between the brackets, and the closing one.
func (x *scanner) elements(open byte, depth int) {
	for x.why == "" {
		if open == '{' {
			x.space()
			x.str()
			x.space()
			x.want(':')
		}
		x.space()
		x.value(depth)
		x.space()
		if x.peek() == open+2 {
			x.i++
			return
		}
		x.want(',')
	}
}

func (x *scanner) want(c byte) {
	if x.why != "" {
		return
	}
	if x.peek() != c {
		x.fail("expected '" + string(c) + "'")
		return
	}
	x.i++
}

func (x *scanner) word(w string) {
	if !bytes.HasPrefix(x.s[x.i:], []byte(w)) {
		x.fail("not a JSON value")
		return
	}
	x.i += len(w)
}

func (x *scanner) str() {
	x.want('"')
	for x.why == "" {
		switch x.i = skipPlain(x.s, x.i); {
		case x.i == len(x.s):
			x.fail("string without an end")
		case x.s[x.i] == '"':
			x.i++
			return
		case x.s[x.i] == '\\':
			x.escape()
		default:
			x.fail("control character in a string")
		}
	}
}

func (x *scanner) escape() {
	x.i++
	switch x.peek() {
	case '"', '\\', '/', 'b', 'f', 'n', 'r', 't':
		x.i++
	case 'u':
		switch r := x.unit(); {
		case r < 0:
			x.fail("bad \\u escape in a string")
		case r >= 0xDC00 && r < 0xE000:
			x.found(x.i)
		case r >= 0xD800 && r < 0xDC00:
			after := x.i
			if x.peek() == '\\' {
				x.i++
				if low := x.unit(); low >= 0xDC00 && low < 0xE000 {
					return
				}
			}
			x.i = after
			x.found(after)
		}
	default:
		x.fail("bad escape in a string")
	}
}

// found notes half a character, which ends at i.
func (x *scanner) found(i int) {
	x.half = i
	if x.mend {
		copy(x.s[i-4:i], "fffd")
	}
}

// unit reads uXXXX; -1 if it is none.
func (x *scanner) unit() int {
	if len(x.s)-x.i < 5 || x.s[x.i] != 'u' {
		return -1
	}
	r := 0
	for _, c := range x.s[x.i+1 : x.i+5] {
		switch {
		case c >= '0' && c <= '9':
			r = r<<4 | int(c-'0')
		case c|0x20 >= 'a' && c|0x20 <= 'f':
			r = r<<4 | int(c|0x20-'a'+10)
		default:
			return -1
		}
	}
	x.i += 5
	return r
}

func (x *scanner) number() {
	if x.peek() == '-' {
		x.i++
	}
	if x.peek() == '0' {
		x.i++
	} else {
		x.digits()
	}
	if x.peek() == '.' {
		x.i++
		x.digits()
	}
	if c := x.peek(); c == 'e' || c == 'E' {
		x.i++
		if c := x.peek(); c == '+' || c == '-' {
			x.i++
		}
		x.digits()
	}
}

func (x *scanner) digits() {
	start := x.i
	for c := x.peek(); c >= '0' && c <= '9'; c = x.peek() {
		x.i++
	}
	if x.i == start {
		x.fail("not a JSON value")
	}
}

// skipPlain returns the index of the first quote, backslash or control character at or after i, or len(s). It examines
// eight bytes at a time, because most of a large message is one string.
func skipPlain(s []byte, i int) int {
	const ones, highBits = 0x0101010101010101, 0x8080808080808080
	for ; i+8 <= len(s); i += 8 {
		// A byte below the subtrahend wraps around and sets its high bit. A borrow can mark only later bytes.
		w := binary.LittleEndian.Uint64(s[i:])
		marks := (w - ones*' ') | ((w ^ ones*'"') - ones) | ((w ^ ones*'\\') - ones)
		marks &= ^w & highBits
		if marks != 0 {
			return i + bits.TrailingZeros64(marks)/8
		}
	}
	for i < len(s) && plain[s[i]] {
		i++
	}
	return i
}

// appendCompact appends sound JSON text without its white space.
func appendCompact(b, s []byte) []byte {
	copied := 0
	for i := 0; i < len(s); i++ {
		switch s[i] {
		case '"':
			for i = skipPlain(s, i+1); s[i] != '"'; {
				i = skipPlain(s, i+2) // after an escape
			}
		case ' ', '\t', '\n', '\r':
			b, copied = append(b, s[copied:i]...), i+1
		}
	}
	return append(b, s[copied:]...)
}
