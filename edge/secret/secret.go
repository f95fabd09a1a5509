// Package secret reads secrets as people, editors and orchestrators write them: what stands around one means nothing.
//
// The first release took some of that for a part of the secret, and programs that share one with Muster may do so
// still. Therefore a secret is used as it is written and believed in all its Spellings.
package secret

import (
	"encoding/json"
	"errors"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

const (
	mark   = "\ufeff" // of byte order, which editors put before a text
	around = mark + "\"'`“”‘’[],"
)

// Plain is a text without what editors put before and between the characters: byte order marks and the zeros of UTF-16.
func Plain(text string) string { return strings.TrimPrefix(narrow(text), mark) }

func narrow(text string) string {
	rest := strings.TrimPrefix(strings.TrimPrefix(text, "\xff\xfe"), "\xfe\xff")
	if strings.Count(rest, "\x00") <= len(rest)/3 {
		return text
	}
	return strings.ReplaceAll(rest, "\x00", "")
}

// named is what .env files and shells write before a secret: JWT_KEY=, export MUSTER_API_KEY=. Base64 has = at its end
// only.
var named = regexp.MustCompile(`^(?:export\s+)?[\w-]*(?i:secret|key)[\w-]*=`)

// Clean is a secret without the blanks, ends of lines, invisible characters, quotes and signs of a list around it, and
// without the name of its variable. Random bytes stay as they are.
func Clean(text string) string {
	if text = narrow(text); !utf8.ValidString(text) {
		return text
	}
	for was := ""; was != text; {
		was = text
		text = strings.TrimFunc(text, func(r rune) bool {
			return unicode.IsSpace(r) || unicode.In(r, unicode.Cc, unicode.Cf) || strings.ContainsRune(around, r)
		})
		text = strings.TrimSuffix(strings.TrimSuffix(text, `\n`), `\r`) // as .env files and JSON write them
		// Every API request comes here, and the expression is slow.
		if !strings.Contains(text, "=") {
			continue
		}
		if rest := text[len(named.FindString(text)):]; strings.Trim(rest, "=") != "" {
			text = rest
		}
	}
	return text
}

// CleanAll is for those who know one spelling only.
func CleanAll(secrets []string) (list []string) {
	for _, s := range secrets {
		list = append(list, Clean(s))
	}
	return list
}

// listed are the characters of a line in which commas separate secrets. Among others, as in the passwords that programs
// make, a comma is one of them.
var listed = regexp.MustCompile(`^[\pL\pM\pN\s+/=_.:,"'-]*$`)

// Lines reads a file of secrets: one a line, or several with commas between them, or a JSON list. A comma between parts
// that are no secrets by themselves belongs to the secret. Lines that begin with # are comments, unless one without
// blanks is all there is.
func Lines(text string, fits func(part string) bool) (list, comments []string) {
	text = narrow(text)
	if json.Unmarshal([]byte(text), &list) == nil {
		return list, nil
	}
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		switch parts := items(line); {
		case len(parts) == 0:
		case strings.HasPrefix(strings.TrimPrefix(line, mark), "#"):
			comments = append(comments, line)
		case len(parts) > 1 && all(parts, fits) && listed.MatchString(Plain(line)):
			list = append(list, parts...)
		default:
			list = append(list, line)
		}
	}
	if len(list) == 0 && len(comments) == 1 && !strings.ContainsFunc(comments[0], unicode.IsSpace) {
		return comments, nil
	}
	return list, comments
}

// Split reads the secrets of a value that the first release took for one as a whole: so it is one still, and the last
// of several. None: it holds nothing but comments.
func Split(text string, fits func(part string) bool) []string {
	if !utf8.ValidString(narrow(text)) { // random bytes
		return []string{text}
	}
	list, comments := Lines(text, fits)
	if len(list) == 1 && len(comments) == 0 || len(list) > 1 && !all(list, fits) {
		return []string{text}
	}
	if len(list) > 0 {
		list = append(list, text)
	}
	return list
}

func all(parts []string, fits func(string) bool) bool {
	return !slices.ContainsFunc(parts, func(p string) bool { return !fits(p) })
}

func items(line string) (list []string) {
	for part := range strings.SplitSeq(line, ",") {
		if part = Clean(part); part != "" {
			list = append(list, part)
		}
	}
	return list
}

// Spellings are a secret as it is written, clean, and with what others may take for a part of it; each once.
func Spellings(text string) (list []string) {
	clean := Clean(text)
	for _, s := range []string{text, strings.TrimSpace(text), clean, clean + "\n", clean + "\r\n", `"` + clean + `"`,
		"'" + clean + "'", mark + clean} {
		if !slices.Contains(list, s) {
			list = append(list, s)
		}
	}
	return list
}

var (
	// unfilled are gaps of templates.
	unfilled = regexp.MustCompile(
		`^(\$\{[^}]*\}|\$\(.*\)|\$[A-Z_]+|%[A-Z_]+%|\{\{.*\}\}|<[^>]* [^>]*>|<[A-Za-z_-]+>|\*+)$`)

	// elsewhere says where a secret is: in a mounted file that is missing, or with a service that something should have
	// asked.
	elsewhere = regexp.MustCompile(`^(/run/|/var/run/|/etc/|vault:\w+/data/|arn:aws[a-z-]*:|[a-z][a-z0-9+.-]*://)`)
)

// Check says why a text cannot be a secret, however long it is: it is written where everybody can read it.
func Check(text string) error {
	text = Clean(text)
	if u, err := url.Parse(text); err == nil && u.Host != "" && (u.Scheme == "http" || u.Scheme == "https") {
		return errors.New("the value is a URL, not a secret; use --jwks-url to fetch an identity provider's keys")
	}
	if path := strings.TrimPrefix(text, "file:"); strings.ContainsAny(path, `/\`) {
		if _, err := os.Stat(path); err == nil {
			return errors.New("the value is a file name, not a secret; use the file's contents, or pass the path " +
				"to the setting that ends in -file")
		}
	}
	switch {
	case text == "":
		return errors.New("the value is empty")
	case strings.Contains(text, "-----BEGIN "), strings.Contains(text, "-----END "):
		return errors.New("the value is a line of a PEM file, not a secret")
	case unfilled.MatchString(text):
		return errors.New("the value is an unfilled placeholder, not a secret")
	case elsewhere.MatchString(text):
		return errors.New("the value is the location of a secret; use the secret itself, or file:/PATH with an " +
			"existing file")
	}
	return nil
}
