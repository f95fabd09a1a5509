package edge

import (
	"sync"

	"muster/actors/link"
	"muster/actors/presence"
	"muster/clients/wire"
	"muster/edge/request"
)

// collector has what the shards answer to one connect, watch or query, until all have or their time is over.
type collector struct {
	s       *socket
	query   bool            // answers change no rows
	news    bool            // nobody has asked: who is watched already is left out
	visible map[string]bool // if not nil, the others come in batches
	then    func(home *hub) // runs once, on the home hub

	mu      sync.Mutex
	left    int
	rows    []found
	pending []string
	gone    []string // watched no longer, of a session that follows contacts
	rooms   []*wire.RoomEnterReply
}

type found struct {
	term  uint64
	row   *link.Row
	named bool // told of even if there is nothing to show
}

// add adds one answer to wait for.
func (g *collector) add() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.left++
}

// done takes one off; the last calls then.
func (g *collector) done(h *hub) {
	g.mu.Lock()
	g.left--
	over := g.left == 0
	g.mu.Unlock()
	if over {
		h.pass(g.s.home(), &gathered{g})
	}
}

func (g *collector) take(term uint64, v *link.Views, all bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, r := range v.GetRows() {
		switch {
		case r.Pending:
			g.pending = append(g.pending, r.User)
		case r.View != nil || all:
			g.rows = append(g.rows, found{term, r, all})
		}
	}
}

func (g *collector) miss(users []string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.pending = append(g.pending, users...)
}

func (g *collector) lose(user string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.gone = append(g.gone, user)
}

// ask gives every hub its part. It holds the gathering open until all parts are out.
func (g *collector) ask(home *hub, w watching) {
	g.add()
	e := home.edge
	if len(e.hubs) == 1 {
		g.add()
		w.s, w.gather = g.s, g
		home.take(&w)
	} else {
		parts := make([]watching, len(e.hubs))
		split := func(ids []string, to func(*watching) *[]string) {
			for _, id := range ids {
				n := link.ShardOf(g.s.user.key.App, link.KindUser, id) & uint32(len(e.hubs)-1)
				p := to(&parts[n])
				*p = append(*p, id)
			}
		}
		split(w.add, func(w *watching) *[]string { return &w.add })
		split(w.remove, func(w *watching) *[]string { return &w.remove })
		for i := range parts {
			if p := &parts[i]; len(p.add)+len(p.remove) > 0 || w.replace || g.visible != nil {
				p.s, p.gather, p.replace, p.contacts = g.s, g, w.replace, w.contacts
				g.add()
				home.pass(e.hubs[i], p)
			}
		}
	}
	g.done(home)
}

func visibleSet(ids []string) map[string]bool {
	set := make(map[string]bool, len(ids))
	for _, id := range ids {
		set[id] = true
	}
	return set
}

// replies cuts what was gathered into frames of bounded size. reply makes the n-th reply of presences and pending ids.
func (g *collector) replies(s *socket,
	reply func(n int, p []*wire.Presence, pending []string, done bool) *wire.Reply) (list [][]byte) {
	presences, pending := g.presences(), g.pending
	for n := 0; ; n++ {
		size, i, j := 0, 0, 0
		for i < len(presences) && size < request.Chunk {
			size += presenceSize(presences[i])
			i++
		}
		for j < len(pending) && size < request.Chunk {
			size += len(pending[j]) + 3
			j++
		}
		done := i == len(presences) && j == len(pending)
		r := reply(n, presences[:i], pending[:j], done)
		b := r.AppendJSON(newFrame(make([]byte, 0, size+512)))
		list = append(list, sealFrame(b))
		presences, pending = presences[i:], pending[j:]
		if done {
			return list
		}
	}
}

func (g *collector) presences() []*wire.Presence {
	list := make([]*wire.Presence, 0, len(g.rows))
	for _, f := range g.rows {
		if f.named || !blank(f.row.View) {
			list = append(list, presenceOf(f.row.User, f.term, f.row.Version, f.row.View))
		}
	}
	for _, user := range g.gone {
		list = append(list, &wire.Presence{User: user, State: wire.State_STATE_UNKNOWN})
	}
	return list
}

// presenceSize is a bound for a presence's encoding.
//
//copy:fields presence.Status of wire.Presence
func presenceSize(p *wire.Presence) int {
	var s presence.Status
	copyPresenceSize(&s, p)
	return 256 + 2*len(p.User) + 6*s.Len() + len(p.Activity)
}
