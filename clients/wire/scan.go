package wire

import (
	"bytes"
	"encoding/binary"
	"math/bits"
	"strconv"
	"strings"
	"unicode/utf8"
)

// scanner checks the grammar of JSON text (RFC 8259) without building values. Once a text has passed, any decoding
// error must be a field error.
type scanner struct {
	s       []byte
	i       int
	failure string // the first error; "" while the text is valid
	// The grammar allows lone surrogates, and programs that truncate text inside an emoji produce them, but UTF-8
	// cannot represent them.
	surrogate int  // the offset after the last lone surrogate; 0 if there is none
	repair    bool // replace lone surrogates in s, which must be a private copy
}

// checkJSON checks that s is one JSON value in valid UTF-8, nested at most depth deep, with only white space around it.
// It also returns the offset after the last lone surrogate, or 0.
func checkJSON(s []byte, depth int) (surrogate int, err *SyntaxError) {
	x := scanner{s: s}
	if !utf8.Valid(s) {
		return 0, &SyntaxError{Reason: "invalid UTF-8"}
	}
	x.space()
	x.value(depth)
	x.space()
	if x.failure == "" && x.i < len(s) {
		x.failure = "something follows the JSON value"
	}
	if x.failure != "" {
		return 0, &SyntaxError{Offset: x.i, Reason: x.failure}
	}
	return x.surrogate, nil
}

// validJSON reports whether s passes checkJSON and has no lone surrogates.
func validJSON(s []byte, depth int) bool {
	x := scanner{s: s}
	x.space()
	x.value(depth)
	x.space()
	return x.failure == "" && x.surrogate == 0 && x.i == len(s) && utf8.Valid(s)
}

// repairSurrogates returns JSON text with its lone surrogates replaced by U+FFFD, or nil if it is otherwise invalid.
func repairSurrogates(text string) []byte {
	x := scanner{s: []byte(text), repair: true}
	x.value(MaxRawDepth)
	if x.failure != "" || !validJSON(x.s, MaxRawDepth) {
		return nil
	}
	return x.s
}

// Nested returns the maximum nesting depth of JSON text. It does not validate the text, which can hold several values.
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

// BadValue returns why application JSON could not be delivered to clients, or "" if it can. Call it before accepting
// such a value.
func BadValue(text []byte) string {
	surrogate, err := checkJSON(text, MaxRawDepth)
	switch {
	case err == nil && surrogate > 0:
		return halfCharacter
	case err == nil:
		return ""
	case err.Reason == tooDeep:
		return "nested deeper than " + strconv.Itoa(MaxRawDepth)
	}
	return "not valid JSON: " + err.Error()
}

// HalfCharacter returns an error with the path of a string that has a lone surrogate. It returns nil if there is none,
// or if the text is not valid JSON.
func HalfCharacter(text []byte) *FieldError {
	if !bytes.Contains(text, []byte(`\u`)) {
		return nil
	}
	x := scanner{s: text}
	x.space()
	x.value(10_000) // the depth limit of encoding/json
	if x.failure != "" || x.surrogate == 0 {
		return nil
	}
	return surrogateError(text, x.surrogate)
}

func surrogateError(text []byte, i int) *FieldError {
	return &FieldError{Path: pathTo(text, i), Reason: halfCharacter}
}

// pathTo returns the path of the byte at offset at in valid JSON, such as connect.rooms[0].info. Inside a key, it
// returns the path of the key's object.
func pathTo(text []byte, at int) string {
	var names []string // the current field or index of each open object or array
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
	if x.failure == "" {
		x.failure = why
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
		if x.peek() == c+2 { // in ASCII, '}' is '{'+2 and ']' is '['+2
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

// elements scans the contents of an object or array, and its closing bracket.
func (x *scanner) elements(open byte, depth int) {
	for x.failure == "" {
		if open == '{' {
			x.space()
			x.str()
			x.space()
			x.expect(':')
		}
		x.space()
		x.value(depth)
		x.space()
		if x.peek() == open+2 {
			x.i++
			return
		}
		x.expect(',')
	}
}

func (x *scanner) expect(c byte) {
	if x.failure != "" {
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
	x.expect('"')
	for x.failure == "" {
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
		switch r := x.codeUnit(); {
		case r < 0:
			x.fail("bad \\u escape in a string")
		case r >= 0xDC00 && r < 0xE000:
			x.recordSurrogate(x.i)
		case r >= 0xD800 && r < 0xDC00:
			after := x.i
			if x.peek() == '\\' {
				x.i++
				if low := x.codeUnit(); low >= 0xDC00 && low < 0xE000 {
					return
				}
			}
			x.i = after
			x.recordSurrogate(after)
		}
	default:
		x.fail("bad escape in a string")
	}
}

// recordSurrogate records a lone surrogate that ends at offset i.
func (x *scanner) recordSurrogate(i int) {
	x.surrogate = i
	if x.repair {
		copy(x.s[i-4:i], "fffd")
	}
}

// codeUnit reads uXXXX and returns its value, or -1 if it is malformed.
func (x *scanner) codeUnit() int {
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

// appendCompact appends valid JSON text without its white space.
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
