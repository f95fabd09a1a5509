package query

import (
	"bytes"
	"encoding/json"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"muster/clients/wire"
)

func extractorFor(t testing.TB, setting ...string) *Extractor {
	t.Helper()
	kinds, err := ParseKinds(setting)
	if err != nil {
		t.Fatal(err)
	}
	return &Extractor{Fields: kinds.Of("team")}
}

func messageWith(text string) *wire.RoomMessage {
	body, _ := json.Marshal(text)
	return &wire.RoomMessage{Body: string(body)}
}

// isProposed reports whether the index would make a message a candidate.
func isProposed(q *Query, x *Extractor, m *wire.RoomMessage) bool {
	open := slices.Clone(q.Clauses)
	for have, tag := range x.Terms(m) {
		open = slices.DeleteFunc(open, func(c Clause) bool {
			return slices.ContainsFunc(c, func(t Term) bool {
				return tag&t.Mask == t.Tag && (bytes.Equal(have, t.Text) || t.Prefix && bytes.HasPrefix(have, t.Text))
			})
		})
	}
	return len(open) == 0
}

// matches reports whether a search finds a message, and fails if the index would not propose it then.
func matches(t *testing.T, x *Extractor, search *wire.Search, m *wire.RoomMessage) bool {
	t.Helper()
	q, err := Parse(search)
	if err != nil {
		t.Fatalf("%v: %v", search, err)
	}
	found, _ := q.Matches(x, m)
	if found && !isProposed(q, x, m) {
		t.Fatalf("%v matches %v, but the index would miss it", search, m)
	}
	return found
}

// example is a text with the queries that find it and some that don't, separated by bars.
type example struct{ text, found, missed string }

func checkExamples(t *testing.T, examples []example) {
	x := extractorFor(t, "team")
	for _, c := range examples {
		for queries, want := range map[string]bool{c.found: true, c.missed: false} {
			for input := range strings.SplitSeq(queries, "|") {
				if input != "" && matches(t, x, &wire.Search{Query: input}, messageWith(c.text)) != want {
					t.Errorf("%q in %q: want %t", input, c.text, want)
				}
			}
		}
	}
}

func TestWords(t *testing.T) {
	long := strings.Repeat("abcde", 8)
	checkExamples(t, []example{
		{"Lunch at Noon?", "lunch|NOON lunch|noon lun|l|at, noon|lunch? - noon!|...noon",
			"lun noon|unch|lun |lunch dinner"},
		{"バッタと鈴虫", "鈴虫|バッタ|ﾊﾞｯﾀ|虫|と鈴|鈴虫 バ", "虫鈴|ハッタ"},
		{"コーヒーを飲む", "コーヒー|ー", "コヒ"},
		{"我家在上海东边，iPhone很贵", "上海|上海 东边|边|iphone|iphone很|iphone 贵", "海上|上东|边很|iphone贵"},
		{"上海和海东，北京", "上海|海东|海东、北京", "上海东|东北"},
		{"서울에서 만나요", "서울|만나|울에", "서만|부산"},
		{"ฉันชอบกินน้ำแข็ง", "ชอบ|น้ำ|แข็ง", "นำ|ชอก"},
		{"great🎉❤️ 👍🏽", "🎉|great|❤|👍", "😀"},
		{"🇩🇪🇸🇪", "🇩🇪|🇸🇪|🇩🇪🇸🇪", "🇪🇸"},
		{long + "x", long + "x|" + long, long + "y|" + long + " "},
	})
}

