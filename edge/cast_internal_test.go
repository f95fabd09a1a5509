package edge

import (
	"fmt"
	"strings"
	"testing"

	"muster/clients/wire"
)

// Of what waits for a session that does not keep up the latest of each sender and key is left, and never more than
// maxLate.
func TestLateCasts(t *testing.T) {
	h, s := &hub{late: map[*socket][]*wire.CastPush{}}, &socket{}
	s.out.hold = true
	for i, m := range []*wire.CastPush{
		{From: "ann", Key: "cursor"}, {From: "bob", Key: "cursor"}, {From: "ann", Key: "pen"},
		{From: "ann", Key: "cursor"},
		{From: "ann"}, {From: "ann"}, {From: "ann", Key: "cursor", To: "eve"}, {From: "ann", Key: "cursor", To: "eve"},
	} {
		m.Body = fmt.Sprint(i)
		h.castLater(s, m)
	}
	var left strings.Builder
	for _, m := range h.late[s] {
		left.WriteString(m.Body)
	}
	if left.String() != "1234567" {
		t.Errorf("%s are left", &left)
	}
	for range 2 * maxLate {
		h.castLater(s, &wire.CastPush{From: "bob"})
	}
	if n := len(h.late[s]); n != maxLate {
		t.Errorf("%d wait", n)
	}
}
