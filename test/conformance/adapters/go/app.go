package main

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"log"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	muster "muster/clients/go"
	"muster/clients/wire"
)

// setup is what the successive clients of an application share.
type setup struct {
	url     string
	queue   *queueStore
	listen  bool
	threads bool
	strict  bool
	outbox  bool
	alerts  bool
	stall   time.Duration

	tokenMu  sync.Mutex
	token    string
	tokenErr error
}

func (s *setup) setToken(token, failure string) {
	s.tokenMu.Lock()
	defer s.tokenMu.Unlock()
	if s.token, s.tokenErr = token, nil; failure != "" {
		s.tokenErr = errors.New(failure)
	}
}

func (s *setup) getToken(context.Context) (string, error) {
	s.tokenMu.Lock()
	defer s.tokenMu.Unlock()
	return s.token, s.tokenErr
}

// app uses one client as an application would.
type app struct {
	*setup
	ctx       context.Context
	stop      context.CancelFunc
	dialed    chan struct{} // closed when Dial has returned
	rewatched chan struct{} // holds a token when watch has changed

	mu            sync.Mutex
	client        *muster.Client // nil until it has connected
	dialFailed    bool
	background    bool
	delivered     []object // the entries of the outbox
	alerted       []object
	reason        string
	errors        []object
	watch, rooms  []string
	at            json.RawMessage // where new rooms open
	calls         map[int]*muster.Call
	timelines     map[string]*muster.Timeline
	threadScreen  *threadScreen
	thread        *muster.Timeline
	unreadThreads *muster.UnreadThreadList
	onlineQuery   *muster.OnlineQuery
	online        *onlineScreen
	heard         map[string][][2]uint64
	lobbies       map[string]*muster.Lobby
	fetched       map[muster.Stale]any // as the view has it
}

// startApp starts connecting. If there is a previous app, it hands over what it shows, and end stops it first.
func startApp(s *setup, previous *app, end func()) *app {
	a := &app{
		setup: s, dialed: make(chan struct{}), rewatched: make(chan struct{}, 1),
		calls: map[int]*muster.Call{}, timelines: map[string]*muster.Timeline{}, lobbies: map[string]*muster.Lobby{},
		fetched: map[muster.Stale]any{}, heard: map[string][][2]uint64{},
	}
	a.ctx, a.stop = context.WithCancel(context.Background())
	if previous != nil {
		previous.mu.Lock()
		a.watch, a.rooms, a.errors = previous.watch, previous.rooms, slices.Clone(previous.errors)
		a.threadScreen = previous.threadScreen
		a.onlineQuery = previous.onlineQuery
		previous.mu.Unlock()
	}
	go func() {
		defer close(a.dialed)
		if previous != nil {
			end()
		}
		a.dial()
	}()
	return a
}

func (a *app) addAlert(alert *wire.Alert) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.alerted = append(a.alerted, object{"room": alert.Room, "offset": alert.Offset})
}

func (a *app) dial() {
	options := muster.Options{
		TokenFunc: a.getToken, Conversations: true, Queue: a.queue, Wait: true, Timeout: 3 * time.Second,
		Backoff:     muster.Backoff{Min: 10 * time.Millisecond, Max: 100 * time.Millisecond},
		UploadStall: a.stall, Strict: a.strict, OnError: a.addError, OnConnection: a.handleConnection,
	}
	if a.outbox {
		options.Outbox, options.DeviceID = positionStore{a.queue}, a.queue.device
	}
	if a.alerts {
		options.OnAlert = a.addAlert
	}
	client, err := muster.Dial(a.ctx, a.url, options)
	if err != nil {
		a.addError(err)
		a.handleConnection(muster.Connection{Err: err})
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.client, a.dialFailed = client, err != nil; err != nil {
		return
	}
	if err := a.applyShown(); err != nil {
		log.Print(err)
	}
	a.openThreads()
	a.openOnline()
	go a.keepWatching(client)
	go a.keepFetching(client)
	if a.listen {
		go a.hear(client.ConversationList())
	}
	if a.outbox {
		go a.readOutbox(client)
	}
	client.SetBackground(a.background)
}

func (a *app) setBackground(on bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.background = on; a.client != nil {
		a.client.SetBackground(on)
	}
}

// keepFetching keeps the parts of the view current that the SDK has no copy of, and drops them with the client's own.
func (a *app) keepFetching(client *muster.Client) {
	for stale := range client.Stale(context.Background()) {
		value := fetch(context.Background(), client, stale)
		a.mu.Lock()
		if client.Err() == nil {
			a.fetched[stale] = value
		}
		a.mu.Unlock()
	}
}

func (a *app) handleConnection(c muster.Connection) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.reason = ""
	if c.Err != nil {
		a.reason = c.Err.Error()
	} else {
		a.rewatch() // the SDK forgets the users whose Watch has failed
	}
}