func TestPhrasesAndSymbols(t *testing.T) {
	checkExamples(t, []example{
		{"see example.com/a_b", "example|example.com|example.c|b|a_b|/a|com/a",
			"examplecom|com.example|example.a|b_a"},
		{"the quick, *brown* fox", `"quick brown"|“quick brown” fox|«brown fox»|"the qu|fox "the quick"|„the quick“`,
			`"brown quick"|"the brown"|"the qu"|"quick fox|quick-fox|"quick #brown"`},
		{`a 27" monitor`, `27" a|monitor 27"|"27 monitor"`, `"a monitor"`},
		{"I like C# and C++17.", "c|C#|C♯|c++|c+|C++17|C#, like|\"c# and\"|#|++",
			"c+++|#c|c#17|like#|f#|+++|\"c++ and\""},
		{"see main.c, #12 + more", "#12|.c|+|12 + main|\"12 + more\"", "c#|C++|12+|#1 |-c|\"see + main\""},
		{"ASP.NET needs --force -> $5 or 50%", ".net|--force|-force|->|$5|50%|force", ".needs|---force|$50|5%|<-|€5"},
		{"net income at AT&T", "at&t|&|at-t", ".net|income&at"},
		{"fixed in 2.0.1-3", "2.0.1|2.0|v2.0.1|2.0.1-3|0.1", "2.0.3|2.1.0|2.0.1.3|2-0-1"},
		{"2.0-1 and 2 0 1, 1.0.2", "2.0-1|2-0-1", "2.0.1"},
		{"V2.0.1 at 10:30", "2.0.1|v2|10:30", "10.30|10/30"},
		{"C#语言和iPhone 手机", "c#|c#语言|iphone手机|「语言和」", "c++语言"},
	})
}

func TestPunctuationOutsideTermsSeparatesWords(t *testing.T) {
	x := extractorFor(t, "team")
	finds := func(input, text string) bool { return matches(t, x, &wire.Search{Query: input}, messageWith(text)) }
	for _, input := range []string{
		"lunch & friday", "lunch &friday", "lunch& friday", "lunch&friday", "lunch&fri", "lunch && friday", "lunch &",
		"lunch - friday", "lunch + friday", "lunch -> friday", "lunch → friday", "lunch | friday", "lunch|friday",
		"lunch,friday", "lunch;friday", "lunch*", "*lunch*", "**lunch** friday", "# lunch", `"friday is" & lunch`,
		"lunch—friday", "lunch...friday", "lunch…friday", "lunch、friday", "+lunch +friday", "lun*", "friday lun*",
	} {
		for _, text := range []string{"Friday is for lunch", "Friday is: " + input} {
			if !finds(input, text) {
				t.Errorf("%q does not find %q", input, text)
			}
		}
		if finds(input, "Friday is for dinner & more") {
			t.Errorf("%q finds a text without lunch", input)
		}
	}
	checkExamples(t, []example{
		{"北京和上海", "上海&北京|上海，北京", "上海&东京"},
		{"java or C++", "c++ & java|c++&java|java,c++", "c# & java"},
	})
}

func TestPunctuationInsideTermsMustMatch(t *testing.T) {
	checkExamples(t, []example{
		{"AT&T does R&D on A* and 2*3", "at&t|at&|r&d|a*|2*3|&|*", ""},
		{"at t does r d on a and 2 3", "", "at&t|at&|r&d|a*|2*3|&|*"},
		{"<div> key=value ctrl+alt @bob 100 €", "<div>|key=value|ctrl+alt|@bob|100 €", ""},
		{"div key value ctrl alt bob 100", "", "<div>|key=value|ctrl+alt|@bob|100 €"},
		{"+49 notepad++", "+49|notepad++", ""},
		{"49 notepad", "", "+49|notepad++"},
		{"lunch & friday", `"lunch & friday"|lunch "&"`, ""},
		{"lunch friday", "", `"lunch & friday"|"lunch&friday"|lunch "&"`},
	})
}

