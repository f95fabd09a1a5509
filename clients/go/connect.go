package muster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"muster/clients/wire"
)

// declaration records the state that one connect command declared, so that catchUp can send what is missing.
type declaration struct {
	token      identity // whom the token names
	watch      []string // all watched users
	inConnect  int      // how many of them fit in the connect command
	rooms      []*RoomOptions
	inactive   bool
	background bool
	lastInput  time.Time // the last input that the command reports
	snapshot   *snapshot
	sync       *syncRequest // nil without a conversation list
}

// connect starts or resumes the session on s, or on a new socket if s is nil. On success, the socket has become the
// client's current one.
func (c *Client) connect(ctx context.Context, s *socket) (*socket, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, c.o.Timeout, errors.New("muster: connect timed out"))
	defer cancel()
	token, err := c.connectToken(ctx)
	if err != nil {
		return nil, err
	}
	if c.isSomeoneElse(identityOfToken(token)) {
		return nil, ErrUserChanged
	}
	if s == nil {
		if s, err = c.dial(ctx); err != nil {
			return nil, err
		}
	}
	d, cmd := c.buildConnect(token)
	c.addSync(d, cmd.GetConnect())
	adopted := false
	var unusable error  // why the client must end the session that the server has started
	var revision uint32 // of that server
	var signOutKey string
	err = s.start(ctx, cmd, func(r *wire.Reply) bool {
		answer := r.GetConnect()
		if !adopted {
			if unusable = c.checkSession(answer); unusable != nil {
				revision = answer.GetRevision()
				return true
			}
			adopted = true
			signOutKey = answer.GetSignOutKey()
			c.adoptSocket(s, d, answer)
		}
		d.snapshot.applyPart(answer.GetPresences(), answer.GetPending(), answer.GetDone())
		c.applyEnterReplies(answer.GetRooms())
		if c.outbox != nil {
			c.outbox.applyPush(answer.GetOutbox())
		}
		return answer.GetDone()
	}).wait(ctx)
	rejected := err == nil && unusable != nil
	if rejected {
		err = unusable
		s.signOut(ctx, revision)
	}
	if err == nil && d.sync != nil && !c.dialed {
		err = d.sync.awaitPages(ctx)
	}
	if err != nil {
		if ctx.Err() != nil && !rejected {
			err = context.Cause(ctx)
		}
		awaitCloseCode(ctx, s, err)
		s.drop(err)
		<-s.done
		if !adopted {
			c.markClaimsLost() // the server may have started a new session whose reply was lost
		}
		c.retireSocket(s)
		if errors.Is(err, errLost) {
			err = s.err
		}
		if closedWith(err, wire.CloseRevoked) && c.Session().User == "" { // otherwise the client is about to stop
			storeErr := errors.Join(c.queue.discardStored(d.token), c.login.stored.deleteLogin(d.token))
			if storeErr != nil {
				c.report(storeErr)
			}
		}
		return nil, err
	}
	c.dialed = true
	c.lifecycle.forgetResume()
	c.background.Go(func() { c.checkAfterSleep(s) })
	c.background.Go(func() { _ = completeSignOuts(s.ctx, c.url, c.o) }) // the next connect continues
	c.catchUp(s, d)
	c.login.setKey(signOutKey)
	c.reportConnection(Connection{Up: true, Session: c.Session()})
	c.mu.Lock()
	if c.renewable() && !c.expires.IsZero() {
		c.background.Go(func() { c.keepTokenFresh(s) })
	}
	c.mu.Unlock()
	return s, nil
}

// checkSession returns why the client cannot use the session of a connect reply, or nil.
func (c *Client) checkSession(answer *wire.ConnectReply) error {
	if answer.GetRevision() < wire.Revision {
		return ErrServerTooOld
	}
	if c.identity().contradicts(identity{answer.GetApp(), answer.GetUser()}) {
		return ErrUserChanged
	}
	return nil
}

// awaitCloseCode adds the close code that follows to the rejection of a connect. Only it tells a revoked token from any
// other bad one.
func awaitCloseCode(ctx context.Context, s *socket, err error) {
	if refused, ok := err.(*Error); ok && !refused.Retryable && refused.Code != wire.CodeTokenExpired {
		sleep(ctx, shortTimeout, s.done)
		if isDone(s.done) && closedWith(s.err, wire.CloseRevoked) {
			refused.closed = s.err
		}
	}
}

// signOutRevision is the first revision with Bye.SignOut. A server of 0.6 rejects that field from a strict client.
const signOutRevision = 5

// signOut ends a session that the application did not ask for.
func (s *socket) signOut(ctx context.Context, revision uint32) {
	ctx, cancel := context.WithTimeout(ctx, shortTimeout)
	defer cancel()
	bye := &wire.Bye{}
	if revision >= signOutRevision {
		bye.SignOut = new(false) // that user may be signed in elsewhere on this device
	}
	_ = s.start(ctx, &wire.Command{Method: &wire.Command_Bye{Bye: bye}}, ignoreReply).wait(ctx)
}

