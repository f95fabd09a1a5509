//go:build linux

package chaos

import (
	"slices"
	"testing"
	"time"
)

// Who comes while the answer to connect is on its way is pushed, and not in it.
func TestObserver(t *testing.T) {
	l := &workload{history: &history{start: time.Now()}}
	o := observer{l: l, watch: []string{"ann", "bob"}, known: map[string]bool{}}
	for _, line := range []string{
		`{"id":1,"connect":{"node":"e1"}}`,
		`{"push":{"presence":[{"user":"ann","state":"online","ver":[1,2]}]}}`,
		`{"id":1,"connect":{"done":true}}`,
	} {
		o.handleFrame([]byte(line))
	}
	var saw []string
	for _, v := range l.views {
		saw = append(saw, v.user+" "+v.state)
	}
	if !slices.Equal(saw, []string{"ann online", "bob offline"}) {
		t.Errorf("%q", saw)
	}
}
