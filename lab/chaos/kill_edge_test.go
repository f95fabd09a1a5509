//go:build linux

package chaos

import "testing"

func TestKilledEdgeHasUsers(t *testing.T) {
	for _, c := range []struct {
		users map[string]int
		want  string
	}{
		{users: map[string]int{"e1": 10, "e2": 90}, want: "e1"},
		{users: map[string]int{"e2": 40, "": 60}, want: "e2"},
		{users: nil, want: "e1"},
	} {
		var people []*person
		for node, count := range c.users {
			for range count {
				people = append(people, &person{node: node})
			}
		}
		if got := edgeWithUsers("e1", []string{"e2", "e1"}, people); got != c.want {
			t.Errorf("with the users %v, got %s, want %s", c.users, got, c.want)
		}
	}
}
