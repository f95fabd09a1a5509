package edge

import (
	"cmp"
	"slices"
	"time"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/auth"
	"muster/edge/publish"
	"muster/edge/request"
)

// reply answers a command that asked for an answer.
func (s *socket) reply(r *wire.Reply) {
	if r.Id != 0 {
		s.send(r)
	}
}

// dispatch answers what concerns this socket alone, and gives the rest to the home hub.
// It runs in the reading goroutine.
func (s *socket) dispatch(c *wire.Command) {
	if c.GetConnect() != nil {
		s.close(closeAlready)
		return
	}
	line := request.Of(c)
	var claims auth.Claims
	if s.caps != nil {
		claims.Caps = *s.caps
	}
	for _, name := range append([]string{line.Name}, request.Implied(c)...) {
		if !claims.Allows(name, s.edge.cfg.ClientRooms) {
			s.refuse(c.Id, wire.CodePermissionDenied, "the token does not allow "+name, 0)
			return
		}
	}
	if bad := cmp.Or(line.Check(s.caller(), c), s.confined().Check(s.caller(), c)); bad != nil {
		s.refuse(c.Id, bad.Code, bad.Message, bad.Retry)
		return
	}
	if answer := alone[line.Name]; answer == nil || answer(s, c) {
		s.home().tell(s.commanding(c))
	}
}

// alone has the commands that concern a socket alone, by their names in request.Table. true: the hub goes on with it.
var alone = map[string]func(*socket, *wire.Command) bool{
	"refresh":      (*socket).commandRefresh,
	"bye":          (*socket).commandBye,
	"ping":         (*socket).commandPing,
	"activity":     (*socket).commandActivity,
	"client_state": (*socket).commandState,
}

func (s *socket) commandPing(c *wire.Command) bool {
	at := uint64(s.edge.unix(s.edge.clock()))
	s.reply(&wire.Reply{Id: c.Id, Body: &wire.Reply_Ping{Ping: &wire.PingReply{ServerAt: at}}})
	return false
}

func (s *socket) commandBye(c *wire.Command) bool {
	s.reply(request.Of(c).Done(c))
	s.bye()
	return false
}

func (s *socket) commandActivity(c *wire.Command) bool {
	if c.GetActivity().Away {
		return true
	}
	if s.input(s.edge.clock()) {
		s.home().tell(&inputNotice{s})
	}
	s.reply(request.Of(c).Done(c))
	return false
}

func (s *socket) commandState(c *wire.Command) bool {
	inactive := c.GetClientState().Inactive
	s.set(isInactive, inactive)
	if !inactive {
		s.wake(^uint64(0))
	}
	return true
}

// commandRefresh replaces the token of a live session.
func (s *socket) commandRefresh(c *wire.Command) bool {
	claims, ok := s.verify(c.Id, c.GetRefresh().Token)
	switch {
	case !ok:
	case claims.User != s.user.key.User || claims.App != s.user.key.App:
		s.refuse(c.Id, wire.CodePermissionDenied, "the token is for another user", 0)
	case claims.Device != "" && !wire.OfDevice(s.session.device, claims.Device):
		s.refuse(c.Id, wire.CodePermissionDenied, "the token is for another device", 0)
	case (claims.Only == nil) != (s.only == nil) || !slices.Equal(claims.Only, s.confined()):
		s.refuse(c.Id, wire.CodeTokenExpired, "the token is restricted to different rooms; reconnect with it", 0)
		s.close(closeTokenExpired) // what the session has entered and watches was allowed by the one before
	case claims.Guest != 0 && !s.edge.cfg.AnyUser():
		s.refuse(c.Id, wire.CodeNotReady, request.NotUpgraded("token: guest_ms").Message, request.Upgrading)
	default:
		s.allow(&claims)
		s.home().tell(&renewed{s: s, id: c.Id, claims: &claims, exp: expiry(&claims)})
	}
	return false
}

// command runs a command in its home hub. What comes before connect was answered waits for it.
func (h *hub) command(s *socket, c *wire.Command) {
	if o := h.openers[s.conn]; o != nil {
		if len(o.waiting) == maxWaiting {
			s.refuse(c.Id, wire.CodeNotReady, "connect has not completed yet", retryMoving)
			return
		}
		o.waiting = append(o.waiting, c)
		return
	}
	if s.phase() >= closing || s.holdBack(c) {
		return
	}
	line := request.Of(c)
	at := h.inputIn(line, c)
	if s.user.invisible { // a status may show the user again: at once as it is then
		h.input(s, at)
	}
	var bad *request.Fault
	if answer := h.answers[line.Name]; answer != nil {
		bad = answer(s, c)
	} else {
		newSocketCommand(h, s, c).forward()
	}
	if bad != nil {
		s.refuse(c.Id, bad.Code, bad.Message, bad.Retry)
		return
	}
	h.input(s, at)
}

// inputIn is when a person gave the input that a command stands for, in clock ms; 0: it is none.
func (h *hub) inputIn(line *request.Command, c *wire.Command) int64 {
	if at := line.Input(c); at != 0 {
		return min(at-h.edge.wall.Load(), h.edge.clock())
	}
	return 0
}

// input brings a device back whose user has done something, unless that was too long ago.
func (h *hub) input(s *socket, at int64) {
	if at != 0 && at > s.active.Load() && at+h.edge.cfg.IdleAfter.Milliseconds() > h.edge.clock() {
		if s.input(at) {
			h.gaveInput(s)
		}
	}
}

