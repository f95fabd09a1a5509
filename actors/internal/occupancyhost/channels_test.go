package occupancyhost

import "testing"

func TestCachedEventNamesUser(t *testing.T) {
	for _, c := range []struct {
		data, user string
		want       bool
	}{
		{`{"id":42}`, "42", true},
		{`{"id":1420,"at":4242}`, "42", false},
		{`"joanna and ann"`, "ann", true},
		{`"{\"by\":\"zo\\u00eb\"}"`, "zoë", true},
		{`"line\nann"`, "ann", true},
		{`"anna"`, "ann", false},
	} {
		if got := containsWord(unescapeJSON(c.data), c.user); got != c.want {
			t.Errorf("%s names %s: %t", c.data, c.user, got)
		}
	}
}
