package search_test

import (
	"fmt"
	"hash/crc32"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode"

	"golang.org/x/text/unicode/norm"
	"google.golang.org/protobuf/proto"

	"muster/actors/actorstest"
	"muster/actors/chat"
	"muster/actors/chat/schema"
	"muster/actors/chat/search"
	"muster/actors/chat/search/query"
	"muster/actors/core"
	"muster/actors/kernel"
	"muster/clients/wire"
	"muster/lab/testkit/simtest"
)

// world is a room with its rows and timers.
type world struct {
	t     *testing.T
	id    string
	rows  actorstest.Table
	now   time.Time
	env   chat.Env
	room  *chat.Room
	timer int64
	ids   int
	older bool // a release without search leads the room
}

func newWorld(t *testing.T, id string) *world {
	w := &world{t: t, id: id, rows: actorstest.Table{}, now: time.UnixMilli(1_800_000_000_000)}
	w.configure("*:/text")
	return w
}

// configure restarts the room with a value of the setting search.
func (w *world) configure(setting ...string) {
	kinds, _ := query.ParseKinds(setting)
	w.env.Search, w.room = kinds.Of("team"), nil
}

func (w *world) head() *schema.Head { return core.Read[schema.Head](w.rows, kernel.HeadRow()) }

func (w *world) setIndex(index *schema.SearchIndex, seal uint64) {
	h := w.head()
	h.Search, h.Seal, w.room = index, seal, nil
	w.rows.Put([]core.Put{{Row: kernel.HeadRow(), Value: h}})
}

func (w *world) step(in *kernel.Input) kernel.Output {
	env := w.env
	if w.older { // it preserves the unknown fields, unless it ends the room
		before := w.head()
		defer func() {
			if w.head().CreatedAt != 0 {
				w.setIndex(before.Search, before.Seal)
			}
		}()
		w.setIndex(nil, before.Seal)
		env.Search = nil
	}
	if w.room == nil {
		w.room = chat.Restore(w.id, w.rows, 1)
	}
	in.Env = &env
	out := w.room.Step(w.now, in, w.rows)
	if w.rows.Put(out.Writes); out.Timer != (kernel.Timer{}) {
		w.timer = out.Timer.At
	}
	return out
}

func (w *world) do(user, command string, args ...any) *wire.Reply {
	in := actorstest.Command(user, fmt.Sprintf(command, args...))
	if wire.WrittenBy(in.Command) != nil {
		w.ids++
		in.ClientID = actorstest.ClientID(w.now, fmt.Sprint(w.ids))
	}
	return w.step(in).Reply.Body
}

func (w *world) deliver(user string, m *schema.Message) {
	for w.step(&kernel.Input{From: user, Message: m}).Redeliver {
	}
}

func (w *world) erase(user string) {
	w.deliver(user, &schema.Message{What: &schema.Message_Erased{Erased: true}, Bodies: true})
}

// pass lets time pass, and fires the timers that become due.
func (w *world) pass(d time.Duration) {
	for end := w.now.Add(d); ; {
		due := w.timer
		if w.room != nil {
			due = core.Earlier(due, w.room.NextDeadline(true))
		}
		if due == 0 || due > end.UnixMilli() {
			w.now = end
			return
		}
		w.now = time.UnixMilli(max(due, w.now.UnixMilli()+1))
		w.step(&kernel.Input{Timer: true})
	}
}

// settle does what a new leader does, and waits until the index has nothing left to do.
func (w *world) settle() {
	w.older, w.room = false, nil
	if search.NeedsTimer(chat.Restore(w.id, w.rows, 1).Head(), w.rows, w.env.Search) {
		w.step(&kernel.Input{Timer: true})
	}
	w.pass(62 * time.Second)
}

// search returns all results, and the work that the first step has cost.
func (w *world) search(user, text string, limit int) (found []*wire.RoomMessage, work int) {
	for after := ""; ; {
		const command = `"search":{"query":%q,"limit":%d,"after":%q}`
		out := w.step(actorstest.Command(user, fmt.Sprintf(command, text, limit, after)))
		page := out.Reply.Body.GetSearch()
		if found = append(found, page.GetMessages()...); after == "" {
			work = out.Work
		}
		if after = page.GetNext(); after == "" {
			return found, work
		}
	}
}

// messages returns what history shows to a user, newest first.
func (w *world) messages(user string) (all []*wire.RoomMessage) {
	for before := uint64(0); ; {
		page := w.do(user, `"history":{"before":%d,"limit":100}`, before).GetHistory()
		for _, m := range slices.Backward(page.GetMessages()) {
			if m.Edits == 0 && m.Body != "" {
				all = append(all, m)
			}
		}
		if before = page.GetFrom(); !page.GetMore() {
			return all
		}
	}
}

