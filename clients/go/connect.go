package muster

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"muster/clients/wire"
)

// declaration is what one connect asks for.
type declaration struct {
	watch    []string // all of it
	first    int      // how many of watch go into connect itself
	rooms    []*RoomOptions
	inactive bool
	active   time.Time // the last input of which connect tells
	snapshot *snapshot
}

// connect opens a socket and declares the session on it. When it returns without error
// the socket is in use.
func (c *Client) connect(ctx context.Context) (*socket, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, c.o.Timeout, errors.New("muster: connect timed out"))
	defer cancel()
	token, err := c.credential(ctx)
	if err != nil {
		return nil, err
	}
	s, err := dial(ctx, c.url, c.o, c.pace.overload, c.pushed, c.pong)
	if err != nil {
		return nil, err
	}
	d, cmd := c.declare(token)
	adopted, otherUser := false, false
	err = s.start(ctx, cmd, func(r *wire.Reply) bool {
		answer := r.GetConnect()
		if !adopted {
			if user := c.Session().User; user != "" && user != cmp.Or(answer.GetUser(), user) {
				otherUser = true
				return true
			}
			adopted = true
			c.adopt(s, d, answer)
		}
		d.snapshot.part(answer.GetPresences(), answer.GetPending(), answer.GetDone())
		c.roomAnswers(answer.GetRooms())
		if c.outbox != nil {
			c.outbox.take(answer.GetOutbox())
		}
		return answer.GetDone()
	}).wait(ctx)
	if err == nil && otherUser {
		err = ErrUserChanged
	}
	if err != nil {
		if ctx.Err() != nil {
			err = context.Cause(ctx)
		}
		s.drop(err)
		<-s.done
		if !adopted {
			c.claimsLost() // perhaps: only the answer may be lost
		}
		c.lost(s)
		if errors.Is(err, errLost) {
			err = s.err
		}
		return nil, err
	}
	c.helpers.Go(func() { c.checkAfterSleep(s) })
	c.catchUp(s, d)
	c.tell(Connection{Up: true, Session: c.Session()})
	c.mu.Lock()
	if c.renewable() && !c.expires.IsZero() {
		c.helpers.Go(func() { c.renewInTime(s) })
	}
	c.mu.Unlock()
	return s, nil
}

func (c *Client) declare(token string) (*declaration, *wire.Command) {
	d := &declaration{watch: c.view.watched()}
	d.first = len(chunk(d.watch))
	d.snapshot = c.view.snapshot(d.watch[:d.first])
	c.mu.Lock()
	defer c.mu.Unlock()
	c.attempt = max(c.attempt+1, uint64(time.Now().UnixMilli()))
	d.inactive, d.active = c.inactive, c.active
	idle := uint64(max(c.idle(), 0).Milliseconds())
	connect := &wire.Connect{
		Token: token, DeviceId: c.device, Class: wire.ParseDeviceClass(c.o.Class), SessionId: c.session.ID,
		Attempt: c.attempt, IdleMs: &idle, Away: c.away, Watch: d.watch[:d.first],
		Inactive: c.inactive, Client: c.o.Name, Contacts: c.o.Contacts, Conversations: c.o.Conversations,
		Resends: new(false),
	}
	if c.o.Grace != nil {
		connect.GraceMs = new(uint64(max(*c.o.Grace, 0).Milliseconds()))
	}
	if c.outbox != nil {
		connect.Outbox = c.outbox.declare()
	}
	bytes := 0
	for _, name := range slices.Sorted(maps.Keys(c.rooms)) {
		o := c.rooms[name].options()
		enter := o.enter()
		bytes += len(enter.AppendJSON(nil)) + 1
		if bytes > roomBytes || len(d.rooms) == wire.MaxRooms {
			break // catchUp enters the others
		}
		d.rooms = append(d.rooms, o)
		connect.Rooms = append(connect.Rooms, enter)
	}
	return d, &wire.Command{Method: &wire.Command_Connect{Connect: connect}}
}

func (c *Client) idle() time.Duration {
	if c.o.Idle != nil {
		return c.o.Idle()
	}
	return time.Since(c.active)
}

