package testkit

import (
	"regexp"
	"strings"
	"testing"
)

// Block is a fenced code block of a documentation page. An HTML comment on the line above it tells the tests what to
// do with it.
type Block struct {
	Line           int
	Language, Text string

	NotRun     bool   // <!-- not run: needs root -->
	StopServer bool   // <!-- ^C -->: the reader stops the running server first
	File       string // <!-- file: chat.js -->: the reader appends the block to this file
	Printed    bool   // <!-- prints -->: the block is output of an earlier command, in which … matches anything
	RunBy      string // <!-- run by: TestName -->: a dedicated test runs the block
}

var (
	fence       = regexp.MustCompile("^\\s*```(\\w*)$")
	fileComment = regexp.MustCompile(`^<!-- file: (\S+) -->`)
	runComment  = regexp.MustCompile(`^<!-- run by: (Test\w+) -->`)
)

// CodeBlocks returns the code blocks of a page, given its path from the root of the checkout.
func CodeBlocks(t testing.TB, page string) (blocks []Block) {
	t.Helper()
	var open *Block
	previous := ""
	for i, line := range strings.SplitAfter(ReadFile(t, page), "\n") {
		m := fence.FindStringSubmatch(strings.TrimRight(line, "\n"))
		switch {
		case m != nil && open == nil:
			open = newBlock(i+1, m[1], previous)
		case m != nil:
			blocks, open = append(blocks, *open), nil
		case open != nil:
			open.Text += line
		}
		previous = line
	}
	return blocks
}

func newBlock(line int, language, comment string) *Block {
	b := &Block{
		Line: line, Language: language,
		NotRun:     strings.HasPrefix(comment, "<!-- not run: "),
		StopServer: strings.HasPrefix(comment, "<!-- ^C -->"),
		Printed:    strings.HasPrefix(comment, "<!-- prints -->"),
	}
	if m := fileComment.FindStringSubmatch(comment); m != nil {
		b.File = m[1]
	}
	if m := runComment.FindStringSubmatch(comment); m != nil {
		b.RunBy = m[1]
	}
	return b
}

// Runnable reports whether the block is a step of the shell script that follows its page from top to bottom.
func (b Block) Runnable() bool {
	program := strings.HasPrefix(b.Text, "package main\n")
	return !b.NotRun && b.RunBy == "" && (b.Language == "sh" || b.File != "" || b.Printed || program)
}
