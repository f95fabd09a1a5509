package slack

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"muster/clients/wire"
)

var (
	// lineEnd matches a code block or a line break, and what hides them: inline code and tags.
	lineEnd = regexp.MustCompile("(?s)```.+?```|\n|`[^`\n]+`|<[^<>]+>")
	// inlineMarkup matches code, a tag, a run of marks, or a URL up to an escaped angle bracket.
	inlineMarkup = regexp.MustCompile("`[^`\n]+`|<[^<>]+>|\\*+|_+|~+|" +
		"https?://(?:[^\\s<>&`\\\\]|&[^gl\\s<>`]|&[gl][^t\\s<>`])*[\\pL\\pN/=]")
	quoteMark = regexp.MustCompile(`^(?:((?:&gt;|>){3})|&gt;|>) ?`)
	// inlineSyntax matches what Markdown would interpret, and words with inner underscores, which it would not.
	inlineSyntax = regexp.MustCompile("[\\pL\\pN]+(?:_+[\\pL\\pN]+)+|[\\\\*_~`]|\\]\\(|<|&#?[a-zA-Z0-9]+;")
	// blockSyntax matches a line that Markdown would take for a list item, a heading, a quote, a link definition, a
	// rule or an underline. The group is a list item's number.
	blockSyntax = regexp.MustCompile(`^(?:(\d+)[.)](?:\s|$)|(?:[-+]|#{1,6})(?:\s|$)|>|\[[^\]]*\]:|[-=|:\s]+$)`)
	// linkable matches the URLs that the UI kit shows as links.
	linkable = regexp.MustCompile(`(?i)^(https?://|mailto:)`)

	markdownMarks = map[string]string{"*": "**", "_": "*", "~": "~~"}
	escapeURL     = strings.NewReplacer(" ", "%20", "\n", "%0A", "<", "%3C", ">", "%3E", `\`, "%5C", "`", "%60").Replace
	escapeParens  = strings.NewReplacer("(", "%28", ")", "%29").Replace
	// Markdown drops an indent or takes it for code, unless its spaces are non-breaking.
	keepIndent = strings.NewReplacer(" ", "\u00a0", "\t", "\u00a0\u00a0\u00a0\u00a0").Replace
	unixLines  = strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace
)

// mention is an item of the standard body's mentions.
type mention struct {
	User string `json:"user"`
	Name string `json:"name"`
}

// markdownWriter translates one text from Slack's markup.
type markdownWriter struct {
	*Converter
	markdown, plain strings.Builder
	mentions        []mention
	inQuote         bool // the last line was quoted
}

// convertMarkdown returns a text as Markdown that shows what Slack showed, and as plain text without marks.
func (c *Converter) convertMarkdown(text string) (markdown, plain string, mentions []mention) {
	w := markdownWriter{Converter: c}
	text = replaceEmoji(unixLines(text)) + "\n"
	start, quoted, restQuoted, afterCode := 0, false, false, false
	for _, match := range lineEnd.FindAllStringIndex(text, -1) {
		line, end := text[start:match[0]], text[match[0]:match[1]]
		isCode := strings.HasPrefix(end, "```")
		if end != "\n" && !isCode {
			continue
		}
		if afterCode { // the line continues
			line = strings.TrimLeft(line, " ")
		} else if quoted = restQuoted; !quoted {
			if mark := quoteMark.FindStringSubmatch(line); mark != nil {
				line, quoted, restQuoted = line[len(mark[0]):], true, mark[1] != ""
			}
		}
		if strings.TrimSpace(line) != "" || !isCode && !afterCode {
			w.writeText(line, quoted)
		}
		if isCode {
			w.writeCode(end[3:len(end)-3], quoted)
		}
		start, afterCode = match[1], isCode
	}
	return strings.Trim(w.markdown.String(), "\n"), strings.TrimSpace(w.plain.String()), w.mentions
}

func (w *markdownWriter) writeLines(markdown, plain string, quoted bool) {
	if quoted {
		markdown = quote(markdown)
	} else if w.inQuote && markdown != "" { // without an empty line, the quote would continue
		markdown = "\n" + markdown
	}
	w.inQuote = quoted
	w.markdown.WriteString(markdown + "\n")
	w.plain.WriteString(plain + "\n")
}

func quote(text string) string { return "> " + strings.ReplaceAll(text, "\n", "\n> ") }

func (w *markdownWriter) writeCode(code string, quoted bool) {
	const fence = "```"
	code = strings.ReplaceAll(strings.Trim(w.codeText(code), "\n"), fence, "'''") // a user's name can have one
	w.writeLines(fence+"\n"+code+"\n"+fence, code, quoted)
}

// codeText returns code as it was typed. Slack turns addresses into tags even there.
func (w *markdownWriter) codeText(code string) string {
	return decodeText(markup.ReplaceAllStringFunc(code, func(tag string) string {
		text, url, _ := w.readTag(tag)
		return cmp.Or(text, url)
	}))
}

func (w *markdownWriter) writeText(line string, quoted bool) {
	markdown, plain := joinPieces(w.splitInline(strings.TrimRight(line, " \t"), false), false)
	if rest := strings.TrimLeft(markdown, " \t"); rest != markdown {
		markdown = keepIndent(markdown[:len(markdown)-len(rest)]) + rest
	} else if match := blockSyntax.FindStringSubmatch(markdown); match != nil {
		markdown = match[1] + `\` + markdown[len(match[1]):]
	}
	w.writeLines(markdown, plain, quoted)
}

// piece is a part of a line. Without markdown, it is literal text.
type piece struct{ plain, markdown string }

// splitInline splits a line or a link's label. As in Slack, a pair of single marks formats whole words within a line,
// and any other mark is text.
func (w *markdownWriter) splitInline(line string, inLabel bool) (pieces []piece) {
	done, open := 0, map[string]int{} // the position in pieces of each mark that awaits its partner
	for _, match := range inlineMarkup.FindAllStringIndex(line, -1) {
		token := line[match[0]:match[1]]
		pieces = append(pieces, piece{plain: decodeText(line[done:match[0]])})
		next := piece{plain: decodeText(token)}
		before, _ := utf8.DecodeLastRuneInString(line[:match[0]])
		after, size := utf8.DecodeRuneInString(line[match[1]:])
		switch first, isOpen := open[token]; {
		case token[0] == '`':
			code := strings.ReplaceAll(w.codeText(token[1:len(token)-1]), "`", "'")
			if next = (piece{code, "`" + code + "`"}); before == '`' { // two spans must not touch
				next.markdown = "\u200b" + next.markdown
			}
		case token[0] == '<':
			next = w.convertTag(token)
		case token[0] == 'h' && !inLabel:
			next.markdown = "<" + escapeURL(next.plain) + ">"
		case len(token) > 1:
		case isOpen && !unicode.IsSpace(before) && !isAlphanumeric(after):
			next = piece{markdown: markdownMarks[token]}
			pieces[first] = next
			maps.DeleteFunc(open, func(_ string, position int) bool { return position >= first })
		case size > 0 && !unicode.IsSpace(after) && !isAlphanumeric(before):
			open[token] = len(pieces)
		}
		pieces, done = append(pieces, next), match[1]
	}
	return append(pieces, piece{plain: decodeText(line[done:])})
}

