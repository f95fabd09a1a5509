package chaos

import (
	"fmt"
	"sync"
	"time"
)

// statusDelay is a period in which a watcher did not see a user's latest status. It lasts from the start of the user's
// request until the watcher received the status.
type statusDelay struct{ from, took time.Duration }

// delayTracker measures how long status changes take to reach watchers. It tracks a watcher only while they are
// connected, and a user only while their status is known. It is safe for concurrent use.
type delayTracker struct {
	now func() time.Duration

	mu       sync.Mutex
	latest   map[string]string                   // user → last status set; missing if unknown
	behind   map[string]map[string]time.Duration // connected watcher → user → start of the delay
	watchers map[string][]string                 // user → their watchers
	delays   []statusDelay
}

func newDelayTracker(now func() time.Duration) *delayTracker {
	return &delayTracker{
		now: now, latest: map[string]string{}, behind: map[string]map[string]time.Duration{},
		watchers: map[string][]string{},
	}
}

// addWatcher registers a watcher and the users they watch. Call it before any other method; it does not lock.
func (e *delayTracker) addWatcher(watcher string, users []string) {
	for _, u := range users {
		e.watchers[u] = append(e.watchers[u], watcher)
	}
}

// setConnected records that a watcher connected or disconnected.
func (e *delayTracker) setConnected(watcher string, up bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if up {
		e.behind[watcher] = map[string]time.Duration{}
	} else {
		delete(e.behind, watcher)
	}
}

// beginSet records that a user has started to set a status.
func (e *delayTracker) beginSet(user, status string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.latest[user] = status
	for _, w := range e.watchers[user] {
		users := e.behind[w]
		if users == nil {
			continue
		}
		if _, already := users[user]; !already {
			users[user] = e.now()
		}
	}
}

// forgetUser marks a user's status as unknown, because they left, lost their connection or abandoned a request.
func (e *delayTracker) forgetUser(user string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	delete(e.latest, user)
	for _, w := range e.watchers[user] {
		delete(e.behind[w], user)
	}
}

// failSet records that a request to set a status failed. The time that watchers have waited so far counts as a delay.
func (e *delayTracker) failSet(user string) {
	e.mu.Lock()
	for _, w := range e.watchers[user] {
		if since, ok := e.behind[w][user]; ok {
			e.delays = append(e.delays, statusDelay{from: since, took: e.now() - since})
		}
	}
	e.mu.Unlock()
	e.forgetUser(user)
}

// undelivered describes the status changes that connected watchers have not received yet.
func (e *delayTracker) undelivered() (list []string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for w, users := range e.behind {
		for u, since := range users {
			list = append(list, fmt.Sprintf("%s never received the status %q, which %s set at %v",
				w, e.latest[u], u, since))
		}
	}
	return list
}

// recordReceived records that a watcher received a user's status.
func (e *delayTracker) recordReceived(watcher, user, status string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	since, behind := e.behind[watcher][user]
	if behind && e.latest[user] == status {
		e.delays = append(e.delays, statusDelay{from: since, took: e.now() - since})
		delete(e.behind[watcher], user)
	}
}

// allDelays returns all delays, treating the unfinished ones as if they ended now.
func (e *delayTracker) allDelays() []statusDelay {
	e.mu.Lock()
	defer e.mu.Unlock()
	list := append([]statusDelay(nil), e.delays...)
	for _, users := range e.behind {
		for _, since := range users {
			list = append(list, statusDelay{from: since, took: e.now() - since})
		}
	}
	return list
}
