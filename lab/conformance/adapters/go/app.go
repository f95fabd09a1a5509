package main

import (
	"context"
	"log"
	"slices"
	"sync"
	"time"

	muster "muster/clients/go"
)

// app uses one client as an application would.
type app struct {
	url       string
	queue     *queueStore
	ctx       context.Context
	stop      context.CancelFunc
	dialed    chan struct{} // closed when Dial has returned
	rewatched chan struct{} // holds a token when watch has changed

	mu           sync.Mutex
	client       *muster.Client // nil until it has connected
	reason       string
	watch, rooms []string
	calls        map[int]*muster.Call
	timelines    map[string]*muster.Timeline
	lobbies      map[string]*muster.Lobby
	fetched      map[muster.Stale]any // as the view has it
}

// startApp starts connecting. If there is a previous app, that signs out first and hands over what it shows.
func startApp(url, token string, s *store, previous *app) *app {
	a := &app{
		url: url, queue: &queueStore{store: s}, dialed: make(chan struct{}), rewatched: make(chan struct{}, 1),
		calls: map[int]*muster.Call{}, timelines: map[string]*muster.Timeline{}, lobbies: map[string]*muster.Lobby{},
		fetched: map[muster.Stale]any{},
	}
	a.ctx, a.stop = context.WithCancel(context.Background())
	if previous != nil {
		previous.mu.Lock()
		a.watch, a.rooms = previous.watch, previous.rooms
		previous.mu.Unlock()
	}
	go func() {
		defer close(a.dialed)
		if previous != nil {
			previous.signOut()
		}
		a.dial(token)
	}()
	return a
}

func (a *app) dial(token string) {
	client, err := muster.Dial(a.ctx, a.url, muster.Options{
		Token: token, Conversations: true, Queue: a.queue, Wait: true, Timeout: 3 * time.Second,
		Backoff:      muster.Backoff{Min: 10 * time.Millisecond, Max: 100 * time.Millisecond},
		OnConnection: func(c muster.Connection) { a.setReason(c.Err) },
	})
	if err != nil {
		a.setReason(err)
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.client = client
	if err := a.applyShown(); err != nil {
		log.Print(err)
	}
	go a.keepWatching(client)
	go func() {
		for stale := range client.Stale(a.ctx) {
			value := fetch(a.ctx, client, stale)
			a.mu.Lock()
			a.fetched[stale] = value
			a.mu.Unlock()
		}
	}()
}

func (a *app) setReason(err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.reason = ""
	if err != nil {
		a.reason = err.Error()
	}
}

// end stops the app's own work, and returns its client or nil.
func (a *app) end() *muster.Client {
	a.stop()
	<-a.dialed
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.client
}

func (a *app) signOut() {
	if client := a.end(); client != nil {
		ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
		defer cancel()
		_ = client.Bye(ctx) // it closes the client even if it is offline
	}
}

func (a *app) crash() {
	a.queue.freeze()
	go func() {
		if client := a.end(); client != nil {
			client.Close()
		}
	}()
}

func (a *app) show(watch, rooms []string) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.watch, a.rooms = watch, rooms
	if a.client == nil {
		return nil
	}
	return a.applyShown()
}

// applyShown opens and closes timelines, and has the watches updated. a.mu is held.
func (a *app) applyShown() error {
	select {
	case a.rewatched <- struct{}{}:
	default:
	}
	for _, user := range a.watch {
		a.client.Profiles().Get(user)
	}
	for room, t := range a.timelines {
		if !slices.Contains(a.rooms, room) {
			t.Close()
			delete(a.timelines, room)
		}
	}
	for _, room := range a.rooms {
		if a.timelines[room] == nil {
			t, err := a.client.OpenTimeline(room)
			if err != nil {
				return err
			}
			a.timelines[room] = t
		}
	}
	return nil
}

// keepWatching makes the blocking calls that follow a.watch.
func (a *app) keepWatching(client *muster.Client) {
	var watched []string
	for {
		select {
		case <-a.rewatched:
		case <-a.ctx.Done():
			return
		}
		a.mu.Lock()
		wanted := a.watch
		a.mu.Unlock()
		dropped := slices.DeleteFunc(watched, func(user string) bool { return slices.Contains(wanted, user) })
		for _, err := range []error{client.Unwatch(a.ctx, dropped...), client.Watch(a.ctx, wanted...)} {
			if err != nil && a.ctx.Err() == nil {
				log.Print(err)
			}
		}
		watched = slices.Clone(wanted)
	}
}

func (a *app) loadOlder(room string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if t := a.timelines[room]; t != nil {
		go func() { _ = t.LoadOlder(a.ctx) }() // the view has the room's error
	}
}

// followLobby keeps a lobby that the user has joined, unless they have left it again.
func (a *app) followLobby(room string) {
	if lobby, err := a.client.FollowLobby(a.ctx, room); err == nil {
		a.mu.Lock()
		defer a.mu.Unlock()
		if old := a.lobbies[room]; old == nil || old.Err() != nil || old.State().Head <= lobby.State().Head {
			a.lobbies[room] = lobby
		}
	}
}
