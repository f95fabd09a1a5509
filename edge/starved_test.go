package edge_test

import (
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// inStarvedStory runs a fixed course of events with the simulator's users and checkers. Each link takes 100 ms.
func inStarvedStory(t *testing.T, begin func(*starvedSim)) {
	synctest.Test(t, func(t *testing.T) {
		s := &starvedSim{rng: rand.New(rand.NewPCG(1, 1))}
		s.starvedCluster = newStarvedCluster(t, 100*time.Millisecond, nil)
		s.run(1, begin)
		if len(s.wrong) > 0 {
			t.Errorf("%s\n%s", strings.Join(s.trace, "\n"), s.wrong[0])
		}
	})
}

func (s *starvedSim) dropAll(at time.Duration) {
	for _, u := range s.users {
		s.after(at, func() { s.drop(u, slowReturn) })
	}
}

// The user returns to the old leader. The grace period in its handover ends before the edge node announces them.
func TestHandedGraceOutlastsTheAnnouncement(t *testing.T) {
	inStarvedStory(t, func(s *starvedSim) {
		s.drop(s.users[0], 4200*time.Millisecond)
		s.moveShards(slowMove{at: 4 * time.Second, serving: 600 * time.Millisecond, late: 2 * time.Second})
	})
}

// The user returns to the old leader and is sent away. The handover knows only their first connection.
func TestGraceOfConnectionThatTheHandoverMissed(t *testing.T) {
	inStarvedStory(t, func(s *starvedSim) {
		u := s.users[0]
		s.drop(u, 1500*time.Millisecond)
		s.moveShards(slowMove{at: time.Second, serving: 1500 * time.Millisecond, slowDisks: true})
		s.after(2*time.Second, func() {
			s.edge.Shed(1)
			synctest.Wait()
			s.drop(u, slowReturn)
		})
	})
}

// The user returns, and the room applies their enter only after the edge node has given up on it.
func TestEnterThatTimesOutKeepsThePlace(t *testing.T) {
	inStarvedStory(t, func(s *starvedSim) {
		s.drop(s.users[0], time.Second)
		s.after(1100*time.Millisecond, func() {
			for _, k := range s.slow {
				k.hold(2500 * time.Millisecond)
			}
		})
	})
}

// The user returns in time, but the core nodes have paused just before.
func TestGraceOutlastsAPause(t *testing.T) {
	inStarvedStory(t, func(s *starvedSim) {
		s.drop(s.users[0], 4800*time.Millisecond)
		s.pauseCores(4700*time.Millisecond, 5*time.Second)
	})
}

func TestStormIsNoticedAfterAPause(t *testing.T) {
	inStarvedStory(t, func(s *starvedSim) {
		s.dropAll(0)
		s.pauseCores(500*time.Millisecond, 8*time.Second)
	})
}

// No leader sees the connections break, so the next ones must count the losses that the edge node announces.
func TestStormWhileShardsHaveNoLeader(t *testing.T) {
	inStarvedStory(t, func(s *starvedSim) {
		s.moveShards(slowMove{serving: 200 * time.Millisecond, outage: time.Second})
		s.dropAll(500 * time.Millisecond)
	})
}

// The users' shards notice the storm. It is over when the rooms have a leader again and learn of the losses.
func TestStormEndsBeforeRoomsHaveALeader(t *testing.T) {
	inStarvedStory(t, func(s *starvedSim) {
		s.moveShards(slowMove{onlyRooms: true, serving: 200 * time.Millisecond, outage: 14 * time.Second})
		s.dropAll(500 * time.Millisecond)
	})
}
