package edge

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/lobby"
	"muster/edge/request"
)

// Lists of lobbies that sessions watch. For each different query one goroutine asks the directory once a second, so a
// core holds nothing of them, and there is nothing to mend when it dies.

const listEvery = time.Second

// lobbyLists are the lists that are watched on an edge.
type lobbyLists struct {
	mu      sync.Mutex
	byQuery map[listKey]map[*listWatch]bool
	of      map[*socket]map[string]*listWatch // by name
}

type listKey struct {
	app   string
	query [sha256.Size]byte
}

// checksum identifies a query or a page by its contents.
func checksum(m proto.Message) [sha256.Size]byte {
	encoded, _ := proto.Marshal(m) // its strings were validated as UTF-8
	return sha256.Sum256(encoded)
}

type listWatch struct {
	s    *socket
	name string
	list listKey
	told [sha256.Size]byte // sum of the page that it has
}

func (h *hub) commandLobbies(s *socket, c *wire.Command) *request.Fault {
	x := newSocketCommand(h, s, c)
	x.Hold()
	x.Offload(func() {
		if bad := s.listLobbies(c.Id, c.GetLobbyList()); bad != nil {
			s.refuseAs(c.Id, bad)
		}
	}, func() { x.handOver(func() {}) })
	return nil
}

// listLobbies answers, and then watches: no push precedes the answer, and none of a replaced list follows it.
func (s *socket) listLobbies(id uint64, m *wire.LobbyList) *wire.Error {
	e, app := s.edge, s.user.key.App
	if others := e.lists.end(e, s, m.Watch); m.Watch != "" && others >= wire.MaxLobbyLists && !m.End {
		return wire.CodeLimitExceeded.Error(fmt.Sprintf("a session can watch at most %d lists", wire.MaxLobbyLists), 0)
	}
	var a *link.Down
	if !m.End {
		a = e.directory().List(app, m)
	}
	if bad := request.Refusal(a, refusal); bad != nil {
		return bad
	}
	s.reply(&wire.Reply{Id: id, Body: &wire.Reply_LobbyList{LobbyList: lobby.Page(a, m.Watch)}})
	if m.Watch == "" || m.End {
		return nil
	}
	w := &listWatch{s, m.Watch, listKey{app, checksum(lobby.Query(m))}, checksum(lobby.Page(a, ""))}
	if e.lists.add(e, w) {
		go e.followList(w.list, m)
	}
	return nil
}

// add reports that nobody asks for that list yet.
func (l *lobbyLists) add(e *Edge, w *listWatch) (first bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.of == nil {
		l.of, l.byQuery = map[*socket]map[string]*listWatch{}, map[listKey]map[*listWatch]bool{}
	}
	if l.of[w.s] == nil {
		l.of[w.s] = map[string]*listWatch{}
	}
	if first = l.byQuery[w.list] == nil; first {
		l.byQuery[w.list] = map[*listWatch]bool{}
	}
	l.of[w.s][w.name], l.byQuery[w.list][w] = w, true
	e.count.lists.Add(1)
	return first
}

// end ends a session's watch of that name, if it has one, and says how many others it has.
func (l *lobbyLists) end(e *Edge, s *socket, name string) (others int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if w := l.of[s][name]; w != nil {
		delete(l.byQuery[w.list], w)
		delete(l.of[s], name)
		e.count.lists.Add(-1)
	}
	if others = len(l.of[s]); others == 0 {
		delete(l.of, s)
	}
	return others
}

// watches are those of a list. When there are none, nobody asks for it any more.
func (l *lobbyLists) watches(list listKey) []*listWatch {
	l.mu.Lock()
	defer l.mu.Unlock()
	all := slices.Collect(maps.Keys(l.byQuery[list]))
	if len(all) == 0 {
		delete(l.byQuery, list)
	}
	return all
}

// show writes to a watch, unless that has ended meanwhile.
func (l *lobbyLists) show(w *listWatch, page *broadcast) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.byQuery[w.list][w] {
		page.to(w.s)
	}
}

// followList tells the watches of a list how it stands, while there are any.
func (e *Edge) followList(list listKey, m *wire.LobbyList) {
	for {
		select {
		case <-e.done:
			return
		case <-time.After(listEvery):
		}
		watches := e.lists.watches(list) // first: a later one may have a later page than this
		if len(watches) == 0 {
			return
		}
		e.tellPage(watches, e.directory().List(list.app, m))
	}
}

// tellPage tells those who have another page. Who does not keep up gets a later one.
func (e *Edge) tellPage(watches []*listWatch, a *link.Down) {
	sum, byName := checksum(lobby.Page(a, "")), map[string]*broadcast{}
	for _, w := range watches {
		if w.s.phase() >= closing {
			e.lists.end(e, w.s, w.name)
			continue
		}
		if a.GetAnswer().Code != link.Code_OK || w.told == sum || w.s.out.busy() {
			continue
		}
		if byName[w.name] == nil {
			byName[w.name] = newBroadcast(&wire.Push{Lobbies: lobby.Page(a, w.name)})
		}
		w.told = sum
		e.lists.show(w, byName[w.name])
		e.count.pages.Add(1)
	}
}
