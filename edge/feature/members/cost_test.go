package members

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"muster/actors/chat/search/query"
	"muster/clients/wire"
	"muster/edge/request"
)

// costlyUnits are repeated to form the texts that have the most signs, word ends or characters to normalize.
var costlyUnits = map[string]string{
	"signs":       "@",
	"wide signs":  "＠",
	"words":       "@a a a a a a a a a ",
	"expansions":  "@ﷺ ½ ﷺ ½ ﷺ ½ ",
	"ideographs":  "@山田山田山田",
	"marks":       "@e" + strings.Repeat("\u0301\u0323", 20) + " ",
	"invisible":   "@" + strings.Repeat("\u200b", 10),
	"underscores": "@" + strings.Repeat("_", 500),
	"addresses":   "@a a.bc/d //",
	"code":        "@a `b` ](c ",
}

func repeatTo(unit string, size int) string { return strings.Repeat(unit, size/len(unit)) }

// costlyRoom returns a roster with a member whose name starts like a text, and is as long as a name can be.
func costlyRoom(text string, size int) (snapshot, []request.Mention) {
	long := request.Mention{User: "long", Name: string([]rune(text)[1:101])}
	members := []member{{long.User, searchText(&wire.Profile{User: long.User, Name: long.Name})}}
	for i := range size {
		members = append(members, member{fmt.Sprint("u", i), fmt.Sprintf("u%d a %d", i, i)})
	}
	return newSnapshot(members), []request.Mention{long}
}

// resolve does all that FindMentions does without asking a core node.
func resolve(text string, roster snapshot, confirmed []request.Mention) {
	tails := afterSigns(text)
	findNamed(roster, tails)
	matchNames(tails, confirmed, nil)
}

func TestTextThatExpandsIsChargedByItsFoldedSize(t *testing.T) {
	workOf := func(unit string) int {
		text := "@" + repeatTo(unit, 3000)
		return foldingWork(text, afterSigns(text))
	}
	plain := workOf("abc")
	if expanding := workOf("ﷺ"); plain == 0 || expanding < 4*plain {
		t.Errorf("an expanding text is charged %d, and a plain one of the same size %d", expanding, plain)
	}
}

// Folding allocates, so folding each prefix or each member's name would show in the count.
func TestCostDependsOnNeitherPrefixesNorMembers(t *testing.T) {
	for name, unit := range costlyUnits {
		roster, confirmed := costlyRoom(repeatTo(unit, 1000), 5000)
		for _, size := range []int{1000, 10_000} {
			text := repeatTo(unit, size)
			allocations := int(testing.AllocsPerRun(1, func() { resolve(text, roster, confirmed) }))
			if limit := 1000 + size; allocations > limit {
				t.Errorf("%d bytes of %s take %d allocations, want at most %d", size, name, allocations, limit)
			}
		}
	}
}

func TestLookupEndsWithTheLastPossibleName(t *testing.T) {
	names := indexMentions([]request.Mention{{Name: "A"}, {Name: "A B"}, {Name: "A C D E F"}})
	var tried, found []string
	prefixes := func(yield func(string, string) bool) {
		for typed, folded := range afterSigns("@a b" + repeatTo(" c", 1000))[0].prefixes() {
			tried = append(tried, typed)
			if !yield(typed, folded) {
				return
			}
		}
	}
	for typed := range names.matches(prefixes) {
		found = append(found, typed)
	}
	if !slices.Equal(tried, []string{"a", "a b", "a b c"}) || !slices.Equal(found, []string{"a", "a b"}) {
		t.Errorf("tried %q and found %q, want a and a b after one more try", tried, found)
	}
}

func TestPrefixesFoldLikeNames(t *testing.T) {
	for _, name := range []string{
		"Jose\u0301 D’Arcy-Strauß", "Jörg Øst", "佐々木 ﾀﾞｲｽｹ", "カ\u3099ク", "\u1100\u1175\u11b7 민수", "ㄱㅏ",
		"เเดง น\u0e4d\u0e49า",
		"مسئول علی\u200cرضا", "अ\u093eशा", "Acme™ ½",
	} {
		var last string
		for _, folded := range afterSigns("é @" + name)[0].prefixes() {
			last = folded
		}
		if want := query.Fold(name); last != want {
			t.Errorf("%q folds to %q in a text, want %q", name, last, want)
		}
	}
}

func BenchmarkFindMentions(b *testing.B) {
	for _, name := range slices.Sorted(maps.Keys(costlyUnits)) {
		roster, confirmed := costlyRoom(repeatTo(costlyUnits[name], 1000), 100_000)
		roster.names()
		for _, size := range []int{1000, 10_000} {
			text := repeatTo(costlyUnits[name], size)
			b.Run(fmt.Sprint(name, "/", size), func(b *testing.B) {
				b.ReportAllocs()
				for b.Loop() {
					resolve(text, roster, confirmed)
				}
			})
		}
	}
}
