package request_test

import (
	"fmt"
	"testing"

	"muster/clients/wire"
	"muster/edge/request"
)

func TestPageAmongEqualTimes(t *testing.T) {
	const at = 1_000
	type result struct {
		size   int
		lastAt uint64
	}
	for _, c := range []struct {
		tied  int
		limit uint32
		want  result
	}{
		{tied: 0, limit: 0, want: result{size: 0}},
		{tied: 2_000, limit: 10, want: result{size: 10, lastAt: at + 1_990}},
		{tied: 2_000, limit: 0, want: result{size: 100, lastAt: at + 1_900}},
		{tied: 300, limit: 0, want: result{size: 300, lastAt: at}},
	} {
		all := map[string]*wire.Conversation{}
		for i := range c.tied {
			room := fmt.Sprint("team:", i)
			all[room] = &wire.Conversation{Room: room, At: at}
		}
		var got result
		for _, row := range request.Page(&wire.Conversations{Limit: c.limit}, all, nil, 0).Conversations {
			got = result{size: got.size + 1, lastAt: row.At}
		}
		if got != c.want {
			t.Errorf("%d conversations with the limit %d: got %+v, want %+v", c.tied, c.limit, got, c.want)
		}
	}
}