// indexed returns the terms in the room's rows, and checks that no bound of a page is left from another word.
func (w *world) indexed() []string {
	terms := map[string]bool{}
	all := func(kind byte) (from, to core.Row) { return core.Row{Kind: kind}, core.Row{Kind: kind, ID: "~"} }
	from, to := all(search.OfPage)
	for _, page := range core.Scan[search.Page](w.rows, from, to) {
		for _, term := range search.TermsOf(page) {
			terms[term] = true
		}
	}
	sorted := slices.Sorted(maps.Keys(terms))
	from, to = all(search.OfSegment)
	for _, seg := range core.Scan[search.Segment](w.rows, from, to) {
		for _, bound := range search.BoundsOf(seg) {
			if !slices.ContainsFunc(sorted, func(term string) bool { return strings.HasPrefix(term, bound) }) {
				w.t.Fatalf("the bound %q belongs to no term", bound)
			}
		}
	}
	return sorted
}

// naiveMatch is the definition of a match for the simulator's vocabulary, without package query.
func naiveMatch(m *wire.RoomMessage, input string) bool {
	text := strings.Split(m.Body, `"`)[3] + " " + m.Text
	wanted := strings.Fields(input)
	for i, want := range wanted {
		if !slices.ContainsFunc(strings.Fields(text), func(word string) bool {
			return word == want || i == len(wanted)-1 && strings.HasPrefix(word, want) ||
				want[0] >= 0x80 && strings.Contains(word, want)
		}) {
			return false
		}
	}
	return true
}

// sim sends random commands to a room, and compares searches with a scan of the history.
type sim struct {
	*world
	rng     *rand.Rand
	users   []string
	matches int
}

func (s *sim) word() (word string) {
	letters := []rune([]string{"abc", "abcdefgh", "上海东鈴虫バ서울น"}[s.rng.IntN(3)])
	for range 1 + s.rng.IntN(4) {
		word += string(letters[s.rng.IntN(len(letters))])
	}
	return word
}

func (s *sim) text(most int) string {
	words := make([]string, 1+s.rng.IntN(most))
	for i := range words {
		words[i] = s.word()
	}
	return strings.Join(words, " ")
}

func (s *sim) user() string { return s.users[s.rng.IntN(len(s.users))] }

func (s *sim) block(user string, blocks bool) {
	s.deliver(user, &schema.Message{What: &schema.Message_Blocks{Blocks: blocks}})
}

func (s *sim) act() {
	h, user := s.head(), s.user()
	target := h.Offset - s.rng.Uint64N(min(h.Offset, []uint64{10, 1000}[s.rng.IntN(2)]))
	author := schema.ReadEntry(s.rows, target).GetMessage().GetFrom()
	switch n := s.rng.IntN(200); {
	case n < 100:
		s.do(user, `"send":{"body":{"text":%q,"type":"abc"},"open":%t}`, s.text(6), n < 8)
	case n < 130:
		s.do(author, `"edit":{"offset":%d,"body":{"text":%q}}`, target, s.text([]int{6, 6, 60}[n%3]))
	case n < 145:
		s.do(author, `"delete":{"offset":%d}`, target)
	case n < 170 && len(h.Streams) > 0:
		at := h.Streams[n%len(h.Streams)].Offset
		author = schema.ReadEntry(s.rows, at).GetMessage().GetFrom()
		length := s.do(author, `"append":{"offset":%d}`, at).GetAppend().GetLength()
		s.do(author, `"append":{"offset":%d,"at":%d,"text":%q,"end":%t}`, at, length, s.text(3)+" ", n%5 == 0)
	case n < 180:
		s.do(user, `"react":{"offset":%d,"key":"x"}`, target)
	case n < 190 && len(s.users) == 2:
		s.block(user, n%2 == 0)
	case n < 182:
		s.do(user, `"room.quit":{}`)
	case n < 190:
		s.do(user, `"room.join":{}`)
	case n == 190 && len(s.users) > 2:
		s.erase(user)
	case n == 191:
		s.older, s.room = !s.older && s.rng.IntN(2) == 0, nil
	case n == 192:
		s.room = nil
	case n == 193:
		s.env.LowDisk = !s.env.LowDisk && s.rng.IntN(3) == 0
	}
}

