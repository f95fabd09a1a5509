package edge

import "muster/actors/presence"

// joinsAtOnce is how many joins of one room an edge has at its core; the others wait here. A join costs the room a
// snapshot, so in a storm its members wait for these few, and most who find it full are told so by the edge.
const joinsAtOnce = 2

// joinQueue is the joins of one room.
type joinQueue struct {
	room    presence.Key
	asked   int
	waiting []*joining
}

// joining is a join on its way to the hub of its room. Later commands of its session wait until it is sent.
type joining struct {
	*questions
	since int64 // clock ms
}

type joinsDue struct{ *joinQueue }

func (h *hub) queueJoin(m *joining) {
	act := m.list[0].GetAct()
	room := presence.Key{App: act.App, User: act.Room}
	q := h.joins[room]
	if q == nil {
		q = &joinQueue{room: room}
		h.joins[room] = q
	}
	q.waiting = append(q.waiting, m)
	h.sendJoins(q)
}

// sendJoins sends those whose turn it is, and those who have waited too long: only the room knows whom it may refuse.
// They wait as long as a crowd of connects does, since clients give both the same time.
func (h *hub) sendJoins(q *joinQueue) {
	for len(q.waiting) > 0 && (q.asked < joinsAtOnce || h.edge.clock()-q.waiting[0].since >= crowdOver) {
		m := q.waiting[0]
		q.waiting[0], q.waiting = nil, q.waiting[1:]
		q.asked++
		m.answered = func() { h.tell(joinsDue{q}) } // by the mailbox: those that the edge answers take turns, too
		h.askHere(m.questions)
		h.pass(m.s.home(), &workDone{s: m.s})
	}
}

func (h *hub) joinAnswered(q *joinQueue) {
	q.asked--
	if h.sendJoins(q); q.asked == 0 {
		delete(h.joins, q.room)
	}
}