func (a *app) addError(err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.errors = append(a.errors, errorView(err))
}

// end stops the app's own work, and returns its client or nil.
func (a *app) end() *muster.Client {
	a.stop()
	<-a.dialed
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.client
}

// startSignOut waits only if there is no client, because the view shows an aborted Dial as closed at once.
func (a *app) startSignOut() {
	if a.end() == nil {
		a.signOut()
	} else {
		go a.signOut()
	}
}

func (a *app) signOut() {
	client := a.end()
	if client == nil {
		a.signOutWithoutClient()
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
	defer cancel()
	_ = client.Bye(ctx) // it closes the client even if it is offline
}

func (a *app) signOutWithoutClient() {
	token, _ := a.getToken(context.Background())
	var claims struct{ App, Sub string }
	_, rest, _ := strings.Cut(token, ".")
	encoded, _, _ := strings.Cut(rest, ".")
	payload, _ := base64.RawURLEncoding.DecodeString(encoded)
	if json.Unmarshal(payload, &claims) != nil {
		return // the token names nobody
	}
	if err := muster.SignOut(a.queue, claims.App, claims.Sub); err != nil {
		a.addError(err)
	}
}

func (a *app) close() {
	if client := a.end(); client != nil {
		client.Close()
	}
}

func (a *app) crash() {
	a.queue.freeze()
	go a.close()
}

func (a *app) show(watch, rooms []string, at json.RawMessage) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.watch, a.rooms, a.at = watch, rooms, at
	if a.client == nil || a.client.Err() != nil {
		return nil
	}
	return a.applyShown()
}

func (a *app) rewatch() {
	select {
	case a.rewatched <- struct{}{}:
	default:
	}
}

// applyShown opens and closes timelines, and has the watches updated. a.mu is held.
func (a *app) applyShown() error {
	a.rewatch()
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
			t, err := a.open(room)
			if err != nil {
				return err
			}
			a.timelines[room] = t
		}
	}
	return nil
}

const unread = `"unread"`

// offsetIn returns 0 unless a position is an offset.
func offsetIn(position json.RawMessage) uint64 {
	offset, _ := strconv.ParseUint(string(position), 10, 64)
	return offset
}

func (a *app) open(room string) (*muster.Timeline, error) {
	o := muster.TimelineOptions{TopLevel: a.threads, At: offsetIn(a.at), AtUnread: string(a.at) == unread}
	return a.client.OpenTimelineWith(room, o)
}

// hear records the entries of all conversations, from the start of each log.
func (a *app) hear(list *muster.ConversationList) {
	for m, err := range list.Messages(a.ctx, func(muster.Conversation) muster.Position { return muster.Position{} }) {
		a.mu.Lock()
		if runs := a.heard[m.Room]; len(runs) > 0 && runs[len(runs)-1][1]+1 == m.Offset {
			runs[len(runs)-1][1]++
		} else if err == nil {
			a.heard[m.Room] = append(runs, [2]uint64{m.Offset, m.Offset})
		}
		a.mu.Unlock()
	}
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
			if err != nil && a.ctx.Err() == nil && client.Err() == nil {
				a.addError(err)
			}
		}
		watched = slices.Clone(wanted)
	}
}

// move starts loading a page or jumping. It ignores errors, because the view has the room's.
func (a *app) move(r request) {
	a.mu.Lock()
	t := a.timelines[r.Room]
	a.mu.Unlock()
	switch {
	case t == nil:
	case r.Op == "older":
		go func() { _ = t.LoadOlder(a.ctx) }()
	case r.Op == "newer":
		go func() { _ = t.LoadNewer(a.ctx) }()
	case r.Time != 0:
		go func() { _, _ = t.JumpToTime(a.ctx, time.UnixMilli(r.Time)) }()
	case string(r.To) == unread:
		go func() { _, _ = t.JumpToUnread(a.ctx) }()
	default:
		go func() { _ = t.Jump(a.ctx, offsetIn(r.To)) }()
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