// adopt makes s the client's socket; s's reading goroutine calls it before anything that
// follows connect's answer is looked at.
func (c *Client) adopt(s *socket, d *declaration, answer *wire.ConnectReply) {
	s.believe(cmp.Or(millis(answer.GetPingMs()), usualPing)+pingSlack, true)
	if !answer.GetResumed() {
		c.claimsLost()
	}
	c.mu.Lock()
	old := c.socket
	c.socket = s
	if old != nil {
		close(old.left)
	} else {
		close(c.up)
	}
	c.session = Session{
		ID: answer.GetSessionId(), User: answer.GetUser(), Device: c.device, Node: answer.GetNode(),
		Resumed: answer.GetResumed(),
	}
	c.clock, c.learned, c.ahead = instant(answer.GetServerAt()), time.Now(), 0
	if !c.clock.IsZero() {
		c.ahead = time.Until(c.clock)
	}
	c.setExpiry(answer.GetExpAt())
	c.revision, c.denied = answer.GetRevision(), nil
	c.mu.Unlock()
	c.stale.mark("", userSubjects...)
	c.view.adopt(s, d.snapshot)
	c.profiles.watchOn(s)
	if c.list != nil {
		c.list.connected(s, answer.GetConversations())
	}
	if answer.GetSelf() != nil {
		c.compareClaims(answer.GetSelf())
		c.toldSelf(answer.GetSelf())
	}
}

// catchUp tells s what did not fit into connect, and what has changed since.
func (c *Client) catchUp(s *socket, d *declaration) {
	declared := map[string]bool{}
	for _, id := range d.watch[:d.first] {
		declared[id] = true
	}
	var add []string
	for _, id := range c.view.watched() {
		if !declared[id] {
			add = append(add, id)
		}
		delete(declared, id)
	}
	for len(add) > 0 {
		part := chunk(add)
		add = add[len(part):]
		c.insist(s, func() (*wire.Command, func(*wire.Reply) bool) { return c.watchCommand(c.view.still(part)) })
	}
	if removed := slices.Sorted(maps.Keys(declared)); len(removed) > 0 {
		c.insist(s, func() (*wire.Command, func(*wire.Reply) bool) { return c.unwatchCommand(removed), complete })
	}
	c.mu.Lock()
	inactive, input := c.inactive, c.active.After(d.active)
	var entered []*Room
	for _, name := range slices.Sorted(maps.Keys(c.rooms)) {
		if r := c.rooms[name]; !slices.Contains(d.rooms, r.options()) {
			entered = append(entered, r)
		}
	}
	c.mu.Unlock()
	for _, r := range entered {
		r.tail.miss() // who reads along learns from the log if this is refused
		c.insistOr(s, r.command, r.enterRefused)
	}
	for _, id := range c.claimsToSet() {
		c.insist(s, func() (*wire.Command, func(*wire.Reply) bool) { return c.setAgain(id) })
	}
	for _, o := range d.rooms {
		if c.Room(o.Room) == nil {
			c.helpers.Go(func() { _ = c.leave(c.ctx, o.Room) })
		}
	}
	if input {
		s.post(s.ctx, (&wire.Command{Method: &wire.Command_Activity{Activity: &wire.Activity{}}}).AppendJSON(nil))
	}
	if inactive != d.inactive {
		s.post(s.ctx, (&wire.Command{Method: &wire.Command_ClientState{ClientState: &wire.ClientState{Inactive: inactive}}}).AppendJSON(nil))
	}
}

// roomBytes is how much of a connect its rooms may take.
const roomBytes = 12 << 10

