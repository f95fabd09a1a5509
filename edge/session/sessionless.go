package session

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"net"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/auth"
	"muster/edge/feature/watch"
	"muster/edge/request"
	"muster/edge/transport/conn"
)

const (
	sessionlessID      = 1                                               // replaces the command's own ID while it runs
	sessionlessTimeout = publishTimeout*time.Millisecond + 5*time.Second // longer than any command takes
)

// BackendAddr is the address of a command that the backend sends with a user's own rights.
const BackendAddr = "backend"

// RunSessionless runs one command for a client that has no session, and blocks until it is answered. The command gets
// a socket of its own. That socket is never attached, so nobody sees the user come online. device may be empty.
func (d *Dispatcher) RunSessionless(addr string, claims *auth.Claims, device string,
	c *wire.Command, unknown []wire.UnknownField) (*wire.Reply, *wire.Error) {
	device = cmp.Or(device, claims.Device)
	if bad := d.checkSessionless(claims, device); bad != nil {
		return nil, bad.Wire()
	}
	s, busy := d.conns.NewSocket(addr)
	if busy != nil {
		return nil, busy
	}
	s.Set(conn.Sessionless, true)
	d.initSession(s, &wire.Connect{DeviceId: device, IdleMs: new(uint64)}, claims)
	user, id := conn.UserKey{App: claims.App, ID: claims.User}, c.Id
	d.conns.PinUser(user)
	events, ok := s.OpenPipe()
	defer s.Lost(nil)
	events.SetReadDeadline(time.Now().Add(sessionlessTimeout))
	c.Id = sessionlessID
	if ok && s.JoinUser(user, conn.Live) {
		s.HandleCommand(c, unknown, nil)
	}
	r := awaitReply(events)
	r.Id = id
	return r, r.GetError()
}

// checkSessionless applies the checks of connect that concern the caller.
func (d *Dispatcher) checkSessionless(claims *auth.Claims, device string) *request.Fault {
	switch {
	case device != "" && !wire.ValidID(device):
		return request.Bad("device_id: must match [A-Za-z0-9._@+=-]{1,128}")
	case claims.Device != "" && !wire.OfDevice(device, claims.Device):
		return request.Denied("the token is for another device")
	}
	return request.User(claims.User).In("token")
}

// prepareSessionless asks the user's shard for what a session learns when it attaches: that its token is not revoked,
// and which fields the user hides and so may not see of others. It rejects the command and returns false on failure.
func (d *Dispatcher) prepareSessionless(s *conn.Socket, c *wire.Command) bool {
	if bad := request.WithoutSession(d.caller(s), c); bad != nil {
		s.Reject(c.Id, bad.Wire())
		return false
	}
	u, st := s.User, stateOf(s)
	bearer := &link.Bearer{User: u.Key.ID, Jti: st.tokenID, Iat: st.issuedAt, Guest: st.guestMs() != 0}
	ask := &link.Ask{App: u.Key.App, What: &link.Ask_Bearer{Bearer: bearer}}
	reply, _ := d.hubs.Call(context.Background(), &link.Up{Shard: u.Shard, Body: &link.Up_Ask{Ask: ask}})
	if err := request.SocketRefusal(reply); err != nil {
		d.rejectBearer(s, c, err)
		return false
	}
	d.home(s).hub.Send(func() {
		if self := reply.GetAnswer().GetSelf(); !slices.ContainsFunc(u.Sockets(), attached) { // else it is known
			watch.InitHidden(u, self.GetHidden())
			userOf(u).invisible, userOf(u).standing = self.GetInvisible(), self.GetStanding()
		}
	})
	return true
}

// rejectBearer answers a command whose user's shard has not accepted its token. A backend may be retrying a write from
// before a ban, so it gets the outcome that the command's owner has recorded. A banned client must not reach the owner,
// because a repeated reply can include the room's current state.
func (d *Dispatcher) rejectBearer(s *conn.Socket, c *wire.Command, err *wire.Error) {
	isBannedRelay := s.Addr == BackendAddr && wire.Code(err.Code) == wire.CodeBanned
	if !isBannedRelay || request.Of(c).Check(d.caller(s), c) != nil {
		s.Reject(c.Id, err)
		return
	}
	sv := d.home(s)
	sv.hub.Send(func() { sv.rejectThroughOwner(s, c, err) })
}

// awaitReply reads events until the command is answered, and merges the parts of the reply.
func awaitReply(events net.Conn) *wire.Reply {
	all, lines := new(wire.Reply), bufio.NewScanner(events)
	lines.Buffer(nil, wire.MaxReply)
	for lines.Scan() {
		r := new(wire.Reply)
		if wire.Decode(bytes.TrimPrefix(lines.Bytes(), []byte("data: ")), r) != nil || r.Id != sessionlessID {
			continue
		}
		proto.Merge(all, r)
		if r.GetQuery() == nil || r.GetQuery().Done {
			return all
		}
	}
	unknown := wire.CodeMoving.Error("the command may or may not have been applied", request.RetryDelay)
	return &wire.Reply{Body: &wire.Reply_Error{Error: unknown}}
}
