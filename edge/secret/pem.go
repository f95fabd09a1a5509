package secret

import (
	"encoding/base64"
	"encoding/pem"
	"errors"
	"fmt"
	"regexp"
	"strings"
)

var pemBlock = regexp.MustCompile(`-----BEGIN ([A-Z0-9 ]+)-----([^-]*)-----END ([A-Z0-9 ]+)-----`)

// Blocks returns all PEM blocks in a text. It tolerates lines that are indented, joined, or end in a literal \n.
func Blocks(text string) (blocks []*pem.Block, err error) {
	text = Plain(text)
	for b, rest := pem.Decode([]byte(text)); b != nil && b.Headers["Proc-Type"] == ""; b, rest = pem.Decode(rest) {
		blocks = append(blocks, b)
	}
	if len(blocks) == strings.Count(text, "-----BEGIN ") {
		return blocks, nil
	}
	blocks = nil
	found := pemBlock.FindAllStringSubmatch(text, -1)
	if len(found) < strings.Count(text, "-----BEGIN ") {
		return nil, errors.New("PEM: a block is truncated or encrypted")
	}
	for _, b := range found {
		body, err := base64.RawStdEncoding.DecodeString(Base64(b[2]))
		if err != nil {
			return nil, fmt.Errorf("PEM block %q: %w", b[1], err)
		}
		blocks = append(blocks, &pem.Block{Type: b[1], Bytes: body})
	}
	return blocks, nil
}

// PEM rewrites a file of keys or certificates as standard PEM. It returns any other file unchanged.
func PEM(file []byte) []byte {
	blocks, err := Blocks(string(file))
	if err != nil || len(blocks) == 0 {
		return file
	}
	file = nil
	for _, b := range blocks {
		file = append(file, pem.EncodeToMemory(b)...)
	}
	return file
}

// escapedNewlines removes line endings in the escaped form that .env files and JSON use.
var escapedNewlines = strings.NewReplacer(`\r`, "", `\n`, "")

// JoinLines removes each literal \n and \r from a text.
func JoinLines(text string) string { return escapedNewlines.Replace(text) }

// Base64 returns only the base64 characters of a text, converted to the standard alphabet.
func Base64(text string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == '-':
			return '+'
		case r == '_':
			return '/'
		case InBase64(r):
			return r
		}
		return -1
	}, JoinLines(text))
}

// InBase64 reports whether r is in the standard or the URL-safe base64 alphabet.
func InBase64(r rune) bool {
	return 'a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' || '0' <= r && r <= '9' || strings.ContainsRune("+/-_", r)
}
