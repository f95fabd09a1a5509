package chaos

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"
)

// place is where a user can be shown as present.
type place string

const (
	inPresence place = "presence"
	inRoom     place = "room"
	inLobby    place = "lobby"
)

// webhook is the watcher that stands for the backend.
const webhook = "the webhook"

type viewKey struct {
	watcher, user string
	place         place
}

// sighting is a change in whether a watcher is shown a resident.
type sighting struct {
	viewKey
	at      time.Duration
	present bool
	reason  string
}

func (s sighting) String() string {
	return fmt.Sprintf("%s saw %s gone from the %s (%s)", s.watcher, s.user, s.place, cmp.Or(s.reason, "no reason"))
}

// residentState is the truth about a resident.
type residentState struct {
	connected    bool
	node         string
	reconnects   []time.Duration
	left         time.Duration // when the drill closed their app; 0 if they have stayed
	onDisconnect func()

	update  string        // the latest that a listener has received
	heardAt time.Duration // when
}

// request is the wait of a sender for one message, of a visitor for their whole visit, or of a listener for the next
// update.
type request struct {
	user       string
	visit      bool
	listen     bool
	call, ret  time.Duration
	served     bool
	firstError error
}

// clusterReading is one response to GET /v1/cluster.
type clusterReading struct {
	asked  string
	at     time.Duration
	blamed map[string]string // the cause for each node that is shown as sick or lost
	led    map[string]int    // the number of shards that each node leads
}

// note is a line of the timeline.
type note struct {
	at   time.Duration
	text string
}

// drillHistory records what the users, the backend and the operator see in a drill. It is safe for concurrent use.
type drillHistory struct {
	now func() time.Duration

	mu        sync.Mutex
	judging   bool // the setup is over
	deaf      bool // the updates have ended
	residents map[string]*residentState
	shown     map[viewKey]sighting // the latest change of each view
	wrong     []sighting           // of residents as gone who had not left
	requests  []request
	readings  []clusterReading
	notes     []note

	lastMoveFrom map[string]time.Duration // by node: the last time that a resident who was on it reconnected
}

func newDrillHistory(now func() time.Duration) *drillHistory {
	return &drillHistory{
		now: now, residents: map[string]*residentState{}, shown: map[viewKey]sighting{},
		lastMoveFrom: map[string]time.Duration{},
	}
}

func (h *drillHistory) withLock(f func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	f()
}

func (h *drillHistory) notef(format string, args ...any) {
	h.notes = append(h.notes, note{h.now(), fmt.Sprintf(format, args...)})
}

func (h *drillHistory) startJudging() { h.withLock(func() { h.judging = true }) }

func (h *drillHistory) addResident(user string) {
	h.withLock(func() { h.residents[user] = &residentState{onDisconnect: func() {}} })
}

func (h *drillHistory) resident(user string) (r residentState) {
	h.withLock(func() { r = *h.residents[user] })
	return r
}

func (h *drillHistory) recordConnection(user string, up bool, node, reason string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	r := h.residents[user]
	if r == nil || r.left > 0 {
		return
	}
	r.connected = up
	if !up {
		h.notef("%s is disconnected: %s", user, reason)
		r.onDisconnect()
		return
	}
	h.notef("%s is connected to %s", user, node)
	if h.judging {
		r.reconnects = append(r.reconnects, h.now())
		h.lastMoveFrom[r.node] = h.now()
	}
	r.node = node
}

// awaitDisconnect waits until a resident is disconnected or ctx ends.
func (h *drillHistory) awaitDisconnect(ctx context.Context, user string) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	h.withLock(func() { h.residents[user].onDisconnect = cancel })
	if h.resident(user).connected {
		<-ctx.Done()
	}
}

func (h *drillHistory) recordDeparture(user string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.residents[user].left = h.now()
	h.notef("%s really leaves", user)
}

func (h *drillHistory) hasLeft(user string) bool {
	return h.residents[user] != nil && h.residents[user].left > 0
}

func (h *drillHistory) recordSighting(k viewKey, present bool, reason string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	last, known := h.shown[k]
	unchanged := known && last.present == present
	if unchanged || h.residents[k.user] == nil || h.hasLeft(k.watcher) {
		return
	}
	s := sighting{viewKey: k, at: h.now(), present: present, reason: reason}
	h.shown[k] = s
	switch {
	case !h.judging:
	case present && known:
		h.notef("%s saw %s back in the %s", k.watcher, k.user, k.place)
	case !present && !h.hasLeft(k.user):
		h.wrong = append(h.wrong, s)
		h.notef("WRONG: %v", s)
	case !present && known:
		h.notef("%v", s)
	}
}

// showsAll reports whether the users are all shown to each other and to the backend.
func (h *drillHistory) showsAll(users []string, roomsOnly bool) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, user := range users {
		for _, watcher := range without(users, []string{user}) {
			online := roomsOnly || h.shown[viewKey{watcher, user, inPresence}].present
			if !online || !h.shown[viewKey{watcher, user, inRoom}].present {
				return false
			}
		}
		if !h.shown[viewKey{webhook, user, inPresence}].present {
			return false
		}
	}
	return true
}

func (h *drillHistory) recordRequest(r request) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.requests = append(h.requests, r)
	if r.ret-r.call > noticeableDelay {
		h.notef("%s has waited %v (first error: %v)", r.user, inMs(r.ret-r.call), r.firstError)
	}
}

func (h *drillHistory) recordReading(r clusterReading) {
	h.withLock(func() { h.readings = append(h.readings, r) })
}

// timeline lists what happened, with times relative to the start of the fault.
func (h *drillHistory) timeline(f faultSpan) (text []byte) {
	h.mu.Lock()
	defer h.mu.Unlock()
	began := time.Now().Add(f.From - h.now()).Format(time.RFC3339Nano)
	notes := append(slices.Clone(h.notes), note{f.From, label(f) + " at " + began}, note{f.To, "repaired"})
	last := map[string]clusterReading{}
	for _, r := range h.readings {
		if !maps.Equal(last[r.asked].blamed, r.blamed) {
			notes = append(notes, note{r.at, fmt.Sprintf("%s shows as sick: %v", r.asked, r.blamed)})
		}
		last[r.asked] = r
	}
	slices.SortStableFunc(notes, func(a, b note) int { return cmp.Compare(a.at, b.at) })
	for _, n := range notes {
		text = fmt.Appendf(text, "%8.2f s  %s\n", (n.at - f.From).Seconds(), n.text)
	}
	return text
}