func TestScripts(t *testing.T) {
	checkExamples(t, []example{
		{"Café Straße ÅSE Łódź Þór Việt", "cafe|CAFÉ|cafe\u0301|strasse|ase|aase|lodz|thor|viet", "caff"},
		{"Herr Müller aus Tromsø", `müller|muller|mueller|"herr mueller"|tromso|tromsoe|tromsö|mue`, "mueeller"},
		{"Mueller is blue", "müller|mueller", "muller|blu "},
		{"Muller", "müller", "mueller"},
		{"I don’t see l'homme", "don't|dont|homme|l’homme", "lhomme"},
		{"ΟΔΌΣ Ёлка İzmir ılık за́мок", "οδος|елка|izmir|ILIK|замок", "ёлки"},
		{"пʼять ґанок", "п'ять|п’ять|пять|ганок", ""},
		{"Ｆｕｌｌ ﬁne soft\u00adware", "full|fine|software", "ware"},
		{"Երևան ի՞նչ თბილისი", "ԵՐԵՎԱՆ|ինչ|ᲗᲑᲘᲚᲘᲡᲘ", ""},
		{"قرأت الكتاب", `كتاب|الكتاب|کتاب|للكتاب|"قرات كتاب"|كت`, "تاب|لكتاب"},
		{"وبالمدرسة للطالب والإلكتروني", "مدرسه|المدرسة|طالب|الطالب|إلكتروني|الالكترونى", ""},
		{"مُحَمَّد وقلم كتاب عـــلى", "محمد|قلم|الكتاب|علي", "وكتاب"},
		{"می\u200cخواهم یک خانۀ", "میخواهم|می خواهم|مي\u200cخواهم|خواهم|يك|خانه", ""},
		{"می خواهم", "می\u200cخواهم", ""},
		{"שָׁלוֹם, הספר והבית בצה״ל", `שלום|ספר|בית|הבית|בצה"ל|צה"ל|צהל`, "לום|פר"},
		{"नमस्ते हिन्दी ज़रूर हूँ लिये सम्बन्ध", "नमस्ते|नम|हिंदी|हिन|जरूर|हूं|लिए|संबंध", "स्ते|जरुर"},
		{"हिंदी आप", "हिन्दी|अ\u093Eप", ""},
		{"അവൻ উৎসব", "അവന്\u200d|উত্\u200dসব", ""},
		{"น้ำแข็ง", "น\u0E4D\u0E49\u0E32|เเข็ง", ""},
		{"ሰላም ፀሐይ", "ሠላም|ጸሀይ", ""},
		{"這個軟體", "这个|軟體|软体", ""},
		{"汉语", "漢語", ""},
		{"週末這裏很乾淨", "周末|这里|這裡|干净", ""},
		{"شكرا للاعب وللغة", "لاعب|اللاعب|لغة|اللغة", ""},
		{"اللغة", "للغة", ""},
		{"المسؤول عن الشئون", "مسئول|مسؤول|شؤون", ""},
		{"時々ネコとサーバ設定、ジョン・スミス、コピー", "時時|ねこ|サーバー|サーバー設定|ジョンスミス", "こびー"},
		{"٢٠٢٤ ۴۵ १२३ ๗๘ ３٫５", "2024|45|123|78|3.5|3,5|۲۰۲۴", "2025"},
		{"1,000,000 or 25.000 or 7\u00a0500 or 12,34,567", "1000000|1.000.000|25000|25,000|7500|1234567|000", "1000 "},
		{"host 192.168.1.1, items 1,2,3", "192.168.1.1|1,2,3|1.2", "192168|1.2.3|192,168,1,1"},
		{"50\u00a0% off 100 € and 3 $7", "50%|100€|$7", "3$"},
		{"Windows™ Update for Intel® Core", `windows update|"windows update"|"intel core"|intel®|™`, ""},
		{"10000 and 1302456", "10,000|10.000", "1,000|1.302"},
	})
}

func TestFilters(t *testing.T) {
	x, m := extractorFor(t, "team"), messageWith("the plan")
	m.From, m.At, m.Mentions = "ann", 50, []string{"bob", "room"}
	m.Files = []*wire.Attachment{{Name: "Budget_2027.pdf"}, {Name: "photo.jpg", Type: "image/jpeg"}}
	for want, searches := range map[bool][]*wire.Search{
		true: {
			{Sender: "ann"}, {Mentions: "bob"}, {Mentions: "room"}, {HasFiles: true}, {MinAt: 50}, {MaxAt: 50},
			{Query: "budget plan", Sender: "ann", Mentions: "bob", HasFiles: true, MinAt: 1, MaxAt: 99},
			{Query: "2027.pdf"}, {Query: ".jpg"}, {Query: " ", Sender: "ann"},
		},
		false: {
			{Sender: "bob"}, {Mentions: "ann"}, {MinAt: 51}, {MaxAt: 49}, {Query: "other", Sender: "ann"},
			{Query: `"plan budget"`}, {Query: "pdf.photo"}, {Query: "image"}, {Query: "ann"},
		},
	} {
		for _, search := range searches {
			if matches(t, x, search, m) != want {
				t.Errorf("%v: want %t", search, want)
			}
		}
	}
	if matches(t, x, &wire.Search{HasFiles: true}, messageWith("a")) ||
		matches(t, x, &wire.Search{Sender: "ann"}, &wire.RoomMessage{From: "ann", Deleted: true}) {
		t.Error("a message without files, or a deleted one, was found")
	}
}

