package profiles

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/hub"
	"muster/edge/request"
	"muster/edge/transport/conn"
)

// A node caches between 32,000 and 65,000 profiles, which typically take 15 MB.
const (
	cachedPerShard = 512 // in each of two generations
	maxCachedBytes = 512
)

// publicProfiles holds the recently read profiles of one shard that everyone may see. Without it, each sync would ask
// nearly every shard for its names. It lives in the shard's hub, which gets all changes in order with the replies.
type publicProfiles struct {
	recent, older map[conn.UserKey]*wire.Profile
}

func (c *publicProfiles) get(user conn.UserKey) *wire.Profile {
	p := c.recent[user]
	if p == nil {
		if p = c.older[user]; p != nil {
			c.put(user, p)
		}
	}
	return p
}

func (c *publicProfiles) put(user conn.UserKey, p *wire.Profile) {
	if c.recent == nil || len(c.recent) >= cachedPerShard {
		c.recent, c.older = map[conn.UserKey]*wire.Profile{}, c.recent
	}
	c.recent[user] = p
}

func (c *publicProfiles) forget(user conn.UserKey) {
	delete(c.recent, user)
	delete(c.older, user)
}

// readCached reads the profiles that g's socket may see of some users of this hub's shards, and finishes one part of g.
// It calls each in the socket's home hub: for the cached ones, and for each shard's answer, which is nil if it fails.
func (sv *Service) readCached(g *hub.Gather, users []string, each func([]*wire.Profile)) {
	viewer := g.Socket.User.Key
	deliver := func(found []*wire.Profile) {
		home := sv.peers.Of(g.Socket.User.Shard).hub
		sv.hub.Pass(g.Socket.User.Shard, func() {
			each(found)
			g.Done(home)
		})
	}
	cached := make([]*wire.Profile, 0, len(users))
	var unknown []string
	for _, user := range users {
		key := conn.UserKey{App: viewer.App, ID: user}
		if p := sv.public[key.Shard()].get(key); p != nil {
			cached = append(cached, p)
		} else {
			unknown = append(unknown, user)
		}
	}
	for _, up := range request.ProfileQueries(viewer.App, viewer.ID, unknown) {
		g.Add()
		shard := up.Shard
		sv.hub.CallNow(shard, up, nil, func(d *link.Down) {
			answer := d.GetAnswer()
			for _, p := range answer.GetProfiles() {
				if !slices.Contains(answer.PrivateProfiles, p.User) && proto.Size(p) <= maxCachedBytes {
					sv.public[shard].put(conn.UserKey{App: viewer.App, ID: p.User}, p)
				}
			}
			deliver(answer.GetProfiles())
		})
	}
	deliver(cached)
}
