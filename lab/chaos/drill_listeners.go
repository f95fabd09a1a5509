package chaos

import "time"

// The listeners of a drill send nothing, and watch the speaker, whose status keeps changing. The time between two
// changes that a listener sees is a wait like that of a sender.
const (
	speaker     = "speaker"
	updateEvery = 500 * time.Millisecond
)

// recordStatus records that a watcher's app shows a user's status text.
func (h *drillHistory) recordStatus(watcher, user, text string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	r := h.residents[watcher]
	if user != speaker || text == "" || text == r.update || h.deaf {
		return
	}
	r.update = text
	h.endWait(watcher, r)
}

// endWait records a listener's wait since the previous update, and starts the next.
func (h *drillHistory) endWait(listener string, r *residentState) {
	now := h.now()
	if r.heardAt > 0 {
		h.requests = append(h.requests, request{user: listener, listen: true, call: r.heardAt, ret: now, served: true})
		if now-r.heardAt > updateEvery+noticeableDelay {
			h.notef("%s has heard nothing for %v", listener, inMs(now-r.heardAt))
		}
	}
	r.heardAt = now
}

// addListener makes a resident a listener, whose first wait starts now.
func (h *drillHistory) addListener(user string) {
	h.withLock(func() { h.endWait(user, h.residents[user]) })
}

// endListening ends all waits, so that a listener who never hears again has a long one.
func (h *drillHistory) endListening() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.deaf = true
	for user, r := range h.residents {
		if r.heardAt > 0 {
			h.endWait(user, r)
		}
	}
}