// Whatever the characters are, a text finds itself, and the index proposes every match.
//
//muster:tier more
func TestIndexProposesEveryMatch(t *testing.T) {
	pieces := strings.Split(`a|b|v|n|t|ü|1|0|000| | | |.|,|-|_|'|"|+|#|>|€|?|&|*|`+
		`上|サ|ー|・|🎉|ال|كت|و|ה|ספ|न्|द|`+"\u200c|\x00", "|")
	rng, x, found := rand.New(rand.NewPCG(1, 1)), extractorFor(t, "team"), 0
	random := func(most int) (text string) {
		for range 1 + rng.IntN(most) {
			text += pieces[rng.IntN(len(pieces))]
		}
		return text
	}
	for range 20_000 {
		part := random(5)
		if _, err := Parse(&wire.Search{Query: part}); err != nil {
			continue
		}
		if !matches(t, x, &wire.Search{Query: part}, messageWith(part)) {
			t.Fatalf("%q does not find itself", part)
		}
		for _, text := range []string{random(4) + part + random(4), random(30)} {
			if matches(t, x, &wire.Search{Query: part}, messageWith(text)) {
				found++
			}
		}
	}
	if found < 5000 {
		t.Errorf("only %d matches", found)
	}
}

func TestFields(t *testing.T) {
	const body = `{"type":"note","text":"caf\u00e9\nbar","n":7,"a/b":{"c":["one",{"d":"two"}]}}`
	for setting, want := range map[string]string{
		"team":                    "note cafe bar one two",
		"*:/text":                 "cafe bar",
		"*:/text team:/type":      "note",
		"team:/text team:/a~1b":   "one two cafe bar",
		"team:/a~1b/c/1":          "two",
		"team:/n team:/text/deep": "",
	} {
		text := extractorFor(t, strings.Fields(setting)...).Text(&wire.RoomMessage{Body: body})
		if got := strings.Join(strings.Fields(strings.ReplaceAll(string(text), "\x00", " ")), " "); got != want {
			t.Errorf("%s: got %q, want %q", setting, got, want)
		}
	}
	kinds, _ := ParseKinds([]string{"*", "a:/x", "a:/y", "b:/y", "b:/x", "c:/x"})
	if kinds.Of("a").Format != kinds.Of("b").Format || kinds.Of("a").Format == kinds.Of("c").Format {
		t.Error("the format must depend on the set of pointers")
	}
	if kinds.Of(wire.ActionsKind) != nil {
		t.Error("the action log is searchable")
	}
}

func TestBadInput(t *testing.T) {
	for _, entry := range []string{"", "team:", "team:text", "team:/a~2", "te am", "/text"} {
		if _, err := ParseKinds([]string{entry}); err == nil {
			t.Errorf("the setting %q is accepted", entry)
		}
	}
	for _, input := range []string{"", " ?! ", "\xff", strings.Repeat("a", MaxBytes+1), strings.Repeat("ﷺ ", 60)} {
		if _, err := Parse(&wire.Search{Query: input}); err == nil {
			t.Errorf("the query %q is accepted", input)
		}
	}
}

func TestMarkdownEscapes(t *testing.T) {
	checkExamples(t, []example{
		{`call \_\_init\_\_ first`, `__init__|_init|"call __init__"|\_\_init`, "___init|-init"},
		{`A\* takes 2\*3 \<\< 4`, `A*|2*3|"3 << 4"`, "A+|2/3"},
		{`\\\\host and \\\_a`, `\\host|\_a`, ""},
		{`__main__ in C:\tools`, `__main__|\tools`, `\_\_main|c:ools`},
	})
}
