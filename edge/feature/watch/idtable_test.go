package watch

import (
	"fmt"
	"math/rand/v2"
	"testing"
)

func TestIDTableFindsWhatWasAdded(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	targets, added := make([]Target, 60), map[int]bool{}
	for i := range targets {
		targets[i].id = fmt.Sprint("user", i)
	}
	var table idTable
	for step := range 5000 {
		if i := random.IntN(len(targets)); added[i] {
			table.remove(targets, targets[i].id)
			delete(added, i)
		} else {
			table.add(targets, uint32(i))
			added[i] = true
		}
		for i := range targets {
			if position, ok := table.find(targets, targets[i].id); ok != added[i] || ok && int(position) != i {
				t.Fatalf("step %d: target %d was added: %v; found at %d: %v", step, i, added[i], position, ok)
			}
		}
		if table.len != len(added) {
			t.Fatalf("step %d: the length is %d, want %d", step, table.len, len(added))
		}
	}
}
