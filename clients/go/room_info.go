package muster

import (
	"context"
	"time"

	"muster/clients/wire"
)

// infoUpdate is one transmission of a room's newest info. All who call EnterRoom before it starts share it.
type infoUpdate struct {
	done     chan struct{}
	accepted bool
}

// updateInfo sends the room's newest info if nothing else has changed, and reports whether the server has accepted it.
// Otherwise the caller must enter the room in full, which also reveals any error.
func (r *Room) updateInfo(ctx context.Context) bool {
	interval := millis(r.c.pace.announced().GetInfoMs())
	r.mu.Lock()
	if interval == 0 || !r.changesOnlyInfo() {
		r.mu.Unlock()
		return false
	}
	if r.nextInfo == nil {
		r.nextInfo = &infoUpdate{done: make(chan struct{})}
		go r.runInfoUpdate(r.nextInfo, interval)
	}
	update := r.nextInfo
	r.mu.Unlock()
	select {
	case <-update.done:
		return update.accepted
	case <-ctx.Done():
		return false
	}
}

// changesOnlyInfo compares the requested options with those under which the session occupies the room. r.mu is held.
func (r *Room) changesOnlyInfo() bool {
	if r.confirmed == nil || !r.loaded || r.err != nil || r.left || r.implicit {
		return false
	}
	if r.o.Info == nil || r.o.SubscribeOnly || r.o.EnterOnly { // with EnterOnly, only replies list the occupants
		return false
	}
	requested, _ := r.enterCommand(r.o)
	confirmed, _ := r.enterCommand(r.confirmed)
	return replaces(requested, confirmed)
}

func (r *Room) runInfoUpdate(update *infoUpdate, interval time.Duration) {
	defer close(update.done)
	r.sendingInfo.Lock()
	defer r.sendingInfo.Unlock()
	c := r.c
	sleep(c.ctx, c.reserveInfoSlot(interval), nil)
	s, err := c.awaitSocket(c.ctx)
	r.mu.Lock()
	r.nextInfo = nil
	o := r.o
	cmd, _ := r.enterCommand(o)
	applies := r.changesOnlyInfo()
	r.mu.Unlock()
	if err != nil || !applies {
		return
	}
	m := cmd.GetRoomEnter()
	m.InfoOnly = true
	ctx, cancel := context.WithTimeout(c.ctx, replyTimeout)
	defer cancel()
	update.accepted = s.start(ctx, cmd, ignoreReply).wait(ctx) == nil
	if update.accepted {
		r.confirmInfo(o, m, c.Session().User)
	}
}

// reserveInfoSlot returns how long to wait before sending an info. All rooms share the rate.
func (c *Client) reserveInfoSlot(interval time.Duration) time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	wait := max(time.Until(c.nextInfo), 0)
	c.nextInfo = time.Now().Add(wait + interval)
	return wait
}

// confirmInfo shows the user's own info at once, as the reply to a full enter would.
func (r *Room) confirmInfo(o *RoomOptions, sent *wire.RoomEnter, user string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.confirmed = o
	if own, listed := r.users[user]; listed {
		own.Info = optionalJSON(sent.Info)
		r.users[user] = own
		r.feeds.notify(user)
	}
}