// caller is the client of a socket.
func (s *socket) caller() request.Caller {
	cfg := &s.edge.cfg
	return request.Caller{
		App: s.user.key.App, User: s.user.key.User, Device: s.session.device,
		AnyUser: cfg.AnyUser, Watches: cfg.MaxWatches, Subscription: cfg.Subscription,
		Sessionless: s.has(isSessionless),
	}
}

// answers are the commands that are answered here, by their names in request.Table. All others are a question to the user's core.
type answers map[string]func(*socket, *wire.Command) *request.Fault

func (h *hub) answering() answers {
	return answers{
		"activity": h.commandAway, "client_state": h.commandState,
		"watch": h.commandWatch, "query": h.commandQuery, "typing": h.commandTyping,
		"room.enter": h.commandEnter, "room.leave": h.commandLeave, "room.window": h.commandWindow,
		"publish": h.commandPublish, "ack": h.commandAck, "conversations": h.commandConversations,
		"histories": h.commandHistories, "lobby.list": h.commandLobbies,
	}
}

func (h *hub) commandAway(s *socket, c *wire.Command) *request.Fault {
	h.setAway(s, true)
	s.reply(request.Of(c).Done(c))
	return nil
}

func (h *hub) commandState(s *socket, c *wire.Command) *request.Fault {
	h.report(s)
	s.reply(request.Of(c).Done(c))
	return nil
}

// asker is caller with what only the session's hub knows.
func (s *socket) asker() request.Caller {
	from := s.caller()
	from.Session, from.Conn, from.Invisible = s.session.id, s.conn, s.user.invisible
	if x := s.session.rare; x != nil {
		from.Attributes = x.attributes
	}
	return from
}

// refusalOf is what a client is told when a core has said no, or nothing in time; nil: it has said yes.
func refusalOf(d *link.Down) *wire.Error {
	acted, answer := d.GetActed(), d.GetAnswer()
	switch {
	case acted == nil && answer == nil:
		return refusal(link.Code_MOVING, "")
	case len(acted.GetRefused()) > 0:
		e := wire.CodeLimitExceeded.Error("exceeds the limit on "+acted.Message, 0)
		e.Users = acted.Refused
		return e
	}
	return request.Refusal(d, refusal)
}

func refusal(c link.Code, message string) *wire.Error {
	code := publish.Refusal(c)
	retry := time.Duration(0)
	if i, _ := code.Info(); code == wire.CodeMoving {
		retry = retryMoved
	} else if i.Retryable {
		retry = retryMoving
	}
	return code.Error(message, retry)
}

// hasDone takes over what the session is to know of what it has changed.
func (h *hub) hasDone(s *socket, a *link.Act) {
	if m := a.GetClaim(); m != nil {
		s.session.hasSet(h.edge.clock(), m)
	}
	if id := a.GetEndClaim(); id != "" {
		s.session.dropClaim(id)
	}
	if a.GetDevice().GetForget() && s.session.rare != nil {
		s.session.rare.read = nil // or an announcement would register it again
	}
}

func (s *socket) refuseWith(id uint64, c link.Code, message string) {
	s.refuseAs(id, refusal(c, message))
}

// commandWatch changes the watch list and answers with a snapshot of what was added.
func (h *hub) commandWatch(s *socket, c *wire.Command) *request.Fault {
	w := c.GetWatch()
	if bad := h.mayWatch(s, w); bad != nil {
		if h.changing[s] == 0 {
			return bad
		}
		s.session.extra().held = []*wire.Command{c} // until the count is known
		return nil
	}
	weight := 1 + len(w.Add)
	h.changing[s] += weight
	s.gathering.Add(1)
	g := &collector{s: s}
	if w.VisibleSet || len(w.Visible) > 0 {
		g.visible = visibleSet(w.Visible)
	}
	g.then = func(h *hub) {
		if c.Id != 0 {
			for _, b := range g.replies(s, func(_ int, p []*wire.Presence, pending []string, done bool) *wire.Reply {
				return &wire.Reply{Id: c.Id, Body: &wire.Reply_Watch{Watch: &wire.WatchReply{Presences: p, Pending: pending, Done: done}}}
			}) {
				s.deliver(b, true)
			}
		}
		if s.gathering.Add(-1) == 0 {
			s.wake(^uint64(0))
		}
		h.watchDone(s, weight)
	}
	g.add()
	if w.Contacts != nil {
		h.setFollowing(s, *w.Contacts, g)
	}
	g.ask(h, watching{add: w.Add, remove: w.Remove, replace: w.Replace})
	g.done(h)
	return nil
}

// commandQuery answers once for users, watched or not.
func (h *hub) commandQuery(s *socket, c *wire.Command) *request.Fault {
	g := &collector{s: s, query: true}
	g.then = func(*hub) {
		for _, b := range g.replies(s, func(_ int, p []*wire.Presence, pending []string, done bool) *wire.Reply {
			return &wire.Reply{Id: c.Id, Body: &wire.Reply_Query{Query: &wire.QueryReply{Presences: p, Pending: pending, Done: done}}}
		}) {
			s.deliver(b, true)
		}
	}
	g.ask(h, watching{add: c.GetQuery().Users})
	return nil
}
