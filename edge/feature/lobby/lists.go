package lobby

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/request"
	"muster/edge/transport/conn"
)

const pollInterval = time.Second

// NoLists marks a socket whose token does not allow it to watch lobby lists.
var NoLists = conn.NewFlag()

// Lists holds the lobby lists that sessions on one edge node watch. It is safe for concurrent use.
//
// One goroutine polls the directory for each distinct query, and runs exactly while that query is a key of byQuery.
// Core nodes keep no state for a watched list, so there is nothing to announce after a failover.
type Lists struct {
	Watched, Pushed atomic.Int64 // current watches, and pages pushed so far

	directory Directory
	immediate Directory // does not wait for a shard to get a leader
	done      <-chan struct{}

	mu       sync.Mutex
	byQuery  map[listKey]map[*listWatch]bool
	bySocket map[*conn.Socket]map[string]*listWatch // and then by name
}

type checksum [sha256.Size]byte

// checksumOf identifies a query or a page by its contents.
func checksumOf(m proto.Message) checksum {
	encoded, _ := proto.Marshal(m) // its strings were validated as UTF-8
	return sha256.Sum256(encoded)
}

type listKey struct {
	app   string
	query checksum
}

type listWatch struct {
	socket *conn.Socket
	name   string
	list   listKey
	page   checksum // of the page that the client has
}

// NewLists returns an empty set of lists. Polling stops when done is closed.
func NewLists(directory Directory, callNow func(*link.Up) *link.Down, done <-chan struct{}) *Lists {
	return &Lists{
		directory: directory, done: done,
		immediate: func(up *link.Up) (*link.Down, error) { return callNow(up), nil },
		byQuery:   map[listKey]map[*listWatch]bool{}, bySocket: map[*conn.Socket]map[string]*listWatch{},
	}
}

// List runs the command lobby.list, and blocks while it does. It replies before it starts a watch, so no push precedes
// the reply, and no push of a replaced watch follows it. The caller must send the error, if there is one.
func (l *Lists) List(s *conn.Socket, c *wire.Command) *wire.Error {
	m, app := c.GetLobbyList(), s.User.Key.App
	if others := l.removeWatch(s, m.Watch); m.Watch != "" && others >= wire.MaxLobbyLists && !m.End {
		return wire.CodeLimitExceeded.Error(fmt.Sprintf("a session can watch at most %d lists", wire.MaxLobbyLists), 0)
	}
	var d *link.Down
	if !m.End {
		directory := l.directory
		if m.Partial {
			directory = l.immediate
		}
		d = directory.List(app, m)
		s.ChargeWork(d.Work())
	}
	if err := request.Refusal(d, request.SocketError); err != nil {
		return err
	}
	s.ReplyPage(c, &wire.Reply{Id: c.Id, Body: &wire.Reply_LobbyList{LobbyList: Page(d, m.Watch)}})
	if m.Watch != "" && !m.End {
		l.addWatch(&listWatch{s, m.Watch, listKey{app, checksumOf(queryOf(m))}, checksumOf(Page(d, ""))}, m)
	}
	return nil
}

func (l *Lists) addWatch(w *listWatch, m *wire.LobbyList) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if w.socket.Is(NoLists) { // its token was replaced during the query
		return
	}
	if l.bySocket[w.socket] == nil {
		l.bySocket[w.socket] = map[string]*listWatch{}
	}
	if l.byQuery[w.list] == nil {
		l.byQuery[w.list] = map[*listWatch]bool{}
		go l.poll(w.list, m)
	}
	l.bySocket[w.socket][w.name], l.byQuery[w.list][w] = w, true
	l.Watched.Add(1)
}

// removeWatch ends a socket's watch of that name, if it has one, and returns how many others it has.
func (l *Lists) removeWatch(s *conn.Socket, name string) (others int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if w := l.bySocket[s][name]; w != nil {
		delete(l.byQuery[w.list], w)
		delete(l.bySocket[s], name)
		l.Watched.Add(-1)
	}
	if others = len(l.bySocket[s]); others == 0 {
		delete(l.bySocket, s)
	}
	return others
}

// EndWatches ends all watches of a socket. Set NoLists first, so that a command in progress starts none.
func (l *Lists) EndWatches(s *conn.Socket) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, w := range l.bySocket[s] {
		delete(l.byQuery[w.list], w)
		l.Watched.Add(-1)
	}
	delete(l.bySocket, s)
}

// watchesOf returns the watches of a list. If there are none it forgets the list, and the caller must stop polling.
func (l *Lists) watchesOf(list listKey) []*listWatch {
	l.mu.Lock()
	defer l.mu.Unlock()
	all := slices.Collect(maps.Keys(l.byQuery[list]))
	if len(all) == 0 {
		delete(l.byQuery, list)
	}
	return all
}

// poll pushes a list's changes for as long as it has watches.
func (l *Lists) poll(list listKey, m *wire.LobbyList) {
	for {
		select {
		case <-l.done:
			return
		case <-time.After(pollInterval):
		}
		watches := l.watchesOf(list) // before the query, because a later watch may already have a newer page
		if len(watches) == 0 {
			return
		}
		needsPoll := func(w *listWatch) bool { return w.socket.CanPoll() || w.socket.Closing() }
		if slices.ContainsFunc(watches, needsPoll) {
			d := l.directory.List(list.app, m)
			chargePoll(watches, m, d)
			l.pushPage(watches, d)
		}
	}
}

// chargePoll splits the cost of a poll among the watchers who can afford it. A list is not polled while none can.
func chargePoll(watches []*listWatch, m *wire.LobbyList, d *link.Down) {
	work := link.WorkPerRoom + d.Work() + link.WorkPerFilterKiB*proto.Size(m)>>10 +
		link.WorkPerReplyKiB*proto.Size(d)>>10
	for _, w := range watches {
		if w.socket.CanPoll() {
			w.socket.ChargeBackgroundWork(work / len(watches))
		}
	}
}

// pushPage sends a page to the watches that have a different one. A congested socket waits for a later poll.
func (l *Lists) pushPage(watches []*listWatch, d *link.Down) {
	sum, frames := checksumOf(Page(d, "")), map[string][]byte{} // by the name of the watch
	for _, w := range watches {
		if w.socket.Closing() {
			l.removeWatch(w.socket, w.name)
			continue
		}
		if d.GetAnswer().Code != link.Code_OK || w.page == sum || w.socket.Congested() {
			continue
		}
		if frames[w.name] == nil {
			frames[w.name] = conn.PushFrame(&wire.Push{Lobbies: Page(d, w.name)})
		}
		w.page = sum
		l.writeIfWatched(w, frames[w.name])
		l.Pushed.Add(1)
	}
}

func (l *Lists) writeIfWatched(w *listWatch, frame []byte) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.byQuery[w.list][w] {
		w.socket.Write(frame)
	}
}
