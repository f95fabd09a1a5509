package occupancyhost

import (
	"time"

	"muster/actors/domain"
	"muster/actors/link"
	"muster/actors/occupancy"
	"muster/actors/shard"
)

// offer is the enter in a lobby join (link.Act.Enter), until the session has entered or has given up.
//
// The enter is applied later than it was sent, so it must not undo what the edge node has sent since. Any command for
// the same room and user therefore cancels it, and so do an announcement and the loss of the edge node. Cancelling is
// always safe, because the edge node then enters with a call of its own, or the client repeats the join. A cancelled
// offer stays, so that the lobby does not show the user as disconnected meanwhile.
type offer struct {
	join      *link.Up
	since     time.Time
	cancelled bool
	reported  bool // by AwaitsEnter, so the lobby must learn when the offer ends
}

// maxOfferAge is how long an offer waits for its session to enter. The next sweep after that time ends it.
const maxOfferAge = 30 * time.Second

type offerKey struct {
	room domain.Key
	user string
}

func offerKeyOf(join *link.Up) offerKey {
	act := join.GetAct()
	return offerKey{domain.Key{App: act.App, ID: act.Room}, act.User}
}

// AddOffer keeps the enter in a join for AcceptOffer or DropOffer. Call it in the turn in which the join arrives.
func (h *Host) AddOffer(join *link.Up, now time.Time) {
	k, c := offerKeyOf(join), join.GetAct().GetEnter()
	if c.GetEnter() != nil && k == (offerKey{roomOf(c), c.User}) {
		h.offers[k] = offer{join: join, since: now, reported: h.offers[k].reported}
	}
}

// AwaitsEnter reports whether a session of the user is about to enter a lobby that it joins. If so,
// Hooks.ConnectedChanged is called when that ends.
func (h *Host) AwaitsEnter(room domain.Key, user string) bool {
	k := offerKey{room, user}
	o, found := h.offers[k]
	if found {
		o.reported = true
		h.offers[k] = o
	}
	return found
}

// DropOffer forgets the enter in a join that has not seated its user.
func (h *Host) DropOffer(join *link.Up, now time.Time) {
	if k := offerKeyOf(join); h.offers[k].join == join {
		h.endOffer(k, now)
	}
}

// AcceptOffer applies the enter in a join, outside any actor's turn. It returns nil if the session has not entered.
func (h *Host) AcceptOffer(join *link.Up, now time.Time) *link.RoomReply {
	k, c := offerKeyOf(join), join.GetAct().GetEnter()
	if o := h.offers[k]; o.join != join || o.cancelled {
		return nil
	}
	defer h.endOffer(k, now)
	if !h.admits(roomOf(c), c.User, now) {
		return nil
	}
	r := h.activate(roomOf(c), now)
	if r == nil {
		return nil
	}
	reply := r.send(decodeEnter(shard.Sender(join), c), nil)
	if reply == nil || reply.Code != domain.OK {
		return nil
	}
	return encodeReply(c, reply).GetRoom()
}

// settleOffer is called before any other command for an offer's room and user. An enter ends the offer, and so does a
// leave that Muster has not caused.
func (h *Host) settleOffer(k offerKey, in occupancy.Input, now time.Time) {
	_, enters := in.(occupancy.Enter)
	leave, leaves := in.(occupancy.Leave)
	if enters || (leaves && !leave.Cause.Interrupts()) {
		h.endOffer(k, now)
	} else {
		h.cancelOffer(k)
	}
}

func (h *Host) cancelOffer(k offerKey) {
	if o, found := h.offers[k]; found {
		o.cancelled = true
		h.offers[k] = o
	}
}

func (h *Host) cancelOffersOf(e domain.Edge) {
	for k, o := range h.offers {
		if shard.Sender(o.join) == e {
			h.cancelOffer(k)
		}
	}
}

func (h *Host) endOffer(k offerKey, now time.Time) {
	reported := h.offers[k].reported
	delete(h.offers, k)
	if reported {
		h.On.ConnectedChanged(k.room, now)
	}
}

// endOldOffers ends the offers whose clients have not returned, and those of joins that the shard has rejected while
// they waited for another actor.
func (h *Host) endOldOffers(now time.Time) {
	for k, o := range h.offers {
		if now.Sub(o.since) > maxOfferAge {
			h.endOffer(k, now)
		}
	}
}
