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

// AudienceConfig is what the client of the audience webhook is made with.
type AudienceConfig struct {
	URL       string // https, or http to this machine
	AllowHTTP bool
	Secrets   []string
	Parallel  int              // requests at once [8]
	Now       func() time.Time // [time.Now] signed
	Log       *slog.Logger     // [discards]
}

const (
	maxAsked    = 100                  // users in one question
	maxAnswer   = 32 << 20             // bytes
	linger      = 5 * time.Millisecond // for questions to come together
	askTimeout  = 3 * time.Second
	maxWaiting  = 100_000 // users that wait to be asked for
	maxContacts = 5000    // of one user; more are left out
)

// Audience asks the application who the contacts of users are. Safe for concurrent use.
type Audience struct {
	sender *sender
	log    *slog.Logger
	ctx    context.Context
	stop   context.CancelFunc

	mu      sync.Mutex
	queues  map[string][]wish // by app
	waiting int
	closed  bool
	running sync.WaitGroup
}

// question is one call of Ask.
type question struct {
	mu       sync.Mutex
	left     int
	contacts map[string][]string
	err      error
	done     func(map[string][]string, error)
}

// wish is one user of a question.
type wish struct {
	user string
	of   *question
}

// NewAudience makes a client.
func NewAudience(cfg AudienceConfig) (*Audience, error) {
	cfg.Parallel = cmp.Or(cfg.Parallel, 8)
	s, err := newSender(cfg.URL, cfg.AllowHTTP, cfg.Secrets, cfg.Parallel, askTimeout, cfg.Now)
	if err != nil {
		return nil, err
	}
	cfg.Log = cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	a := &Audience{sender: s, log: cfg.Log, queues: map[string][]wish{}}
	a.ctx, a.stop = context.WithCancel(context.Background())
	return a, nil
}

// Ask asks for the contacts of users and calls done once, with the contacts of each, or an error: then nothing is known of
// any of them, and nobody may be taken for a contact. A user that the answer leaves out has none. Questions that come together
// are asked together, of up to 100 users at once. It does not block; done may be called before it returns, or from another goroutine.
func (a *Audience) Ask(app string, users []string, done func(contacts map[string][]string, err error)) {
	q := &question{left: len(users), contacts: make(map[string][]string, len(users)), done: done}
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
		a.queues[app] = append(a.queues[app], wish{u, q})
	}
	for len(a.queues[app]) >= maxAsked {
		a.send(app)
	}
	if first && len(a.queues[app]) > 0 {
		a.running.Add(1)
		time.AfterFunc(linger, func() {
			defer a.running.Done()
			a.mu.Lock()
			defer a.mu.Unlock()
			a.send(app)
		})
	}
}

// send begins a request with what waits for an app; a.mu is held.
func (a *Audience) send(app string) {
	list := a.queues[app]
	n := min(len(list), maxAsked)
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
		contacts, err := a.ask(app, part)
		for _, w := range part {
			w.of.answered(w.user, contacts[w.user], err)
		}
	})
}

// ask sends one request.
func (a *Audience) ask(app string, list []wish) (map[string][]string, error) {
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
	if _, err := a.sender.post(ctx, id, body, &answer, maxAnswer); err != nil {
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

// contactLists are the contacts by user. [] is none, as PHP writes an empty object.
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

// userID is a string, or the digits of a whole number.
type userID string

func (u *userID) UnmarshalJSON(text []byte) error {
	if len(bytes.Trim(text, "-0123456789")) == 0 {
		*u = userID(text)
		return nil
	}
	return json.Unmarshal(text, (*string)(u))
}

// answered adds the answer for one user; the last one ends the question.
func (q *question) answered(user string, contacts []string, err error) {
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

// Resume has the application asked again that has answered 410 or wants to be left alone.
func (a *Audience) Resume() { a.sender.endpoint.resume() }

// Close gives up what is on the way, and returns when all questions have had their answer or error.
func (a *Audience) Close() {
	a.mu.Lock()
	a.closed = true
	a.stop()
	for app := range a.queues {
		for len(a.queues[app]) > 0 {
			a.send(app)
		}
	}
	a.mu.Unlock()
	a.running.Wait()
	a.sender.client.CloseIdleConnections()
}
