package pusher

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"muster/clients/wire"
	"muster/edge/auth"
)

// user is who a socket has signed in as.
type user struct {
	id        string
	data      string          // user_data, as it was signed
	info      json.RawMessage // its user_info; may be nil
	connected bool            // its session has begun
	watched   map[string]seen
	unnamed   map[string]bool // those of the watchlist of whom the answer to connect has said nothing so far
}

// seen is what a socket was last told of somebody on its watchlist.
type seen struct {
	online  bool
	version []uint64
}

// signIn makes the socket a session of the user whom the application has signed for.
func (c *client) signIn(r params) {
	var data struct {
		ID        userID
		Info      json.RawMessage `json:"user_info"`
		Watchlist []userID
	}
	switch {
	case !c.server.cfg.authorizes(r.Auth, c.id, "", "user", "", r.UserData):
		c.complain(codeUnauthorized, "auth is not a valid signature of this socket_id and user_data")
	case json.Unmarshal([]byte(r.UserData), &data) != nil || !wire.ValidUser(string(data.ID)):
		c.complain(codeUnauthorized, "user_data.id: "+wire.WantUser)
	default:
		claims := &auth.Claims{App: app, User: string(data.ID), Watch: c.watchlist(data.Watchlist)}
		if c.become(claims, r.UserData, data.Info) {
			c.server.cfg.Edge.Connect(c.out, claims, &wire.Connect{DeviceId: c.id, Client: "pusher"})
		}
	}
}

// become gives the socket its user, and reports whether it had none.
func (c *client) become(claims *auth.Claims, data string, info json.RawMessage) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.user == nil:
		c.user = &user{
			id: claims.User, data: data, info: info, watched: map[string]seen{}, unnamed: map[string]bool{},
		}
		for _, id := range claims.Watch {
			c.user.unnamed[id] = true
		}
		return true
	case c.user.id != claims.User:
		c.complain(codeUnauthorized, "this socket has signed in as another user")
	case c.user.connected:
		c.write(c.user.success())
	}
	return false
}

// watchlist is those of the ids that can be watched.
func (c *client) watchlist(ids []userID) (list []string) {
	for _, id := range ids {
		if wire.ValidUser(string(id)) {
			list = append(list, string(id))
		}
	}
	if len(list) > wire.MaxWatch {
		c.complain(codeWatchlist, fmt.Sprintf("only the first %d of the watchlist are watched", wire.MaxWatch))
	}
	return list[:min(len(list), wire.MaxWatch)]
}

func (u *user) success() []byte {
	return frame("pusher:signin_success", "", object{"user_data": u.data})
}

// Translate implements conn.Speaker. Of all that a session is told the protocol has words for its beginning, and for
// who is online. A refusal is followed by the end of the socket, which says why.
func (c *client) Translate(r *wire.Reply) (frames []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.user == nil {
		return nil
	}
	if r.GetConnect() != nil && !c.user.connected {
		c.user.connected, frames = true, c.user.success()
	}
	if events := c.user.see(append(c.user.first(r.GetConnect()), r.GetPush().GetPresence()...)); events != nil {
		frames = append(frames, frame("pusher_internal:watchlist_events", "", object{"events": events})...)
	}
	return frames
}

// first are the views in a part of the answer to connect. Whom no part names is offline.
func (u *user) first(r *wire.ConnectReply) []*wire.Presence {
	views := r.GetPresences()
	for _, p := range views {
		delete(u.unnamed, p.User)
	}
	for _, id := range r.GetPending() {
		delete(u.unnamed, id)
	}
	if r.GetDone() {
		for _, id := range slices.Sorted(maps.Keys(u.unnamed)) {
			views = append(views, &wire.Presence{User: id, State: wire.State_STATE_OFFLINE})
		}
		u.unnamed = nil
	}
	return views
}

// see takes views of users, and returns the events that say what is new.
func (u *user) see(views []*wire.Presence) (events []object) {
	changed := map[bool][]string{}
	for _, p := range views {
		was, known := u.watched[p.User]
		if p.Stale || p.State == wire.State_STATE_UNKNOWN || known && slices.Compare(p.Ver, was.version) < 0 {
			continue
		}
		online := slices.Contains([]wire.State{
			wire.State_STATE_ONLINE, wire.State_STATE_AWAY, wire.State_STATE_DND,
		}, p.State)
		u.watched[p.User] = (seen{online, p.Ver})
		if !known || online != was.online {
			changed[online] = append(changed[online], p.User)
		}
	}
	if ids := changed[true]; ids != nil {
		events = append(events, object{"name": "online", "user_ids": ids})
	}
	if ids := changed[false]; ids != nil {
		events = append(events, object{"name": "offline", "user_ids": ids})
	}
	return events
}
