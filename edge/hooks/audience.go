package hooks

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"sync"
	"time"
)

// AudienceConfig configures an Audience. Zero values take the default in brackets.
type AudienceConfig struct {
	URL       string // https, or http to localhost
	AllowHTTP bool
	Secrets   []string
	Parallel  int              // concurrent requests [8]
	Now       func() time.Time // for the signed timestamp [time.Now]
	Log       *slog.Logger     // [discards]
}

const (
	maxUsersPerRequest = 100                  // users per request
	maxResponseBytes   = 32 << 20             // bytes per response
	batchDelay         = 5 * time.Millisecond // how long lookups wait to be batched
	askTimeout         = 3 * time.Second
	maxWaiting         = 100_000 // users queued for a request
	maxContacts        = 5000    // per user; the excess is ignored
)

// Audience fetches users' contacts from the backend's audience webhook. It is safe for concurrent use.
type Audience struct {
	sender *sender
	log    *slog.Logger
	ctx    context.Context
	stop   context.CancelFunc

	mu      sync.Mutex
	queues  map[string][]queuedUser // by app
	waiting int
	closed  bool
	running sync.WaitGroup
}

// lookup tracks one call of Ask.
type lookup struct {
	mu       sync.Mutex
	left     int
	contacts map[string][]string
	err      error
	done     func(map[string][]string, error)
}

// queuedUser is a user whose contacts a lookup is waiting for.
type queuedUser struct {
	user   string
	lookup *lookup
}

// NewAudience returns a client of the audience webhook.
func NewAudience(cfg AudienceConfig) (*Audience, error) {
	cfg.Parallel = cmp.Or(cfg.Parallel, 8)
	s, err := newSender(cfg.URL, cfg.AllowHTTP, cfg.Secrets, cfg.Parallel, askTimeout, cfg.Now)
	if err != nil {
		return nil, err
	}
	cfg.Log = cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	a := &Audience{sender: s, log: cfg.Log, queues: map[string][]queuedUser{}}
	a.ctx, a.stop = context.WithCancel(context.Background())
	return a, nil
}

// Ask fetches the contacts of users, and calls done once with the result. After an error, nothing is known about any of
// the users, and the caller must not treat anyone as their contact. A user who is missing from the response has no
// contacts.
//
// Concurrent calls are batched into requests of up to 100 users. Ask does not block. It may call done before it
// returns, or from another goroutine.
func (a *Audience) Ask(app string, users []string, done func(contacts map[string][]string, err error)) {
	q := &lookup{left: len(users), contacts: make(map[string][]string, len(users)), done: done}
	if len(users) == 0 {
		done(q.contacts, nil)
		return
	}
	a.mu.Lock()
	if a.closed || a.waiting+len(users) > maxWaiting {
		a.mu.Unlock()
		done(nil, fmt.Errorf("audience webhook: closed, or %d users are already waiting", maxWaiting))
		return
	}
	defer a.mu.Unlock()
	a.waiting += len(users)
	first := len(a.queues[app]) == 0
	for _, u := range users {
		a.queues[app] = append(a.queues[app], queuedUser{u, q})
	}
	for len(a.queues[app]) >= maxUsersPerRequest {
		a.startRequest(app)
	}
	if first && len(a.queues[app]) > 0 {
		a.running.Add(1)
		time.AfterFunc(batchDelay, func() {
			defer a.running.Done()
			a.mu.Lock()
			defer a.mu.Unlock()
			a.startRequest(app)
		})
	}
}

// startRequest starts a request for the next batch of an app's queued users. a.mu must be held.
func (a *Audience) startRequest(app string) {
	list := a.queues[app]
	n := min(len(list), maxUsersPerRequest)
	if n == 0 {
		return
	}
	part := list[:n:n]
	a.queues[app] = list[n:]
	if n == len(list) {
		delete(a.queues, app)
	}
	a.waiting -= n
	a.running.Go(func() {
		contacts, err := a.fetchContacts(app, part)
		for _, w := range part {
			w.lookup.addResult(w.user, contacts[w.user], err)
		}
	})
}

// fetchContacts sends one request and returns the contacts in the response.
func (a *Audience) fetchContacts(app string, list []queuedUser) (map[string][]string, error) {
	ctx, cancel := context.WithTimeout(a.ctx, askTimeout)
	defer cancel()
	seen := map[string]bool{}
	asked := struct {
		App   string   `json:"app"`
		Users []string `json:"users"`
	}{App: app}
	for _, w := range list {
		if !seen[w.user] {
			seen[w.user] = true
			asked.Users = append(asked.Users, w.user)
		}
	}
	body, err := json.Marshal(&asked)
	if err != nil {
		return nil, err
	}
	var answer struct {
		Contacts contactLists `json:"contacts"`
	}
	id := fmt.Sprintf("aud_%016x", rand.Uint64())
	if _, err := a.sender.post(ctx, id, body, &answer, maxResponseBytes); err != nil {
		return nil, fmt.Errorf("audience webhook: %w", err)
	}
	if answer.Contacts == nil {
		return nil, fmt.Errorf(`audience webhook: the response has no "contacts" field`)
	}
	for user, contacts := range answer.Contacts {
		if n := len(contacts); n > maxContacts {
			answer.Contacts[user] = contacts[:maxContacts]
			a.log.Warn("audience webhook: a user has too many contacts; ignoring the excess", "app", app, "user", user, "contacts", n, "count", maxContacts)
		}
	}
	return answer.Contacts, nil
}

// contactLists maps users to their contacts. It accepts [], which is how PHP encodes an empty object.
type contactLists map[string][]string

func (c *contactLists) UnmarshalJSON(text []byte) error {
	if string(text) == "[]" {
		text = []byte("{}")
	}
	var lists map[string][]userID
	if err := json.Unmarshal(text, &lists); err != nil || lists == nil {
		return err
	}
	*c = contactLists{}
	for user, ids := range lists {
		list := make([]string, len(ids))
		for i, id := range ids {
			list[i] = string(id)
		}
		(*c)[user] = list
	}
	return nil
}

// userID is a user ID that is given as a JSON string or as a whole number.
type userID string

func (u *userID) UnmarshalJSON(text []byte) error {
	if len(bytes.Trim(text, "-0123456789")) == 0 {
		*u = userID(text)
		return nil
	}
	return json.Unmarshal(text, (*string)(u))
}

// addResult records the result for one user, and calls done after the last user.
func (q *lookup) addResult(user string, contacts []string, err error) {
	q.mu.Lock()
	q.left--
	if err != nil {
		q.err = err
	}
	q.contacts[user] = contacts
	over := q.left == 0
	q.mu.Unlock()
	if !over {
		return
	}
	if q.err != nil {
		q.done(nil, q.err)
		return
	}
	q.done(q.contacts, nil)
}

// Resume allows requests again after the backend has returned 410 or asked Muster to back off.
func (a *Audience) Resume() { a.sender.endpoint.resume() }

// Close cancels the requests in flight, and returns once every call of Ask has received a result or an error.
func (a *Audience) Close() {
	a.mu.Lock()
	a.closed = true
	a.stop()
	for app := range a.queues {
		for len(a.queues[app]) > 0 {
			a.startRequest(app)
		}
	}
	a.mu.Unlock()
	a.running.Wait()
	a.sender.client.CloseIdleConnections()
}