// chunk is the head of ids that fits into one frame.
func chunk(ids []string) []string {
	const most = wire.MaxFrame - roomBytes - 12<<10 // a token has up to 8 KiB
	bytes := 0
	for i, id := range ids {
		bytes += len(id) + strings.Count(id, `"`) + strings.Count(id, `\`) + 3
		if i == wire.MaxWatch || bytes > most {
			return ids[:i]
		}
	}
	return ids
}

// watchCommand asks for the users of one chunk and applies the answer.
func (c *Client) watchCommand(ids []string) (*wire.Command, func(*wire.Reply) bool) {
	if len(ids) == 0 {
		return nil, nil
	}
	return &wire.Command{Method: &wire.Command_Watch{Watch: &wire.Watch{Add: ids}}}, c.view.snapshot(ids).applyReply
}

// unwatchCommand removes those of the users that are not watched again by now. It returns nil if none is left.
func (c *Client) unwatchCommand(ids []string) *wire.Command {
	if ids = c.view.unwanted(ids); len(ids) == 0 {
		return nil
	}
	return watchRemove(ids)
}

func watchRemove(ids []string) *wire.Command {
	return &wire.Command{Method: &wire.Command_Watch{Watch: &wire.Watch{Remove: ids}}}
}

// pushed takes what the server of s says by itself.
func (c *Client) pushed(s *socket, push *wire.Push) {
	c.view.push(s, push.GetPresence())
	c.mu.Lock()
	current := c.socket == s
	room := c.rooms[push.GetRoom().GetRoom()]
	if len(push.GetMessages())+len(push.GetMissed())+len(push.GetExpelled())+len(push.GetConversations()) > 0 {
		c.logPushes++
	}
	for hear := range c.listeners {
		if current {
			(*hear)(push)
		}
	}
	c.mu.Unlock()
	if r := push.GetSessionRevoked(); r != nil {
		c.o.Logger.Warn("muster: the session was revoked", "reason", r.GetReason())
	}
	if !current {
		return
	}
	if room != nil {
		room.push(push.GetRoom())
	}
	for _, m := range push.GetMessages() {
		if r := c.Room(m.Room); r != nil {
			r.applyEntry(m)
		}
	}
	for _, room := range push.GetMissed() {
		if r := c.Room(room); r != nil {
			r.missEntries()
		}
	}
	for _, room := range push.GetExpelled() {
		if r := c.Room(room); r != nil {
			r.expel()
		}
	}
	for _, v := range push.GetConversations() {
		if r := c.Room(v.Room); r != nil && v.Epoch != "" { // else only this user's settings have changed
			r.applyConversation(v)
		}
	}
	c.stale.markPushed(push, c.Room)
	c.profiles.applyPush(push)
	for _, p := range push.GetAppend() {
		if f := c.o.OnPiece; f != nil {
			c.callbacks.run(func() { f(Piece{p.Room, p.Offset, int(p.At), p.Text}) })
		}
	}
	if c.list != nil {
		c.list.push(push)
	}
	if push.GetSelf() != nil {
		c.compareClaims(push.GetSelf())
		c.toldSelf(push.GetSelf())
	}
	if c.outbox != nil {
		c.outbox.take(push.GetOutbox())
	}
	if f := c.o.OnContact; f != nil {
		for _, row := range push.GetContact() {
			changed := contact(row)
			c.callbacks.run(func() { f(changed) })
		}
	}
	c.toldCasts(push.GetCast())
	c.typists.apply(push)
}

func (c *Client) toldSelf(m *wire.Self) {
	me := self(m)
	c.mu.Lock()
	c.self = me
	c.mu.Unlock()
	if f := c.o.OnSelf; f != nil {
		c.callbacks.run(func() { f(me) })
	}
}

func (c *Client) roomAnswers(list []*wire.RoomEnterReply) {
	for _, answer := range list {
		room := c.Room(answer.GetRoom())
		if room == nil {
			continue
		}
		room.answer(answer)
		if answer.GetError() != nil && !answer.GetError().Retryable {
			c.o.Logger.Warn("muster: could not enter", "room", answer.GetRoom(), "error", refusal(answer.GetError()))
		}
	}
}

// insist gives a command of the client's own, in the background, until the server takes
// it, refuses it for good, or s is no longer in use. command returns nil when it is not
// wanted any more.
func (c *Client) insist(s *socket, command func() (*wire.Command, func(*wire.Reply) bool)) {
	c.insistOr(s, command, func(*Error) {})
}

// insistOr is insist, and calls rejected if the server refuses the command for good.
func (c *Client) insistOr(s *socket, command func() (*wire.Command, func(*wire.Reply) bool), rejected func(*Error)) {
	give := func() *call {
		cmd, on := command()
		if cmd == nil {
			c.pace.skip()
			return nil
		}
		return s.start(s.ctx, cmd, on)
	}
	var given *call
	if c.pace.enterNow() { // so that commands keep their order
		if given = give(); given == nil {
			return
		}
	}
	c.helpers.Go(func() {
		for n := 0; ; n++ {
			if given == nil {
				if !c.pace.enter(s.ctx, s.left) {
					return
				}
				if given = give(); given == nil {
					return
				}
			}
			err := given.wait(s.ctx)
			given = nil
			limited := c.pace.leave(err)
			var refused *Error
			if !errors.As(err, &refused) {
				return
			}
			if !refused.Retryable {
				c.o.Logger.Warn("muster: the server rejected a command", "error", err)
				rejected(refused)
				return
			}
			if !limited && !sleep(s.ctx, c.o.Backoff.random(n, refused.RetryAfter), s.left) {
				return
			}
		}
	})
}
