package occupancyhost

import (
	"maps"
	"math"
	"slices"
	"time"

	"muster/actors/domain"
	"muster/actors/internal/presencehost"
	"muster/actors/link"
	"muster/actors/occupancy"
	"muster/actors/presence"
	"muster/actors/shard"
	"muster/clients/wire"
)

func roomOf(c *link.RoomCommand) domain.Key { return domain.Key{App: c.GetApp(), ID: c.GetRoom()} }

func (h *Host) handleMessage(m *link.Up, now time.Time) bool {
	switch b := m.GetBody().(type) {
	case *link.Up_Room:
		if code, why := h.routeCommand(m, b.Room, now); code != link.Code_OK {
			h.shard.Reject(m, code, why)
		}
	case *link.Up_OccupantChange:
		h.applyOccupantChange(b.OccupantChange)
	case *link.Up_Typing:
		t := b.Typing
		k := domain.Key{App: t.GetApp(), ID: t.GetRoom()}
		if r := h.rooms.Get(k); r != nil && (!wire.ValidRoom(k.ID) || h.On.ShowsTyping(k, t, now)) {
			r.send(occupancy.Typing{User: t.User, Conn: shard.Sender(m).Conn(t.Conn), Kind: t.Kind, Stop: t.Stop}, nil)
		}
	default:
		return false
	}
	return true
}

// applyOccupantChange searches all rooms, which is affordable because the message follows only a failure.
func (h *Host) applyOccupantChange(m *link.OccupantChange) {
	for k, r := range h.rooms.All() {
		if k.App != m.GetApp() || r.channel != nil || !r.state.Occupies(m.GetUser()) {
			continue
		}
		if m.Occupant != nil {
			r.send(decodeUpdate(m.User, m.Occupant), nil)
		}
		if len(m.Kicked) > 0 {
			r.send(occupancy.Kick{User: m.User, Sessions: m.Kicked}, nil)
		}
		if len(m.SignedOut) > 0 {
			r.send(occupancy.SignOut{User: m.User, Devices: m.SignedOut}, nil)
		}
	}
}

// routeCommand gives a command to its room, or returns why it is rejected.
func (h *Host) routeCommand(m *link.Up, c *link.RoomCommand, now time.Time) (link.Code, string) {
	k, e := roomOf(c), shard.Sender(m)
	in := h.decodeCommand(e, c)
	enter, enters := in.(occupancy.Enter)
	_, lists := in.(occupancy.List)
	h.settleOffer(offerKey{k, c.GetUser()}, in, now)
	r := h.rooms.Get(k)
	switch {
	case in == nil || !h.shard.Holds(k, link.KindRoom):
		h.shard.Stats.Malformed.Add(1)
		return link.Code_BAD_REQUEST, "no such command or room in this shard"
	case link.IsChannel(k.ID) && !h.cfg.Channels:
		return link.Code_BAD_REQUEST, channelsDisabled
	case enters && c.Call == 0: // the edge node already holds the place
		if h.checkPlaces(e, k, []occupancy.Enter{enter}, now) == nil {
			return link.Code_OK, ""
		}
	case (enters || c.GetList()) && !h.admits(k, c.User, now) && !(c.Staff && h.On.AdmitsStaff(k, c.User, now)):
		return link.Code_NOT_FOUND, "there is no room " + k.ID
	case lists && h.settling:
		return link.Code_UNAVAILABLE, presencehost.Recovering
	case r == nil && !enters && !h.shard.Parked(roomActor(k), now): // an empty room needs no activation to answer
		if c.Call != 0 {
			empty := occupancy.New(h.roomConfig(k), h.floor, false)
			h.shard.Send(e, encodeReply(c, empty.Step(now, occupancy.List{}).Reply))
		}
		return link.Code_OK, ""
	}
	if r == nil {
		if r = h.activate(k, now); r == nil {
			return link.Code_BUSY, shard.Suspended
		}
	}
	r.send(in, m)
	return link.Code_OK, ""
}

