package profiles

import (
	"muster/clients/wire"
	"muster/edge/hub"
	"muster/edge/transport/conn"
)

// Found holds profiles by user. A user without a profile has one with only their ID.
type Found map[string]*wire.Profile

// Lookup reads the profiles that a socket may see of distinct users. It does not wait for a shard that has no leader,
// and complete is false if one has not answered.
func (sv *Service) Lookup(s *conn.Socket, users []string, then func(found Found, complete bool)) {
	sv.withVisible(s, users, then, func(visible []string) { sv.fetchNow(s, visible, then) })
}

// WatchListed is Lookup for the users whom a socket's conversations name. It also watches them, in place of those of
// the previous call. The number of conversations bounds these watches, so they don't count towards the limit.
func (sv *Service) WatchListed(s *conn.Socket, users []string, then func(found Found, complete bool)) {
	sv.withVisible(s, users, then, func(visible []string) {
		sv.setListed(s, visible)
		sv.fetchNow(s, visible, then)
	})
}

// withVisible passes next those of some users whose profiles a socket may see, or else calls then with none.
func (sv *Service) withVisible(s *conn.Socket, users []string, then func(Found, bool), next func(visible []string)) {
	if s.Is(Denied) {
		then(nil, true)
		return
	}
	if sv.allowedRooms(s) == nil && !s.Closing() { // filter would only sort them
		next(users)
		return
	}
	sv.filter(s, users, func(visible []string, err *wire.Error) {
		if err != nil || s.Closing() || s.Is(Denied) {
			then(nil, false)
		} else {
			next(visible)
		}
	})
}

func (sv *Service) setListed(s *conn.Socket, users []string) {
	w := sv.watchers[s]
	if w == nil {
		w = newWatcher(len(users))
		sv.watchers[s] = w
	}
	before := w.listed
	w.listed, w.free = make(map[string]bool, len(users)), 0
	for _, user := range users {
		free := w.users[user] == nil || before[user]
		w.listed[user] = free
		if free {
			w.free++
		}
		sv.startWatch(s, user)
	}
	for user, free := range before {
		if _, stays := w.listed[user]; free && !stays {
			sv.endWatch(s, user)
		}
	}
}

// fetchNow reads the profiles of distinct users, and updates those that the socket watches.
func (sv *Service) fetchNow(s *conn.Socket, users []string, then func(Found, bool)) {
	found, complete := make(Found, len(users)), true
	collect := func(profiles []*wire.Profile) {
		complete = complete && profiles != nil
		for _, p := range profiles {
			sv.show(s, p)
			found[p.User] = p
		}
	}
	byHub := make([][]string, len(sv.peers))
	for _, user := range users {
		i := sv.peers.Of(conn.UserKey{App: s.User.Key.App, ID: user}.Shard()).hub.Index
		byHub[i] = append(byHub[i], user)
	}
	g := &hub.Gather{Socket: s, Then: func() { then(found, complete) }}
	g.Add()
	for i, part := range byHub {
		if part != nil {
			g.Add()
			sv.hub.Pass(uint32(i), func() { sv.peers[i].readCached(g, part, collect) })
		}
	}
	g.Done(sv.hub)
}

// Latest returns the profile that a socket may see now of a user whom it watches, or nil.
func (sv *Service) Latest(s *conn.Socket, user string) *wire.Profile {
	if w := sv.watchers[s]; w != nil && w.users[user] != nil {
		return w.users[user].sockets[s]
	}
	return nil
}
