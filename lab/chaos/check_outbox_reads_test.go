package chaos

import (
	"testing"
	"time"
)

func TestOutboxReads(t *testing.T) {
	sends, _, steps := validHistory() // r1 has m0, m1, m3, m4 as 1 to 4, told at 5, never, 35 and 45 ms
	read := func(call, back int, head uint64, fresh bool) outboxRead {
		return outboxRead{
			user: "r1", call: time.Duration(call) * ms, ret: time.Duration(back) * ms, head: head, linearizable: fresh,
		}
	}
	says := func(offset uint64, call int) outboxRead {
		r := read(call, call+1, 4, true)
		r.devices = map[string]uint64{"d2": offset}
		return r
	}
	for name, c := range map[string]struct {
		reads []outboxRead
		stale time.Duration
		want  string
	}{
		"good": {[]outboxRead{read(0, 1, 0, true), read(6, 9, 1, true), read(36, 37, 3, true),
			read(50, 51, 4, false)}, 0, ""},
		"nobody knows":      {[]outboxRead{read(11, 12, 1, true), read(11, 12, 2, true)}, 0, ""},
		"forgotten":         {[]outboxRead{read(50, 51, 3, true)}, 0, "4 was already known"},
		"behind, allowed":   {[]outboxRead{read(50, 51, 3, false)}, 10 * ms, ""},
		"behind, but asked": {[]outboxRead{read(50, 51, 3, true)}, 10 * ms, "4 was already known"},
		"too far behind":    {[]outboxRead{read(60, 61, 3, false)}, 10 * ms, "4 was already known"},
		"back after a read": {[]outboxRead{read(11, 12, 2, true), read(13, 14, 1, true)}, 0,
			"2 was already known"},
		"back after one that may": {[]outboxRead{read(11, 12, 2, false), read(13, 14, 1, true)}, 0, ""},
		"from the future": {[]outboxRead{read(11, 12, 3, true)}, 0,
			"returned offset 3, which was sent at 30ms"},
		"a device that has it":         {[]outboxRead{says(4, 46)}, 0, ""},
		"a device that has it not yet": {[]outboxRead{says(4, 43)}, 0, "had received only 3"},
		"empty":                        {nil, 0, "nothing was examined"},
	} {
		red(t, name, checkOutboxReads(sends, steps, c.reads, c.stale), c.want)
	}
}
