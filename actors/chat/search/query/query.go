// Package query defines what a message search matches: which text of a message is searchable, how it is divided into
// words, and how a query is compared with it. Edge nodes use it to validate a search, and rooms to run it. It does no
// I/O.
//
// # Files
//
//	fields.go       the setting search, and the searchable text of a message
//	fold.go         characters that are interchangeable
//	spellings.go    words that can be typed in several ways
//	text.go         dividing text into words
//	terms.go        what the index stores for a message
//	phrase.go       adjacent words: their terms, and finding them in a text
//	punctuation.go  which punctuation of a query is part of a term
//	query.go        parsing a search, and comparing it with a message
package query

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"unicode"
	"unicode/utf8"

	"muster/clients/wire"
)

// The bounds of a query.
const (
	MaxBytes   = 256
	maxWords   = 128 // only normalization can produce more from MaxBytes
	maxClauses = 12  // that are looked up; the others are checked only in the candidates
)

// Estimates of what takes a microsecond.
const (
	textPerWork        = 64 // bytes of a message
	comparisonsPerWork = 128
)

// Query is a parsed search.
type Query struct {
	// Clauses must all hold in the index for a message that matches. There is at least one. Those that are likely to
	// be rare come first.
	Clauses []Clause
	// MinAt and MaxAt are the inclusive bounds for the time of a message, in Unix ms.
	MinAt, MaxAt uint64

	request *wire.Search
	phrases [][]*phrase // the spellings of each
}

// HasFilter reports whether a search restricts messages by anything but their words.
func HasFilter(m *wire.Search) bool {
	return m.Sender != "" || m.Mentions != "" || m.HasFiles || m.MinAt|m.MaxAt != 0
}

// Parse parses the query and the filters of a search. An error is about the query.
func Parse(m *wire.Search) (*Query, error) {
	if len(m.Query) > MaxBytes {
		return nil, fmt.Errorf("must be at most %d bytes", MaxBytes)
	}
	q := &Query{MinAt: m.MinAt, MaxAt: cmp.Or(m.MaxAt, math.MaxUint64), request: m}
	folded := new(folder).appendFolded(nil, []byte(spacePauses(m.Query)))
	if countSpacedWords(folded) > maxWords {
		return nil, fmt.Errorf("must have at most %d words", maxWords)
	}
	parts := splitPhrases(folded)
	if bytes.HasSuffix(folded, []byte("*")) && len(parts[len(parts)-1]) == 0 {
		parts = parts[:len(parts)-1] // the word before a final wildcard is a prefix
	}
	for i, part := range parts {
		q.addPhrase(part, i == len(parts)-1)
	}
	switch isBlank := len(bytes.TrimSpace(folded)) == 0; {
	case isBlank && !HasFilter(m):
		return nil, errors.New("must contain a letter, a digit, a symbol or an emoji, unless a filter is set")
	case !isBlank && len(q.phrases) == 0:
		return nil, errors.New("must contain a letter, a digit, a symbol or an emoji")
	}
	q.addFilters(m)
	slices.SortStableFunc(q.Clauses, func(a, b Clause) int { return cmp.Compare(b[0].rarity(), a[0].rarity()) })
	q.Clauses = q.Clauses[:min(len(q.Clauses), maxClauses)]
	return q, nil
}

func countSpacedWords(text []byte) (n int) {
	for _, w := range appendWords(nil, text) {
		if w.class == spaced {
			n++
		}
	}
	return n
}

// splitPhrases divides a query at its quotation marks, and at what separates words outside them. The last part is empty
// if one of those ends the query. A mark inside a word is ordinary punctuation, as is one after a word that closes
// nothing. A query without any word is a search for its symbols.
func splitPhrases(text []byte) (parts [][]byte) {
	hasWord := bytes.ContainsFunc(text, func(r rune) bool { return classOf(r) != separator })
	start, quoted := 0, false
	for i, r := range string(text) {
		end := i + utf8.RuneLen(r)
		isQuote := r == '"' && (classOf(lastRune(text[:i])) != spaced ||
			quoted && classOf(firstRune(text[end:])) != spaced || !quoted && classOf(firstRune(text[end:])) == unspaced)
		isSpace := unicode.IsSpace(r) || hasWord && separatesWords(text[:i], r, text[end:])
		if isQuote || !quoted && isSpace {
			parts, start, quoted = append(parts, text[start:i]), end, quoted != isQuote
		}
	}
	return append(parts, text[start:])
}

