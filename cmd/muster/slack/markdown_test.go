package slack

import (
	"strings"
	"testing"

	"muster/actors/chat/search/query"
	"muster/clients/wire"
)

// markdownCases have Slack's text, the Markdown and the preview. An apostrophe stands for a backtick.
var markdownCases = [][3]string{
	{"*bold* _italic_ ~gone~ '*code*'", "**bold** *italic* ~~gone~~ '*code*'", "bold italic gone *code*"},
	{"*a _b_* (~*c*~), *d _e* f_", `**a *b*** (~~**c**~~), **d \_e** f\_`, "a b (c), d _e f_"},
	{"2*3*4 * 5 __init__ a_b_c ~5 '", `2\*3\*4 \* 5 \_\_init\_\_ a_b_c \~5 \'`, "2*3*4 * 5 __init__ a_b_c ~5 '"},
	{"*a\r\nb* *c *d*e", "\\*a\nb\\* \\*c \\*d\\*e", "*a b* *c *d*e"},
	{":warning:_hot_ :party_parrot: ':x:'", "⚠️*hot* :party_parrot: ':x:'", "⚠️hot :party_parrot: :x:"},
	{"run '''go *x*''' now", "run\n'''\ngo *x*\n'''\nnow", "run go *x* now"},
	{"'''\na &lt; b\n\n&gt; <http://c.example|c.example>\n'''\nd", "'''\na < b\n\n> c.example\n'''\nd",
		"a < b > c.example d"},
	{"'a''b'", "'a'\u200b'b'", "ab"},
	{"'''open", `\'\'\'open`, "'''open"},
	{"&gt; a\n&gt;*b*\nc", "> a\n> **b**\n\nc", "a b c"},
	{"&gt; '''a\nb''' c\nd", "> '''\n> a\n> b\n> '''\n> c\n\nd", "a b c d"},
	{"a\n&gt;&gt;&gt; b\n\n&gt; c", "a\n> b\n> \n> \\> c", "a b > c"},
	{"Hi!<https://a.example/(b)?c&amp;t=xoxe-1|*d* [e]>", `Hi\![**d** \[e\]](https://a.example/%28b%29?c)`, "Hi!d [e]"},
	{"_<https://a.example/_b_>_ &lt;https://a.example/~c?d&amp;t=xoxe-1&gt;",
		`*<https://a.example/_b_>* \<<https://a.example/~c?d>>`, "https://a.example/_b_ <https://a.example/~c?d>"},
	{"<mailto:a@b.example|a@b.example> <tel:12|call>", "a@b.example call (tel:12)", "a@b.example call (tel:12)"},
	{`[a](b) &lt;i&gt; &amp;lt; R&amp;D C:\*`, `[a]\(b) \<i> \&lt; R&D C:\\\*`, `[a](b) <i> &lt; R&D C:\*`},
	{"# a\n- b\n+ c\n7. d\n===\n[e]: f", "\\# a\n\\- b\n\\+ c\n7\\. d\n\\===\n\\[e]: f", "# a - b + c 7. d === [e]: f"},
	{"a | b\n|-|-|\n#c -1\n1.5", "a | b\n\\|-|-|\n#c -1\n1.5", "a | b |-|-| #c -1 1.5"},
	{"• a\n\n    ◦ b", "• a\n\n\u00a0\u00a0\u00a0\u00a0◦ b", "• a ◦ b"},
	{"*<@U1>* in <#C1|a_b>", "**@ann_lee** in #a_b", "@ann_lee in #a_b"},
}

func TestMarkdown(t *testing.T) {
	c := Converter{users: map[string]*user{"U1": {Name: "ann_lee"}}}
	ticks := strings.NewReplacer("'", "`").Replace
	for _, want := range markdownCases {
		markdown, plain, _ := c.convertMarkdown(ticks(want[0]))
		if plain = truncate(plain, 100); markdown != ticks(want[1]) || plain != ticks(want[2]) {
			t.Errorf("%q:\n got %q, %q\nwant %q, %q", want[0], markdown, plain, want[1], want[2])
		}
	}
}

func TestMarkdownIsOptIn(t *testing.T) {
	e := general(`{"ts":"1500000001.000000","user":"U1","text":"*Hi* <@U2|bob> <!here> <@U2|bob>",
		"attachments":[{"text":"~by~ <@U3>"}],"files":[{"id":"F1","name":"*a*","mode":"hidden_by_limit"}]}`)
	const notified = `"mentions":["U2","room"]`
	expect(t, convert(t, e.save(t), Converter{}).archive, notified,
		`{"text":"*Hi* @bob @here @bob\n> ~by~ @U3\n[File hidden by Slack: *a*]"},"preview":"*Hi* @bob @here @bob"`)
	expect(t, convert(t, e.save(t), Converter{Markdown: true}).archive, notified,
		`{"text":"**Hi** @bob @here @bob\n\n> ~~by~~ @U3\n\n[File hidden by Slack: \\*a\\*]","mentions":[`+
			`{"user":"U2","name":"bob"},{"user":"room","name":"here"}]},"preview":"Hi @bob @here @bob"`)
}

func TestSearchFindsWhatMarkdownEscapes(t *testing.T) {
	x := &query.Extractor{Fields: must(query.ParseKinds([]string{"team:/text"})).Of("team")}
	for _, term := range []string{"__init__", "self.__dict__", "**kwargs", "A*", "2*3", "~/bin", "x<<2", `\\host`} {
		markdown, _, _ := new(Converter).convertMarkdown("see " + escape(term) + " here")
		m := &wire.RoomMessage{Body: string(encode(body{Text: markdown}))}
		if found, _ := must(query.Parse(&wire.Search{Query: term})).Matches(x, m); !found {
			t.Errorf("a search for %s misses %s", term, markdown)
		}
	}
}
