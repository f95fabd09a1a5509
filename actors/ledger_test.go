package actors

import (
	"slices"
	"sync"
	"testing"
	"testing/synctest"
)

// eagerLedger checks whether a shard is served as soon as it is notified, like a recorder that is scheduled at once.
type eagerLedger struct {
	mu     sync.Mutex
	node   *Node
	served []bool
}

func (*eagerLedger) Recording() bool { return true }

func (l *eagerLedger) Notify(shard uint32) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.node != nil {
		l.served = append(l.served, l.node.Serves(shard))
	}
}

func TestNewLeaderServesAShardBeforeItNotifiesTheLedger(t *testing.T) {
	l := &eagerLedger{}
	onDisk(t, 1, Config{Ledger: l}, func(c *cluster, d *disk) {
		l.node = c.node
		d.lose(0, true)
		synctest.Wait()
		if !slices.Equal(l.served, []bool{true}) {
			t.Errorf("the shard was served at each notification: %v, want [true]", l.served)
		}
	})
}