func (s *sim) compare(user string) {
	defer func(older bool) { s.older, s.env.Pages = older, 0 }(s.older)
	s.older = false
	messages := s.messages(user)
	for range 6 {
		input := s.text(2)
		lacks := func(m *wire.RoomMessage) bool { return !naiveMatch(m, input) }
		want := slices.DeleteFunc(slices.Clone(messages), lacks)
		s.env.Pages = []int{1, 50}[s.rng.IntN(2)] // 50 leaves work for only a few rows in each step
		got, _ := s.search(user, input, 5+s.rng.IntN(30))
		if !slices.EqualFunc(got, want, func(a, b *wire.RoomMessage) bool { return proto.Equal(a, b) }) {
			s.t.Fatalf("%q searches %q:\n got %v\nwant %v", user, input, got, want)
		}
		s.matches += len(got)
	}
}

// checkIndex requires that the settled index is complete, and has no word that the log has lost.
func (s *sim) checkIndex() {
	s.env.LowDisk = false
	s.settle()
	h, log := s.head(), ""
	for _, e := range core.Scan[schema.Entry](s.rows, schema.EntryRow(0), schema.EntryRow(h.Offset)) {
		for _, v := range append(e.Views, &schema.View{Content: e.Message}) {
			log += strings.ReplaceAll(v.Content.GetBody(), `"`, " ") + " " + v.Content.GetText() + " "
		}
	}
	inLog := map[string]bool{}
	for term, tag := range query.Terms([]byte(log)) {
		inLog[search.Describe(term, tag)] = true
	}
	for _, term := range s.indexed() {
		if !inLog[term] {
			s.t.Fatalf("the index still has %q", term)
		}
	}
	if h.Search.GetStale() || h.Offset > max(h.Search.GetTo(), h.First-1)+5 {
		s.t.Fatalf("the index has not caught up: %v", h)
	}
}

func TestSim(t *testing.T) {
	search.UseSmallSizes(t)
	simtest.Run(t, simtest.Options{Seeds: 8}, func(t *testing.T, seed uint64) (trace, failure string) {
		s := &sim{world: newWorld(t, "team:a"), rng: rand.New(rand.NewPCG(seed, 1)), users: []string{"ann", "bob"}}
		if seed%4 == 0 {
			s.id = wire.DirectRoom("ann", "bob")
			s.do("ann", `"send":{"user":"bob","body":{"text":"a"}}`)
			s.block("ann", false)
			s.block("bob", false)
		} else {
			s.do("", `"room.create":{"members":["ann","bob"],"settings":{"join":"everyone",%s}}`,
				[]string{`"history":"all"`, `"history":"since_join"`, `"keep_ms":100000`}[seed%4-1])
			s.users = append(s.users, "cat", "dan")
		}
		for i := 1; i <= 600; i++ {
			s.act()
			if s.pass(time.Duration(s.rng.IntN(300)) * time.Millisecond); i%25 == 0 {
				s.compare(append(s.users, "")[i/25%(len(s.users)+1)])
			}
			if i%200 == 0 {
				s.checkIndex()
			}
		}
		if s.matches == 0 {
			t.Error("no search has found anything")
		}
		return fmt.Sprint(s.rng.Uint64(), s.matches, s.rows), ""
	})
}

// filled returns a room with messages that ann has sent, and one by bob with the word secret.
func filled(t *testing.T, messages int, setting ...string) *world {
	w := newWorld(t, "team:a")
	w.configure(setting...)
	w.do("", `"room.create":{"members":["ann","bob"]}`)
	w.do("bob", `"send":{"body":{"text":"secret","title":"heading"}}`)
	for i := range messages {
		w.do("ann", `"send":{"body":{"text":"message number%d %s"}}`, i, []string{"even", "odd"}[i%2])
	}
	return w
}

func TestIndexSavesWork(t *testing.T) {
	w := filled(t, 3000)
	if w.settle(); w.head().Search != nil || len(w.indexed()) > 0 {
		t.Fatal("a room that is not searchable has an index")
	}
	w.configure("team:/text")
	if found, work := w.search("ann", "secret", 20); len(found) != 1 || work > search.StepWork+100 {
		t.Errorf("without an index: %d results, and a step of %d µs", len(found), work)
	}
	w.settle()
	for input, want := range map[string]int{"secret": 1, "absent": 0, "s": 1, "even odd": 0, "number2999": 1} {
		if found, work := w.search("ann", input, 20); len(found) != want || work > search.StepWork/4 {
			t.Errorf("%q has %d results for %d µs", input, len(found), work)
		}
	}
	w.configure("team:/title")
	if found, _ := w.search("ann", "heading", 20); len(found) != 1 {
		t.Error("the index of other fields was used")
	}
	if w.pass(time.Second); !slices.Equal(w.indexed(), []string{"heading"}) {
		t.Errorf("the index was not rebuilt: %d terms", len(w.indexed()))
	}
}