func isAlphanumeric(r rune) bool { return unicode.IsLetter(r) || unicode.IsNumber(r) }

func (w *markdownWriter) convertTag(tag string) piece {
	text, url, user := w.readTag(strings.ReplaceAll(tag, "\n", " "))
	address := decodeText(url)
	switch {
	case wire.ValidUser(user):
		m := mention{user, decodeText(text[1:])}
		if len(w.mentions) < wire.MaxMentions && !slices.Contains(w.mentions, m) {
			w.mentions = append(w.mentions, m)
		}
	case linkable.MatchString(url) && text == "":
		return piece{address, "<" + escapeURL(address) + ">"}
	case linkable.MatchString(url):
		label, plain := joinPieces(w.splitInline(replaceEmoji(text), true), true)
		return piece{plain, "[" + label + "](" + escapeParens(escapeURL(address)) + ")"}
	}
	return piece{plain: decodeText(spellLink(text, url))}
}

func joinPieces(pieces []piece, inLabel bool) (markdown, plain string) {
	var out, all strings.Builder
	escaped := 0 // of all; adjacent literal pieces are escaped together, because syntax can span them
	flush := func(next string) {
		text := escapeMarkdown(all.String()[escaped:])
		if inLabel {
			text = strings.ReplaceAll(strings.ReplaceAll(text, "[", `\[`), "]", `\]`)
		} else if strings.HasSuffix(text, "!") && strings.HasPrefix(next, "[") { // not an image
			text = text[:len(text)-1] + `\!`
		}
		out.WriteString(text + next)
	}
	for _, p := range pieces {
		if p.markdown != "" {
			flush(p.markdown)
			escaped = all.Len() + len(p.plain)
		}
		all.WriteString(p.plain)
	}
	flush("")
	return out.String(), all.String()
}

// escapeMarkdown escapes no more than it must, because apps without Markdown show the text too.
func escapeMarkdown(text string) string {
	return inlineSyntax.ReplaceAllStringFunc(text, func(syntax string) string {
		switch first, _ := utf8.DecodeRuneInString(syntax); {
		case isAlphanumeric(first):
			return syntax
		case syntax == "](":
			return `]\(`
		}
		return `\` + syntax
	})
}