// cast sends transient data to the subscribers of an ephemeral room. A user must be an occupant. The room cannot tell
// one who reads unseen from an invisible one, whose casts are dropped, so the edge nodes ask that user's shard.
func (h *Host) cast(q *shard.Query, m *wire.CastPush) {
	k := q.Key(m.GetRoom())
	switch room := h.Room(k); {
	case !wire.ValidID(k.ID) || !q.Holds(k, link.KindRoom):
		q.SetCode(link.Code_BAD_REQUEST, "no such ephemeral room in this shard")
	case room != nil && (m.From == "" || room.Occupies(m.From)):
		hidden := room.HidesWithSight(m.From)
		if sender, visible := room.Occupant(m.From); visible || hidden || m.From == "" {
			cast := &link.EphemeralCast{App: k.App, Cast: m, HasSight: sender.Sight != 0 || hidden, Hidden: hidden}
			if _, subscribers := room.Counts(); m.To == "" {
				q.Answer.Work = link.CastWork(subscribers)
			}
			for _, e := range room.Edges() {
				h.shard.Send(e, &link.Down{Body: &link.Down_Cast{Cast: cast}})
			}
		}
	case h.settling:
		q.SetCode(link.Code_UNAVAILABLE, presencehost.Recovering)
	case m.From != "":
		q.SetCode(link.Code_DENIED, "cast: the user has not entered the room")
	}
}

// decodeCommand returns nil if the command is empty.
func (h *Host) decodeCommand(e domain.Edge, c *link.RoomCommand) occupancy.Input {
	switch w := c.GetWhat().(type) {
	case *link.RoomCommand_Enter:
		return decodeEnter(e, c)
	case *link.RoomCommand_Leave:
		in := occupancy.Leave{
			User: c.User, Session: c.Session, Conn: e.Conn(c.Conn), Attempt: c.Attempt, Cause: domain.Cause(w.Leave)}
		if in.Cause.Drops() && h.shard.InStorm() {
			in.Cause = domain.NodeLost
		}
		if session := c.Grace; session != nil {
			class, asked := presencehost.Enum[presence.Class](session.Class), presencehost.Duration(session.GraceMs)
			in.Grace = new(h.users.Config().Grace(class, session.Inactive, asked, in.Cause))
		}
		return in
	case *link.RoomCommand_Info:
		return occupancy.SetInfo{User: c.User, Session: c.Session, Conn: e.Conn(c.Conn), Info: w.Info}
	case *link.RoomCommand_Background:
		return occupancy.SetBackground{User: c.User, Session: c.Session, Conn: e.Conn(c.Conn), On: w.Background}
	case *link.RoomCommand_List:
		return occupancy.List{After: c.After, Limit: int(min(c.Limit, math.MaxInt32))}
	case *link.RoomCommand_Update:
		return decodeUpdate(c.User, w.Update)
	}
	return nil
}

func decodeUpdate(user string, o *link.Occupant) occupancy.Update {
	return occupancy.Update{
		User: user, State: domain.State(o.GetState()), Version: versionOf(o),
		Hidden: o.GetHidden(), Sight: o.GetSight(),
	}
}

func decodeEnter(e domain.Edge, c *link.RoomCommand) occupancy.Enter {
	w, o := c.GetEnter(), c.GetEnter().GetOccupant()
	return occupancy.Enter{User: c.User, Session: c.Session, Conn: e.Conn(c.Conn), Attempt: c.Attempt,
		Occupy: w.GetOccupy(), Subscribe: w.GetSubscribe(), Info: w.GetInfo(), InfoAt: w.GetInfoAt(),
		EnteredAt: o.GetEnteredAt(), State: domain.State(o.GetState()), Version: versionOf(o), Hidden: o.GetHidden(),
		Sight: o.GetSight(), Background: w.GetBackground(), Device: w.GetDevice(), Staff: c.Staff}
}

