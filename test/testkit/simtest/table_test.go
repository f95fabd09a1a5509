package simtest

import (
	"slices"
	"strings"
	"testing"
)

func TestOutdatedTableIsNoticed(t *testing.T) {
	bugs := []Bug{{Name: "a", In: "x", By: "red", Within: 10}, {Name: "b", In: "y", Within: 10}}
	check := func(rows string) error { return checkTable([]byte(strings.Join(columns, ",")+"\n"+rows), bugs) }
	const a, b = "a,x,red,3,,\n", "b,y,red,10,,\n"
	if err := check(a + b); err != nil {
		t.Error(err)
	}
	for _, rows := range []string{
		a, b + a, a + b + b, "a,x,blue,3,,\n" + b, a + "b,y,red,11,,", a + "b,z,red,3,,", a + "b,y,,3,,", a + "b,y",
	} {
		if check(rows) == nil {
			t.Errorf("%q passes", rows)
		}
	}
}

// The first seed that turns a checker red counts, and those that do in the sample.
func TestMeasure(t *testing.T) {
	b := Bug{Name: "n", In: "i", Within: 9, Sample: 8, OutcomeWithin: 3,
		Try: func(_ *testing.T, seed uint64) (string, string) {
			return []string{"", "", "one", "two"}[seed%4], "said"
		},
		Outcome: func(*testing.T, uint64) (string, string) { return "", "" }}
	want := []string{"n", "i", "one", "2", "4/8", "not found in 3"}
	if got := b.measure(t); !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
	b.By, want[2], want[3] = "two", "two", "3"
	if got := b.measure(t); !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
	names := Checkers{{"first", "b c"}, {"second", "c"}}
	if names.Of("a b c") != "first" || names.Of("x c") != "second" || !strings.HasPrefix(names.Of("d"), "unnamed") {
		t.Error("a checker has the wrong name")
	}
}