func TestIndexSavesWorkInChinese(t *testing.T) {
	w := filled(t, 0, "team:/text")
	w.do("bob", `"send":{"body":{"text":"东海"}}`)
	for range 3000 {
		w.do("ann", `"send":{"body":{"text":"我家在上海东边"}}`)
	}
	w.settle()
	for input, want := range map[string]int{"东海": 1, "海上": 0, "我家上海": 0, "北": 0} {
		if found, work := w.search("ann", input, 20); len(found) != want || work > search.StepWork/4 {
			t.Errorf("%q has %d results for %d µs", input, len(found), work)
		}
	}
}

func TestLongTerms(t *testing.T) {
	w, stem := filled(t, 0, "team:/text"), strings.Repeat("a", 20)
	words := []string{stem + "x", stem + "y", stem + stem + "z", "b" + stem, "aaaaa", "aaaaab"}
	for i := range 60 {
		w.do("ann", `"send":{"body":{"text":%q}}`, words[i%len(words)])
	}
	w.settle()
	for _, word := range words {
		if found, _ := w.search("ann", word+" ", 20); len(found) != 10 {
			t.Errorf("%q has %d results", word, len(found))
		}
	}
}

// The first format had a term for each pair of characters, and another encoding of pages.
func TestIndexOfAnEarlierFormatIsRebuilt(t *testing.T) {
	w := filled(t, 100, "team:/text")
	w.settle()
	h := w.head()
	description := fmt.Sprintf(`1 %s %s ["/text"]`, unicode.Version, norm.Version)
	h.Search.Format = crc32.ChecksumIEEE([]byte(description)) | 1
	w.setIndex(h.Search, h.Seal)
	for at := range w.rows {
		if at.Kind == search.OfPage {
			w.rows.Put([]core.Put{{Row: at, Value: &search.Page{Terms: []byte("\xa0\x01secret\x03")}}})
		}
	}
	if found, _ := w.search("ann", "secret", 20); len(found) != 1 {
		t.Errorf("%d results before the index is rebuilt", len(found))
	}
	if w.settle(); !slices.Contains(w.indexed(), "number7") {
		t.Error("the index was not rebuilt")
	}
}

func TestTextLeavesTheIndex(t *testing.T) {
	remove := map[string]func(w *world){
		"edit":      func(w *world) { w.do("bob", `"edit":{"offset":2,"body":{"text":"other"}}`) },
		"delete":    func(w *world) { w.do("bob", `"delete":{"offset":2}`) },
		"erase":     func(w *world) { w.erase("bob") },
		"bulk":      func(w *world) { w.do("", `"delete_all":{"author":"bob"}`) },
		"end":       func(w *world) { w.do("", `"room.end":{}`) },
		"retention": func(w *world) { w.do("", `"room.set":{"settings":{"keep_ms":60000}}`); w.pass(2 * time.Minute) },
	}
	for name, remove := range remove {
		for _, leader := range []string{"current", "older", "disabled"} {
			t.Run(name+"/"+leader, func(t *testing.T) {
				w := filled(t, 100, "team")
				if w.pass(2 * time.Second); !slices.Contains(w.indexed(), "secret") {
					t.Fatal("the word was not indexed")
				}
				if w.older = leader == "older"; leader == "disabled" {
					w.configure()
				}
				if remove(w); w.older {
					w.settle()
				}
				if w.pass(2 * time.Second); slices.Contains(w.indexed(), "secret") {
					t.Error("the index still has the word")
				}
			})
		}
	}
}

// Edits can multiply the size of a segment, which must still be rewritten in proposals that the store accepts.
func TestGrowingSegmentIsSplit(t *testing.T) {
	w, rng := filled(t, 100, "team"), rand.New(rand.NewPCG(1, 1))
	w.pass(2 * time.Second)
	for offset := 3; offset < 53; offset++ {
		text := make([]rune, 5000)
		for i := range text {
			text[i] = 0x4E00 + rng.Int32N(20_000)
		}
		w.do("ann", `"edit":{"offset":%d,"body":"%s grown"}`, offset, string(text))
	}
	for w.now = w.now.Add(time.Second); w.head().Search.Stale; w.now = w.now.Add(time.Millisecond) {
		size := 0
		for _, p := range w.step(&kernel.Input{Timer: true}).Writes {
			size += proto.Size(p.Value)
		}
		if size > 512<<10 {
			t.Fatalf("a step writes %d bytes", size)
		}
	}
	if found, _ := w.search("bob", "grown", 100); len(found) != 50 {
		t.Errorf("found %d of the edited messages", len(found))
	}
}
