package request

import "testing"

func TestStatusWithoutASessionIsOneWrite(t *testing.T) {
	for fields, hides := range map[string]bool{`"state":"invisible","text":"lunch"`: true, `"state":"dnd"`: false} {
		from, c := decodeFrom(t, `"status":{`+fields+`}`)
		from.Sessionless, from.Invisible = true, true
		m := c.GetStatus()
		if hide(from, m) != nil || show(from, m) != nil {
			t.Errorf("%s: invisibility is a write of its own", fields)
		}
		if act := setStatus(from, m); act.Hide == nil || *act.Hide != hides {
			t.Errorf("%s: got %v, want hide to be %t", fields, act, hides)
		}
	}
}
