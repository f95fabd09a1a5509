package shard

import (
	"sync"
	"sync/atomic"
	"time"

	"muster/actors/domain"
	"muster/actors/link"
)

// A storm is a time in which so many connections break that the fault must lie between the users and Muster, as when a
// proxy fails. Every connection that ends without a goodbye in a storm, or just before it, gets the failure grace.
const (
	stormUsers   = 5  // fewer lost users never make a storm
	stormPercent = 20 // of all sessions
	crowdUsers   = 500
	crowdPercent = 2 // is enough from crowdUsers on
	minSample    = 4 // shards, below which a few users would pass for a crowd

	reconnectTime = time.Second     // a user who is back within it was not lost
	stormHold     = 5 * time.Second // how long a storm outlasts the losses, which covers stragglers
	longestStorm  = 2 * time.Minute // losses that continue for longer are normal traffic
	stormPause    = time.Minute     // without such losses, after which another storm can begin
)

// stormBegan tells the shards that a storm has begun.
type stormBegan struct{}

// stormGuard decides from the cluster's counts whether there is a storm. Only the node's loop updates it.
type stormGuard struct {
	on          atomic.Bool
	recent      atomic.Bool // there is a storm, or was one within stormPause
	since, seen time.Time   // when the losses were first and last large enough
	lastOn      time.Time
}

func isMassLoss(sessions, lost uint64) bool {
	reaches := func(users, percent uint64) bool { return lost >= users && lost*100 >= percent*(sessions+lost) }
	return reaches(stormUsers, stormPercent) || reaches(crowdUsers, crowdPercent)
}

// update reports whether a storm begins.
func (g *stormGuard) update(sessions, lost uint64, now time.Time) (began bool) {
	if isMassLoss(sessions, lost) {
		if now.Sub(g.seen) > stormPause {
			g.since = now
		}
		g.seen = now
	}
	on := now.Sub(g.seen) < stormHold && now.Sub(g.since) < longestStorm
	if on {
		g.lastOn = now
	}
	g.recent.Store(now.Sub(g.lastOn) < stormPause)
	wasOn := g.on.Swap(on)
	return on && !wasOn
}

// stormTime returns the time by which losses count. It stands still in a pause of the process, as their grace periods
// do. Otherwise a storm could pass unnoticed in the pause.
func (n *Node) stormTime() time.Time { return n.clock.base.Add(n.clock.runTime()) }

// watchForStorm sets the flag before it posts to the shards, so each loss either sees the flag or precedes the message.
func (n *Node) watchForStorm() {
	if n.cfg.NoStormGuard {
		return
	}
	sessions, lost := n.clusterCounts()
	if n.storm.update(sessions, lost, n.stormTime()) {
		n.cfg.Logger.Warn("many connections broke at once; they get the failure grace", "users", lost)
		n.expectClients()
		n.postToAll(stormBegan{})
	}
}

// Counts returns this node's part of the storm guard's counts: live sessions, and lost users.
//
// A proxy that closes its connections in good order looks like users who close their tabs. Such losses count only if
// they amount to a crowd, which the node estimates from its own shards, because a hash assigns the users to them.
func (n *Node) Counts() (sessions, lost uint64) {
	now := n.stormTime()
	var led, allOrderly uint64
	for _, s := range n.shards {
		if n.terms[s.ID].Load() != 0 {
			led++
		}
		broken, orderly := s.losses.count(now)
		sessions += s.losses.sessions.Load()
		lost += broken
		allOrderly += orderly
	}
	if allOrderly*link.Shards >= crowdUsers*max(led, minSample) {
		lost += allOrderly
	}
	return sessions, lost
}

// clusterCounts returns the sum of Counts over all core nodes.
func (n *Node) clusterCounts() (sessions, lost uint64) {
	sessions, lost = n.Counts()
	if n.cfg.Others != nil {
		s, l := n.cfg.Others()
		sessions, lost = sessions+s, lost+l
	}
	return sessions, lost
}

// losses is a shard's part of the storm guard's counts. It is safe for concurrent use.
type losses struct {
	sessions atomic.Uint64 // that are live
	hasUsers atomic.Bool   // false only if users is empty, so that the frequent count needs no lock

	mu    sync.Mutex
	users map[domain.Key]loss
}

// loss is the time in which a user counts as lost.
type loss struct {
	from, until time.Time
	orderly     bool // nothing suggests a fault of the network
}

func (l *losses) count(now time.Time) (broken, orderly uint64) {
	if !l.hasUsers.Load() {
		return 0, 0
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for user, span := range l.users {
		switch {
		case !now.Before(span.until):
			delete(l.users, user)
		case now.Before(span.from):
		case span.orderly:
			orderly++
		default:
			broken++
		}
	}
	if len(l.users) == 0 {
		l.users = nil // a map never shrinks
		l.hasUsers.Store(false)
	}
	return broken, orderly
}

// InStorm reports whether a connection that ends without a goodbye now gets the failure grace.
func (s *Shard) InStorm() bool { return s.node.storm.on.Load() }

// applyStorm gives the failure grace to the connections that have ended without a goodbye and are still in grace.
func (s *Shard) applyStorm(now time.Time) {
	for _, f := range s.On.Storm {
		f(now)
	}
}

// applyRecentStorm follows losses that the shard has learned of late, from a handover or an announcement. Their storm
// may have begun after the handover was sent, and may be over by now.
func (s *Shard) applyRecentStorm(now time.Time) {
	if s.node.storm.recent.Load() {
		s.applyStorm(now)
	}
}

// ReportSessions sets the number of the shard's live sessions.
func (s *Shard) ReportSessions(n uint64) { s.losses.sessions.Store(n) }

// NoteLoss counts a user whose connection has ended as lost, for the length of its ordinary grace period. Losses
// that take long to notice have a longer one, so connections that fall silent together also count together.
func (s *Shard) NoteLoss(user domain.Key, grace time.Duration, orderly bool) {
	l, now := &s.losses, s.node.stormTime()
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.users == nil {
		l.users = map[domain.Key]loss{}
		l.hasUsers.Store(true)
	}
	l.users[user] = loss{from: now.Add(reconnectTime), until: now.Add(grace), orderly: orderly}
}

// NoteConnect stops counting a user as lost.
func (s *Shard) NoteConnect(user domain.Key) {
	s.losses.mu.Lock()
	defer s.losses.mu.Unlock()
	delete(s.losses.users, user)
}