func (c *Client) buildConnect(token string) (*declaration, *wire.Command) {
	d := &declaration{token: identityOfToken(token), watch: c.view.watched()}
	if !c.bare {
		d.inConnect = len(firstChunk(d.watch))
	}
	d.snapshot = c.view.snapshot(d.watch[:d.inConnect])
	c.mu.Lock()
	defer c.mu.Unlock()
	c.attempt = max(c.attempt+1, uint64(time.Now().UnixMilli()))
	d.inactive, d.lastInput, d.background = c.inactive, c.lastInput, c.lifecycle.inBackground()
	idle := uint64(max(c.idle(), 0).Milliseconds())
	connect := &wire.Connect{
		Token: token, DeviceId: c.device, Class: wire.ParseDeviceClass(c.o.Class), SessionId: c.session.ID,
		Attempt: c.attempt, IdleMs: &idle, Away: c.away || d.background, Watch: d.watch[:d.inConnect],
		Inactive: c.inactive, Client: c.o.Name, Contacts: c.o.Contacts, Alerts: c.o.OnAlert != nil,
		Resends: new(false), Strict: c.o.Strict, Revision: wire.ServerRevision,
	}
	if c.lastInput.IsZero() {
		connect.IdleMs = nil
		connect.Away = true
	}
	if c.o.Grace != nil {
		connect.GraceMs = new(uint64(max(*c.o.Grace, 0).Milliseconds()))
	}
	if c.outbox != nil {
		connect.Outbox = c.outbox.connectPosition()
	}
	bytes := 0
	for _, name := range slices.Sorted(maps.Keys(c.rooms)) {
		o := c.rooms[name].options()
		enter := o.enter()
		bytes += len(enter.AppendJSON(nil)) + 1
		if c.bare || bytes > roomBytes || len(d.rooms) == wire.MaxRooms {
			break // catchUp enters the remaining rooms
		}
		d.rooms = append(d.rooms, o)
		connect.Rooms = append(connect.Rooms, enter)
	}
	return d, &wire.Command{Method: &wire.Command_Connect{Connect: connect}}
}

// addSync makes a connect command sync the conversation list, if the frame has space for that.
func (c *Client) addSync(d *declaration, connect *wire.Connect) {
	if c.list == nil {
		return
	}
	d.sync = c.list.newSync()
	const envelope = 64 // the command's ID and the keys around both messages
	if len(connect.AppendJSON(nil))+len(d.sync.first.AppendJSON(nil))+envelope <= wire.MaxFrame {
		connect.Sync = d.sync.first
	}
}

func (c *Client) idle() time.Duration {
	if c.o.Idle != nil {
		return c.o.Idle()
	}
	return time.Since(c.lastInput)
}

// adoptSocket makes s the client's socket. It runs in the reading goroutine of s, before anything that follows the
// connect reply is handled.
func (c *Client) adoptSocket(s *socket, d *declaration, answer *wire.ConnectReply) {
	s.setMaxSilence(cmp.Or(millis(answer.GetPingMs()), defaultPing)+pingSlack, true)
	s.expectBeats(time.Duration(answer.GetBeatMs())*time.Millisecond, c.isInactive)
	if !answer.GetResumed() {
		c.markClaimsLost()
	}
	c.pace.setLimits(answer.GetLimits())
	if c.list == nil { // nothing will tell which saved windows have changed
		c.saved.clear()
	}
	c.mu.Lock()
	old := c.socket
	c.socket = s
	if old != nil {
		close(old.retired)
	} else {
		close(c.up)
	}
	c.app = answer.GetApp()
	c.subNamesUser = d.token.user == answer.GetUser()
	c.session = Session{
		ID: answer.GetSessionId(), User: answer.GetUser(), Device: c.device, Node: answer.GetNode(),
		Resumed: answer.GetResumed(),
	}
	c.serverClock, c.serverClockAt, c.clockOffset = instant(answer.GetServerAt()), time.Now(), 0
	if !c.serverClock.IsZero() {
		c.clockOffset = time.Until(c.serverClock)
	}
	c.setExpiry(answer.GetExpAt())
	c.denied = nil
	c.mu.Unlock()
	c.stale.mark("", userSubjects...)
	c.eachThreadList((*UnreadThreadList).invalidate)
	c.view.adopt(s, d.snapshot)
	c.profiles.watchOn(s, c.list != nil)
	if c.list != nil {
		d.sync = c.list.startSync(s, d.sync, answer.GetSync())
	}
	if answer.GetSelf() != nil {
		c.reconcileClaims(answer.GetSelf())
		c.applySelf(answer.GetSelf())
	}
}

