package bots

import (
	"container/list"
	"time"
)

// admitPause is how long a worker for all apps passes over work that the bot may not do, for example while it is muted.
const admitPause = 2 * time.Second

// rotation is where one bot's workers for all apps wait. It lists the apps whose queues may be ready, and each gets one
// turn before any gets another, however much work it has. An idle app is not in it.
type rotation struct {
	apps list.List     // of names
	wake chan struct{} // as in queue
}

// rotationOf returns a bot's rotation, which it adds if necessary. The caller holds the lock.
func (d *Dispatcher) rotationOf(bot string) *rotation {
	if d.rotations[bot] == nil {
		d.rotations[bot] = &rotation{wake: make(chan struct{}, 1)}
	}
	return d.rotations[bot]
}

func (d *Dispatcher) joinRotation(bot string) *rotation {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.rotationOf(bot)
}

// leaveRotation passes on the token that a waiter may have taken.
func (d *Dispatcher) leaveRotation(bot string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.rotations[bot].wakeIfReady()
}

// enterRotation appends a ready queue's app, unless it already waits for a turn. The caller holds the lock.
func (d *Dispatcher) enterRotation(key botKey, q *queue) {
	r := d.rotationOf(key.bot)
	if q.place == nil {
		q.place = r.apps.PushBack(key.app)
	}
	r.wakeIfReady()
}

// removeFromRotation undoes enterRotation. The caller holds the lock.
func (d *Dispatcher) removeFromRotation(bot string, q *queue) {
	if q.place != nil {
		d.rotations[bot].apps.Remove(q.place)
		q.place = nil
	}
}

// takeAppTurns is takeTurns for all apps.
func (d *Dispatcher) takeAppTurns(bot string, limit int) (turns []turn) {
	d.mu.Lock()
	defer d.mu.Unlock()
	r := d.rotations[bot]
	for len(turns) < limit && r.apps.Len() > 0 {
		key := botKey{r.apps.Front().Value.(string), bot}
		q := d.queues[key]
		d.removeFromRotation(bot, q)
		if t, found := q.takeTurn(key); found {
			turns = append(turns, t)
		}
		if q.wakeIfReady() {
			d.enterRotation(key, q)
		}
	}
	r.wakeIfReady()
	return turns
}

func (r *rotation) wakeIfReady() {
	if r.apps.Len() > 0 {
		wakeOne(r.wake)
	}
}
