package query

import "testing"

func TestValueSet(t *testing.T) {
	for _, text := range []string{`1`, `null`, `"[1]"`, `[[1]]`, `[1,[2,3]]`, `[1,null]`, `[{}]`, `[1e999]`} {
		if parseSet(text) != nil {
			t.Errorf("%s is accepted", text)
		}
	}
	for text, want := range map[string]bool{
		" [ 9 ,\n20e-1, -1, 9 ] ": true, `[true,9,"x",2]`: true, `[]`: false, `["1,2,3"]`: false, `["2",3]`: false,
	} {
		if got := parseSet(text).contains(2.0); got != want {
			t.Errorf("%s contains 2: got %v", text, got)
		}
	}
}
