package rooms

import (
	"muster/actors/link"
	"muster/edge/transport/conn"
)

// Offer is an enter that travels with a room.join or room.create. The leader applies it together with its reply if the
// command seats the user in a lobby, which saves the join two round trips.
//
// An offer is open while it is in Service.offers, and only an open offer can become a subscription. A leave, another
// enter or an announcement closes it. Each of these reaches the leader after the offer, where it cancels the enter or
// replaces its result. The join then enters with a call of its own, as it does if the leader ignores offers.
type Offer struct {
	owner  *Service // of the room's hub
	socket *conn.Socket
	key    Key
	shard  uint32
	sub    *Subscription
	sent   bool
}

// offerKey allows one open offer per room and user.
type offerKey struct {
	room Key
	user string
}

// Offer prepares to enter a reserved room. It returns nil if the session is in the room or is already entering it. Call
// it in the socket's home hub, and the methods of the result in the room's hub. Settle must follow.
func (sv *Service) Offer(s *conn.Socket, room string) *Offer {
	v := visitsOf(s).find(room)
	if v == nil || v.enterID != 0 || v.offerID != 0 || s.Closing() {
		return nil
	}
	v.offerID = sv.hub.Group.NextID()
	o := &Offer{socket: s, key: KeyFor(s, room), sub: newSubscription(s, v.offerID)}
	o.shard = o.key.Shard()
	o.owner = sv.peers.Of(o.shard)
	sv.hub.Pass(o.shard, func() {
		if o.owner.offers[o.offerKey()] == nil {
			o.owner.offers[o.offerKey()] = o
		}
	})
	return o
}

func (o *Offer) offerKey() offerKey { return offerKey{o.key, o.sub.user} }

func (o *Offer) isOpen() bool { return o != nil && o.owner.offers[o.offerKey()] == o }

// AddTo adds the enter to a command that is sent in the same turn. It does nothing if o is nil or closed.
func (o *Offer) AddTo(act *link.Act) {
	if o.isOpen() {
		act.Enter, o.sent = o.sub.enterCommand(o.key, false), true
	}
}

// Settle takes the response to the command, which may be nil, and reports whether the session has entered the room.
func (o *Offer) Settle(response *link.Down) bool {
	sv, s, reply := o.owner, o.socket, response.GetResult().GetEntered()
	entered := o.isOpen() && reply != nil
	if o.isOpen() && sv.closeOffer(s, o.key) != nil && response == nil {
		// The leader may have applied it, and the client will repeat the join. See undoEnter.
		sv.keepUpdating(s, o.key.ID)
		sv.hub.NotifyDeparture(o.shard, toRoom(o.sub.leaveCommand(o.key, link.Cause_NODE_LOST)))
	}
	if entered {
		sv.observer.Admitting(o.key)
		r := sv.ensureRoom(o.shard, o.key)
		r.put(o.sub)
		o.sub.recordTimes(reply)
		sv.afterVisibility(s, r, reply, func(found sights) {
			o.sub.recordOccupants(r, reply, found)
		})
		sv.updateBackground(s, o.key) // it may have changed while the join was in flight
	}
	sv.hub.Pass(s.User.Shard, func() { o.updateVisit(entered) })
	return entered
}

// updateVisit records the outcome in the socket's home hub, unless the session has left the room in the meantime.
func (o *Offer) updateVisit(entered bool) {
	v := visitsOf(o.socket).find(o.key.ID)
	if v == nil || v.offerID != o.sub.enterID {
		return
	}
	if entered {
		v.enterID, v.occupy, v.joined = max(v.enterID, v.offerID), true, true
	}
	v.offerID = 0
}

// closeOffer closes a socket's offer for a room, if it has one. It returns the subscription that the leader has been
// offered, or nil.
func (sv *Service) closeOffer(s *conn.Socket, key Key) *Subscription {
	o := sv.offers[offerKey{key, s.User.Key.ID}]
	if o == nil || o.socket != s {
		return nil
	}
	delete(sv.offers, o.offerKey())
	if !o.sent {
		return nil
	}
	return o.sub
}