// catchUp sends the state that did not fit in the connect command, or that has changed since it was built.
func (c *Client) catchUp(s *socket, d *declaration) {
	declared := map[string]bool{}
	for _, id := range d.watch[:d.inConnect] {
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
		part := firstChunk(add)
		add = add[len(part):]
		c.retryOnOr(s, func() (*wire.Command, func(*wire.Reply) bool) {
			return c.watchCommand(c.view.stillWatched(part))
		}, func(err *Error) { c.watchRefused(part, err) })
	}
	if removed := slices.Sorted(maps.Keys(declared)); len(removed) > 0 {
		c.retryOn(s, func() (*wire.Command, func(*wire.Reply) bool) { return c.unwatchCommand(removed), ignoreReply })
	}
	c.mu.Lock()
	inactive, input := c.inactive, c.lastInput.After(d.lastInput)
	var entered []*Room
	for _, name := range slices.Sorted(maps.Keys(c.rooms)) {
		if r := c.rooms[name]; !slices.Contains(d.rooms, r.options()) {
			entered = append(entered, r)
		}
	}
	c.mu.Unlock()
	for _, r := range entered {
		r.markMissed() // if the enter is rejected, readers find out by fetching the log
		c.retryOnOr(s, r.command, r.enterRefused)
	}
	for _, id := range c.claimsToRestore() {
		c.retryOnOr(s, func() (*wire.Command, func(*wire.Reply) bool) { return c.setAgain(id) }, func(err *Error) {
			c.report(fmt.Errorf("muster: cannot restore the claim %s: %w", id, err))
		})
	}
	for _, o := range d.rooms {
		if c.Room(o.Room) == nil {
			c.background.Go(func() { _ = c.leave(c.ctx, o.Room) })
		}
	}
	if input || d.background != c.lifecycle.inBackground() {
		s.post(s.ctx, c.activityCommand().AppendJSON(nil))
	}
	if inactive != d.inactive {
		s.post(s.ctx, (&wire.Command{
			Method: &wire.Command_ClientState{ClientState: &wire.ClientState{Inactive: inactive}},
		}).AppendJSON(nil))
	}
}

// watchRefused handles the rejection of a watch that the client has sent by itself. It is sent again after a connect.
func (c *Client) watchRefused(users []string, err *Error) {
	c.report(fmt.Errorf("muster: cannot watch %d users: %w", len(users), err))
	if err.Code == wire.CodePermissionDenied {
		c.view.fail(err)
	}
}

// roomBytes is the space reserved for rooms in a connect command.
const roomBytes = 12 << 10

// firstChunk returns the longest prefix of ids that fits in one frame.
func firstChunk(ids []string) []string {
	const most = wire.MaxFrame - roomBytes - 12<<10 // leaves space for a token of up to 8 KiB
	bytes := 0
	for i, id := range ids {
		bytes += len(id) + strings.Count(id, `"`) + strings.Count(id, `\`) + 3
		if i == wire.MaxWatch || bytes > most {
			return ids[:i]
		}
	}
	return ids
}

// watchCommand returns the command that watches one chunk of users, and the handler that applies its reply.
func (c *Client) watchCommand(ids []string) (*wire.Command, func(*wire.Reply) bool) {
	if len(ids) == 0 {
		return nil, nil
	}
	return &wire.Command{Method: &wire.Command_Watch{Watch: &wire.Watch{Add: ids}}}, c.view.snapshot(ids).applyReply
}

// unwatchCommand returns the command that unwatches users, except for those who are watched again by now. It returns
// nil if none remain.
func (c *Client) unwatchCommand(ids []string) *wire.Command {
	if ids = c.view.unwanted(ids); len(ids) == 0 {
		return nil
	}
	return watchRemove(ids)
}

func watchRemove(ids []string) *wire.Command {
	return &wire.Command{Method: &wire.Command_Watch{Watch: &wire.Watch{Remove: ids}}}
}

func (c *Client) applyEnterReplies(list []*wire.RoomEnterReply) {
	for _, answer := range list {
		if room := c.Room(answer.GetRoom()); room != nil {
			room.applyEnterReply(answer)
		}
	}
}

// retryOn sends an internal command on s in the background. It retries until the server accepts the command or rejects
// it permanently, or until s is retired. command returns nil when it is no longer needed.
func (c *Client) retryOn(s *socket, command func() (*wire.Command, func(*wire.Reply) bool)) {
	c.retryOnOr(s, command, func(err *Error) { c.o.Logger.Warn("muster: the server rejected a command", "error", err) })
}

// retryOnOr is like retryOn, but calls rejected if the server rejects the command permanently.
func (c *Client) retryOnOr(s *socket, command func() (*wire.Command, func(*wire.Reply) bool), rejected func(*Error)) {
	send := func() *call {
		cmd, on := command()
		if cmd == nil {
			c.pace.skip()
			return nil
		}
		return s.start(s.ctx, cmd, on)
	}
	var inFlight *call
	if c.pace.enterNow() { // send synchronously if possible, to keep commands in order
		if inFlight = send(); inFlight == nil {
			return
		}
	}
	c.background.Go(func() {
		for n := 0; ; n++ {
			if inFlight == nil {
				if !c.pace.enter(s.ctx, s.retired) {
					return
				}
				if inFlight = send(); inFlight == nil {
					return
				}
			}
			err := inFlight.wait(s.ctx)
			inFlight = nil
			limited := c.pace.leave(err)
			var refused *Error
			if !errors.As(err, &refused) {
				return
			}
			if !refused.Retryable {
				rejected(refused)
				return
			}
			c.reportIfLasting(n+1, err)
			if !limited && !sleep(s.ctx, c.o.Backoff.random(n, refused.RetryAfter), s.retired) {
				return
			}
		}
	})
}
