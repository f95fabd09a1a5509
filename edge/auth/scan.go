package auth

import (
	"encoding/json"
	"errors"
	"strings"
	"unicode/utf8"
)

var errNotObject = errors.New("not a JSON object")

// forEachMember calls f with the name and the raw value of each member of a JSON object, in order. It stops at f's
// first error. Duplicate names are passed to f too.
func forEachMember(data []byte, f func(name string, raw []byte) error) error {
	if !utf8.Valid(data) || !json.Valid(data) {
		return errNotObject
	}
	i := skipSpace(data, 0)
	if data[i] != '{' {
		return errNotObject
	}
	// data is valid JSON, so the code below needs no syntax or bounds checks.
	i = skipSpace(data, i+1)
	for data[i] != '}' {
		end := skipString(data, i)
		name, err := parseString(data[i:end])
		if err != nil {
			return err
		}
		i = skipSpace(data, end) // the colon
		start := skipSpace(data, i+1)
		end = skipValue(data, start)
		if err := f(name, data[start:end]); err != nil {
			return err
		}
		i = skipSpace(data, end)
		if data[i] == ',' {
			i = skipSpace(data, i+1)
		}
	}
	return nil
}

func skipSpace(b []byte, i int) int {
	for b[i] == ' ' || b[i] == '\t' || b[i] == '\n' || b[i] == '\r' {
		i++
	}
	return i
}

func skipString(b []byte, i int) int {
	for i++; b[i] != '"'; i++ {
		if b[i] == '\\' {
			i++
		}
	}
	return i + 1
}

func skipValue(b []byte, i int) int {
	depth := 0
	for {
		switch b[i] {
		case '"':
			i = skipString(b, i)
		case '{', '[':
			depth++
			i++
		case '}', ']':
			depth--
			i++
		default:
			i++
		}
		if depth > 0 {
			continue
		}
		if c := b[i-1]; c == '"' || c == '}' || c == ']' {
			return i
		}
		if c := b[i]; c == ',' || c == '}' || c == ']' || c <= ' ' {
			return i
		}
	}
}

// parseString decodes a JSON string.
func parseString(raw []byte) (string, error) {
	if raw[0] != '"' {
		return "", errors.New("not a string")
	}
	s := string(raw[1 : len(raw)-1])
	if strings.IndexByte(s, '\\') < 0 {
		return s, nil
	}
	err := json.Unmarshal(raw, &s)
	return s, err
}

// parseStrings decodes a JSON array of strings. Unlike encoding/json, it rejects null elements.
func parseStrings(raw []byte) ([]string, error) {
	if raw[0] != '[' {
		return nil, errNotStrings
	}
	list := make([]string, 0, 8)
	for i := skipSpace(raw, 1); raw[i] != ']'; { // forEachMember has validated raw
		if raw[i] != '"' {
			return nil, errNotStrings
		}
		end := skipString(raw, i)
		item, err := parseString(raw[i:end])
		if err != nil {
			return nil, err
		}
		list = append(list, item)
		if i = skipSpace(raw, end); raw[i] == ',' {
			i = skipSpace(raw, i+1)
		}
	}
	return list, nil
}

var errNotStrings = errors.New("not a list of strings")
