// Limitsgen writes docs/reference/limits.md from limits.tmpl. Run it in the root of the repository.
//
// The template holds no numbers. A placeholder such as {{bytes wire.MaxBody}} has a format and a Go constant
// expression, whose names are looked up in the source, so that constants need not be exported:
//
//	--max-contacts                 the default of a setting
//	wire.MaxBody                   a constant; see packages for the package names
//	chat.limits.Pins               the value that a variable or function gives to a field
//	request.checkX.GraceMs         the last argument of a call whose first argument is that field
//	request.checkX.GraceMs.min     the argument before it
//	api.someBody.Users.maxItems    a tag of a struct's field
package main

import (
	_ "embed"
	"errors"
	"fmt"
	"log"
	"os"
	"regexp"
	"strconv"
	"time"
)

const page = "docs/reference/limits.md"

//go:embed limits.tmpl
var template string

var placeholder = regexp.MustCompile(`\{\{(\w+) (.+?)\}\}`)

var formats = map[string]func(int64) string{
	"n":     formatCount,
	"raw":   func(n int64) string { return strconv.FormatInt(n, 10) },
	"bytes": formatBytes,
	"time":  func(n int64) string { return formatDuration(time.Duration(n)) },
	"ms":    func(n int64) string { return formatDuration(time.Duration(n) * time.Millisecond) },
	"us":    func(n int64) string { return formatDuration(time.Duration(n) * time.Microsecond) },
}

func main() {
	text, err := generate(".")
	if err == nil {
		err = os.WriteFile(page, []byte(text), 0o644)
	}
	if err != nil {
		log.Fatal(err)
	}
}

// generate returns the page for the source below root.
func generate(root string) (string, error) {
	src, err := openSource(root)
	if err != nil {
		return "", err
	}
	text := placeholder.ReplaceAllStringFunc(template, func(whole string) string {
		m := placeholder.FindStringSubmatch(whole)
		n, failed := src.evaluate(m[2])
		if formats[m[1]] == nil {
			failed = errors.New("unknown format")
		}
		if failed != nil {
			err = errors.Join(err, fmt.Errorf("limits.tmpl: %s: %w", whole, failed))
			return whole
		}
		return formats[m[1]](n)
	})
	return text, err
}

// formatCount separates thousands with commas.
func formatCount(n int64) string {
	if n < 1000 {
		return strconv.FormatInt(n, 10)
	}
	return fmt.Sprintf("%s,%03d", formatCount(n/1000), n%1000)
}

func formatBytes(n int64) string {
	unit := "bytes"
	for _, larger := range []string{"KiB", "MiB", "GiB", "TiB"} {
		if n%1024 != 0 {
			break
		}
		n, unit = n/1024, larger
	}
	return formatCount(n) + " " + unit
}

// formatDuration uses the largest unit that divides d.
func formatDuration(d time.Duration) string {
	for _, unit := range []struct {
		size time.Duration
		name string
	}{{24 * time.Hour, "days"}, {time.Hour, "hours"}, {time.Minute, "minutes"}, {time.Second, "s"}} {
		if d%unit.size == 0 && (d > unit.size || unit.name == "s") {
			return formatCount(int64(d/unit.size)) + " " + unit.name
		}
	}
	return strconv.FormatFloat(float64(d)/float64(time.Millisecond), 'f', -1, 64) + " ms"
}
