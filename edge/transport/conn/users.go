package conn

import (
	"maps"
	"slices"
	"sync"
	"time"

	"muster/actors/link"
)

// UserKey identifies a user within an application.
type UserKey struct{ App, ID string }

// Shard returns the shard that holds the user.
func (k UserKey) Shard() uint32 { return link.ShardOf(k.App, link.KindUser, k.ID) }

// User is a user who has sockets on this edge node, or who has recently made an HTTP request.
type User struct {
	Key   UserKey
	Shard uint32
	pins  uint32 // see Server.PinUser; guarded by the lock of the map that holds the user
	State any    // holds the state of each feature for this user; see Config.NewUser

	limit   sharedGCRA
	work    sharedGCRA // see work.go
	casts   sharedGCRA // see casts.go
	mu      sync.Mutex
	sockets []*Socket // existing elements are never overwritten, so readers need no copy
}

// Sockets returns the user's sockets. A nil user has none.
func (u *User) Sockets() []*Socket {
	if u == nil {
		return nil
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	return slices.Clip(u.sockets)
}

// Users finds users by key or by shard.
type Users struct {
	allocate func() *User
	start    time.Time // the server's
	shards   [link.Shards]userShard
}

type userShard struct {
	sync.Mutex
	byKey    map[UserKey]*User
	departed map[UserKey]buckets
}

// Get returns a user, or nil.
func (us *Users) Get(app, id string) *User {
	key := UserKey{app, id}
	sh := &us.shards[key.Shard()]
	sh.Lock()
	defer sh.Unlock()
	return sh.byKey[key]
}

// InShard returns the users of a shard.
func (us *Users) InShard(shard uint32) []*User {
	sh := &us.shards[shard]
	sh.Lock()
	defer sh.Unlock()
	return slices.AppendSeq(make([]*User, 0, len(sh.byKey)), maps.Values(sh.byKey))
}

// update calls f with a locked user. It creates the user if necessary, and removes one who has no socket or pin left.
func (us *Users) update(key UserKey, f func(*User)) *User {
	shard := key.Shard()
	sh := &us.shards[shard]
	sh.Lock()
	defer sh.Unlock()
	u := sh.byKey[key]
	if u == nil {
		if sh.byKey == nil {
			sh.byKey = make(map[UserKey]*User)
		}
		u = us.allocate()
		u.Key, u.Shard, sh.byKey[key] = key, shard, u
		sh.restoreBuckets(u)
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	f(u)
	if len(u.sockets) == 0 && u.pins == 0 {
		delete(sh.byKey, key)
		sh.keepBuckets(u, time.Since(us.start))
	}
	return u
}

// PinUser keeps a user without a socket until their rate limit has refilled. Otherwise every HTTP request would find
// a full bucket.
func (srv *Server) PinUser(key UserKey) *User {
	u := srv.Users.update(key, func(u *User) { u.pins++ })
	refill := time.Duration(srv.cfg.Burst*float64(time.Second)) + time.Second
	time.AfterFunc(refill, func() { srv.Users.update(key, func(u *User) { u.pins-- }) })
	return u
}

// JoinUser adds a fresh socket to its user, retains it and advances it to a phase. The caller must call LeaveUser and
// Release after [Handler.Ended]. JoinUser returns false, and changes nothing, if the socket has closed meanwhile.
func (s *Socket) JoinUser(key UserKey, to Phase) bool {
	s.Retain()
	// s.User is set under the user's lock, because hubs read it of every socket in the list.
	s.server.Users.update(key, func(u *User) { s.User, u.sockets = u, append(u.sockets, s) })
	_, ok := s.Advance(to)
	if !ok {
		s.LeaveUser()
		s.Release()
	}
	return ok
}

// LeaveUser removes the socket from its user's list.
func (s *Socket) LeaveUser() {
	s.server.Users.update(s.User.Key, func(u *User) {
		if i := slices.Index(u.sockets, s); i >= 0 {
			u.sockets = append(u.sockets[:i:i], u.sockets[i+1:]...)
		}
	})
}
