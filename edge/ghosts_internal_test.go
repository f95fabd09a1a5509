package edge

import (
	"testing"

	"muster/actors/link"
)

func TestWhatIsADifference(t *testing.T) {
	type rows = []*link.Counted
	one := func() *link.Counted { return &link.Counted{Live: 1, Shown: true} }
	for name, c := range map[string]struct {
		core, edges rows
		want        string
	}{
		"online":               {rows{one()}, rows{one()}, ""},
		"on two edges":         {rows{{Live: 2, Shown: true}}, rows{one(), one()}, ""},
		"invisible":            {rows{{Live: 1}}, rows{{Live: 1}}, ""},
		"in grace":             {rows{{Shown: true, InGrace: true}}, nil, ""},
		"offline, with claims": {rows{{}}, nil, ""},
		"connecting":           {rows{one()}, rows{{Unsure: true}}, ""},
		"an edge is silent":    {rows{{Live: 1, Shown: true, Unsure: true}}, nil, ""},
		"no socket":            {rows{one()}, nil, Ghost},
		"one of two devices":   {rows{{Live: 2, Shown: true}}, rows{one()}, Ghost},
		"a grace without end":  {rows{{Shown: true}}, nil, Ghost},
		"no session":           {nil, rows{one()}, Unshown},
		"taken for lost":       {rows{{Shown: true, InGrace: true}}, rows{one()}, Unshown},
		"shown offline":        {rows{{Live: 1}}, rows{one()}, Unshown},
	} {
		got := ""
		if differ, _ := findDifferences(0, c.core, c.edges); differ != nil {
			got = differ[0].Kind
		}
		if got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