// addPhrase requires a part of the query, unless that is only punctuation.
func (q *Query) addPhrase(folded []byte, prefix bool) {
	var spellings []*phrase
	var terms [][]Term
	most := 0
	for text := range bytes.SplitSeq((&speller{isQuery: true}).appendSpellings(nil, folded), []byte{endOfPart}) {
		// 1,000 is complete, although 1000 could continue.
		if p := newPhrase(text, prefix && (spellings == nil || !isDigit(lastRune(text)))); p != nil {
			spellings, terms = append(spellings, p), append(terms, p.terms())
			most = max(most, len(terms[len(terms)-1]))
		}
	}
	if spellings == nil {
		return
	}
	q.phrases = append(q.phrases, spellings)
	// A match has all terms of some spelling, so any choice of one term from each spelling is a valid clause.
	for i := range most {
		var clause Clause
		for _, list := range terms {
			if t := list[i%len(list)]; !slices.ContainsFunc(clause, t.implies) {
				clause = append(clause, t)
			}
		}
		isImplied := func(c Clause) bool { return len(c) == 1 && slices.ContainsFunc(clause, c[0].implies) }
		if !slices.ContainsFunc(q.Clauses, isImplied) {
			q.Clauses = append(q.Clauses, clause)
		}
	}
}

func (q *Query) addFilters(m *wire.Search) {
	if m.Sender != "" {
		q.Clauses = append(q.Clauses, Clause{{Text: appendUserTerm(nil, senderTerm, m.Sender)}})
	}
	if m.Mentions != "" {
		q.Clauses = append(q.Clauses, Clause{{Text: appendUserTerm(nil, mentionTerm, m.Mentions)}})
	}
	if m.HasFiles {
		q.Clauses = append(q.Clauses, Clause{{Text: []byte{filesTerm}}})
	}
	if len(q.Clauses) == 0 { // all messages, but no other entries
		q.Clauses = []Clause{{{Text: []byte{senderTerm}, Prefix: true}}}
	}
}

// Matches reports whether a message passes the filters and has all phrases, and the microseconds that this took.
func (q *Query) Matches(x *Extractor, m *wire.RoomMessage) (matches bool, work int) {
	switch r := q.request; {
	case m.Deleted, m.At < q.MinAt, m.At > q.MaxAt, r.Sender != "" && m.From != r.Sender,
		r.Mentions != "" && !slices.Contains(m.Mentions, r.Mentions), r.HasFiles && len(m.Files) == 0:
		return false, len(m.Body) / textPerWork
	case len(q.phrases) == 0:
		return true, len(m.Body) / textPerWork
	}
	text, comparisons := x.Text(m), 0
	x.words = x.words[:0]
	occurs := func(p *phrase) bool {
		if found := bytes.Contains(text, p.longest); !found || len(p.words) == 1 {
			return found
		}
		if len(x.words) == 0 {
			x.words = appendWords(x.words, text)
		}
		return p.occursIn(x.words, &comparisons)
	}
	lacks := func(spellings []*phrase) bool { return !slices.ContainsFunc(spellings, occurs) }
	matches = !slices.ContainsFunc(q.phrases, lacks)
	return matches, max(len(text), len(m.Body))/textPerWork + comparisons/comparisonsPerWork
}

// Position is where the search of one room continues. Edge nodes and rooms exchange it as a cursor.
type Position struct {
	Before uint64 // the entries from this offset on are done; 0 at the start
	At     uint64 // no remaining entry is newer than this time, in Unix ms
}

// String returns the position as a cursor.
func (p Position) String() string { return fmt.Sprint(p.Before, p.At) }

// ParsePosition is the inverse of String. It returns the start for any other text.
func ParsePosition(cursor string) (p Position) {
	if cursor != "" {
		if _, err := fmt.Sscan(cursor, &p.Before, &p.At); err != nil {
			return Position{}
		}
	}
	return p
}