func versionOf(o *link.Occupant) domain.Version {
	return domain.Version{Term: o.GetTerm(), Number: o.GetVersion()}
}

// applyAnnouncement replaces an edge node's places in all rooms.
func (h *Host) applyAnnouncement(e domain.Edge, all *link.Announce, now time.Time) {
	h.cancelOffersOf(e)
	places := map[domain.Key][]occupancy.Enter{}
	for _, c := range all.Rooms {
		if k := roomOf(c); c.GetEnter() != nil && h.shard.Holds(k, link.KindRoom) {
			places[k] = append(places[k], decodeEnter(e, c))
		}
	}
	for k, r := range h.rooms.All() {
		if places[k] == nil {
			r.announce(e, nil)
		}
	}
	for _, k := range slices.SortedFunc(maps.Keys(places), domain.Key.Compare) {
		if r := h.activate(k, now); r != nil {
			r.announce(e, h.checkPlaces(e, k, places[k], now))
		}
	}
}

// announce relies on the leaves that edge nodes repeat. They repeat none for channels.
func (r *room) announce(e domain.Edge, places []occupancy.Enter) {
	r.send(occupancy.Announce{Edge: e, Places: places, ExplainsLosses: r.channel == nil}, nil)
}

// admits reports whether a user may enter a room or list its occupants. Only persistent rooms restrict that.
func (h *Host) admits(k domain.Key, user string, now time.Time) bool {
	return user == "" || !wire.ValidRoom(k.ID) || h.On.Admits(k, user, now)
}

// checkPlaces returns those of an edge node's places that a room still admits, and sends the edge node the verdict.
func (h *Host) checkPlaces(
	e domain.Edge, k domain.Key, places []occupancy.Enter, now time.Time,
) (kept []occupancy.Enter) {
	if !wire.ValidRoom(k.ID) {
		return places
	}
	m := &link.Admission{App: k.App, Room: k.ID}
	for _, p := range places {
		if h.admits(k, p.User, now) {
			kept, m.Admitted = append(kept, p), append(m.Admitted, p.User)
			continue
		}
		m.Expelled = append(m.Expelled, p.User)
		if p.Staff && h.On.AdmitsStaff(k, p.User, now) {
			kept, m.Staff = append(kept, p), append(m.Staff, p.User)
		}
	}
	h.shard.Send(e, &link.Down{Body: &link.Down_Admission{Admission: m}})
	return kept
}

// Expel has all edge nodes end the places of those users whom a persistent room no longer admits. It checks the given
// users, or with all set every user who has a place, which reads a row for each.
func (h *Host) Expel(k domain.Key, users []string, all bool) {
	if !all && users == nil || h.Room(k) == nil {
		return
	}
	if all {
		users = h.Room(k).Users()
	}
	now := h.shard.Now()
	if users = slices.DeleteFunc(users, func(user string) bool { return h.admits(k, user, now) }); len(users) > 0 {
		for _, user := range users {
			if r := h.rooms.Get(k); r != nil {
				r.send(occupancy.Evict{User: user, OnlyLost: true}, nil)
			}
		}
		m := &link.Admission{App: k.App, Room: k.ID, Expelled: users}
		m.Staff = slices.DeleteFunc(slices.Clone(users), func(user string) bool {
			return !h.On.AdmitsStaff(k, user, now)
		})
		for _, e := range h.shard.Edges() {
			h.shard.Send(e, &link.Down{Body: &link.Down_Admission{Admission: m}})
		}
	}
}

// ClearInfo removes a user's info from a room of this shard, or from all of them if room is empty. The info in a
// channel is signed by the backend, and stays.
func (h *Host) ClearInfo(user domain.Key, room string) {
	for k, r := range h.rooms.All() {
		if k.App == user.App && (room == "" || k.ID == room) && r.channel == nil && r.state.Occupies(user.ID) {
			r.send(occupancy.ClearInfo{User: user.ID}, nil)
		}
	}
}
