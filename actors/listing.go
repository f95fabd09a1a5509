package actors

import (
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/core"
	"muster/actors/directory"
	"muster/actors/link"
	"muster/actors/lobby"
	"muster/actors/row"
	"muster/clients/wire"
)

// The list of lobbies: what a shard announces of its own, and the directory that it may hold. See package directory.

// finding is what a shard holds for those who look for lobbies. None of it outlives its term.
type finding struct {
	feeds     [link.Shards]directory.Feed
	directory *directory.Directory // nil: nobody asks
	early     []heldFind           // questions that wait for it
	counted   int64                // its lobbies, in Stats.Listed
	tries     map[core.Key][]time.Time
}

// The index has a row for each listed lobby of the shard. Those for one directory stand together.
func indexOf(directory uint32) core.Actor {
	return core.Actor{Kind: "listed", Key: core.Key{User: strconv.Itoa(int(directory))}}
}

func indexRow(id string) core.Row { return core.Row{Kind: 'l', ID: id} }

// listedWrites adds a lobby's row of the index to what its step writes, if that has changed.
func listedWrites(w []Write, k core.Key, l *lobby.Listing) []Write {
	if l == nil {
		return w
	}
	put := core.Put{Row: indexRow(k.App + "/" + k.User)}
	if l.Row != nil {
		put.Value = l.Row
	}
	return row.Puts(w, indexOf(link.ListShard(k.App, wire.KindOf(k.User))), []core.Put{put})
}

func listing(k core.Key, l *lobby.Listing) *link.Listing {
	return &link.Listing{App: k.App, Room: k.User, Row: l.Row, Seated: l.Seated}
}

// announceListing tells the directory of a change that is committed.
func (s *shardActor) announceListing(k core.Key, l *lobby.Listing) {
	if l == nil {
		return
	}
	to := link.ListShard(k.App, wire.KindOf(k.User))
	if m := s.feeds[to].Changed(s.now(), listing(k, l)); m != nil {
		s.sendListed(to, m)
	}
}

func (s *shardActor) sendListed(to uint32, m *link.Listed) {
	m.Source, m.Term = s.shard, s.term
	s.node.toShard(&link.Up{Shard: to, Body: &link.Up_Listed{Listed: m}})
}

// listWanted answers a directory.
func (s *shardActor) listWanted(m *link.ListWanted, now time.Time) {
	if m.GetBy() >= link.Shards {
		s.node.stats.Malformed.Add(1)
		return
	}
	for _, listed := range s.feeds[m.By].Wanted(now, m, func() []*link.Listing { return s.readIndex(m.By) }) {
		s.sendListed(m.By, listed)
	}
}

// readIndex is the lobbies for a directory, as they are committed. A row without its lobby is a fault, and left out.
func (s *shardActor) readIndex(directory uint32) (all []*link.Listing) {
	index := ownRows{s, indexOf(directory)}
	index.Each(indexRow(""), indexRow("\xff"), func(at core.Row, read func(proto.Message)) bool {
		cut := strings.LastIndexByte(at.ID, '/')
		k, l := core.Key{App: at.ID[:cut], User: at.ID[cut+1:]}, &lobby.Listing{Row: &wire.ListedLobby{}}
		if s.commitQueues[roomOf(k)] == nil && !lobby.IsListed(s.rowsOf(k)) {
			s.node.stats.ListedWithoutLobby.Add(1)
			return true
		}
		read(l.Row)
		all = append(all, listing(k, l))
		return true
	})
	return all
}

// takeListed gives the directory an announcement.
func (s *shardActor) takeListed(m *link.Listed, now time.Time) {
	switch {
	case m.GetSource() >= link.Shards:
		s.node.stats.Malformed.Add(1)
	case s.directory == nil:
	case s.directory.Take(m):
		s.wantList(m.Source, true)
	case s.directory.Settled():
		held := s.early
		s.early = nil
		for _, h := range held {
			s.askDirectory(h, now)
		}
	}
}

func (s *shardActor) wantList(of uint32, all bool) {
	s.node.toShard(&link.Up{Shard: of, Body: &link.Up_ListWanted{ListWanted: &link.ListWanted{By: s.shard, All: all}}})
}

// beatDirectory is due once a second.
func (s *shardActor) beatDirectory(now time.Time) {
	for len(s.early) > 0 && now.Sub(s.early[0].since) >= maxHold {
		s.notSettled(s.early[0])
		s.early = s.early[1:]
	}
	if s.directory == nil || s.directory.Idle(now) {
		s.directory = nil
		s.countListed(0)
		return
	}
	for of, all := range s.directory.Beat(now) {
		s.wantList(uint32(of), all)
	}
	s.countListed(int64(s.directory.Len()))
}

func (s *shardActor) countListed(n int64) {
	s.node.stats.Listed.Add(n - s.counted)
	s.counted = n
}

// forgetFinding is for a shard that closes, or begins anew.
func (s *shardActor) forgetFinding() {
	s.countListed(0)
	s.finding = finding{}
}

// heldFind is a question for the directory.
type heldFind struct {
	from  core.Edge
	ask   *link.Ask
	since time.Time
}

const maxEarly = 4096

// askDirectory has the directory answer, when it has heard of all shards.
func (s *shardActor) askDirectory(h heldFind, now time.Time) {
	if s.directory == nil {
		s.directory = directory.New(now)
		s.beatDirectory(now)
	}
	s.directory.Use(now)
	switch find := h.ask.GetFind(); {
	case !s.directory.Settled() && len(s.early) < maxEarly:
		s.early = append(s.early, h)
	case !s.directory.Settled():
		s.notSettled(h)
	case find.GetQuick() != nil:
		s.askQuick(h, now)
	default:
		page, fresh, no := s.directory.Page(now, h.ask.App, find.GetList())
		s.node.stats.PagesMade.Add(bit(fresh))
		s.answerFind(h, &link.Found{Page: page}, no)
	}
}

func (s *shardActor) notSettled(h heldFind) {
	s.answerFind(h, nil, directory.Refusal{
		Code: core.Code(link.Code_UNAVAILABLE), Message: "not all shards have announced their lobbies yet",
	})
}

func (s *shardActor) answerFind(h heldFind, found *link.Found, no directory.Refusal) {
	s.answer(h.from, &link.Answer{Call: h.ask.Call, Code: link.Code(no.Code), Message: no.Message, Found: found})
}
