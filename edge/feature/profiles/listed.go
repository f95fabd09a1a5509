package profiles

import (
	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/hub"
	"muster/edge/request"
	"muster/edge/transport/conn"
)

// Found holds profiles by user. A user without a profile has one with only their ID.
type Found map[string]*wire.Profile

// Lookup reads the profiles that a socket may see of some users. It does not wait for a shard that has no leader, and
// complete is false if one has not answered.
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

func (sv *Service) fetchNow(s *conn.Socket, users []string, then func(Found, bool)) {
	found := make(Found, len(users))
	queries := request.ProfileQueries(s.User.Key.App, s.User.Key.ID, users)
	sv.callWith((*hub.Hub).CallNow, queries, func(_ *link.Up, d *link.Down) {
		for _, p := range d.GetAnswer().GetProfiles() {
			sv.show(s, p)
			found[p.User] = p
		}
	}, func(err *wire.Error) { then(found, err == nil) })
}

// Latest returns the profile that a socket may see now of a user whom it watches, or nil.
func (sv *Service) Latest(s *conn.Socket, user string) *wire.Profile {
	if w := sv.watchers[s]; w != nil && w.users[user] != nil {
		return w.users[user].sockets[s]
	}
	return nil
}
