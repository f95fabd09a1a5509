package chat

import (
	"slices"
	"time"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/feature/rooms"
	"muster/edge/transport/conn"
)

// Casts that wait for a congested socket or for a large room's next frame are bounded. Further casts are dropped.
const (
	maxWaitingCasts = 64
	maxLargeCasts   = 128 // more than the default rate limit lets one connection send to a large room in a second
	largeCastBytes  = 16 << 10
	largeCastDelay  = time.Second
)

// isAddressed reports whether a cast is for certain users only.
func isAddressed(m *wire.CastPush) bool { return m.To != "" || m.Only != nil }

// deliverCast writes a cast to its addressees, or to everyone in the room except its sender. users are those whom
// m.Only selects, without duplicates. r may be nil.
func (sv *Service) deliverCast(r *rooms.Room, app string, m *wire.CastPush, users []string) {
	if m.To != "" {
		users = []string{m.To}
	}
	switch {
	case r == nil:
	case isAddressed(m):
		render := sv.renderCasts([]*wire.CastPush{m})
		for _, user := range users {
			sv.rooms.EachOfUser(r, app, user, func(sub *rooms.Subscription, s *conn.Socket) {
				if sub.Hears() {
					s.Write(render(sub, s))
				}
			})
		}
	case r.Large():
		sv.batchCast(r, m)
	default:
		sv.rooms.Broadcast(r, sv.renderCasts([]*wire.CastPush{m}))
	}
}

// deliverEphemeralCast is deliverCast for an ephemeral room, where blocked users do not see each other.
func (sv *Service) deliverEphemeralCast(shard uint32, m *link.EphemeralCast) {
	cast := m.GetCast()
	r := sv.rooms.Room(shard, rooms.Key{App: m.GetApp(), ID: cast.GetRoom()})
	if r == nil || !m.HasSight {
		sv.deliverCast(r, m.GetApp(), cast, slices.Compact(slices.Sorted(slices.Values(cast.Only.GetUsers()))))
		return
	}
	render := sv.renderCasts([]*wire.CastPush{cast})
	toRecipients := func(sub *rooms.Subscription, s *conn.Socket) []byte {
		isRecipient := (cast.To == "" || cast.To == sub.User()) && cast.Only.Includes(sub.User())
		if !isRecipient || !m.Hidden && !sub.HasSightOf(cast.From) {
			return nil
		}
		return render(sub, s)
	}
	if m.Hidden {
		sv.rooms.BroadcastFromHidden(r, m.App, cast.From, toRecipients)
	} else {
		sv.rooms.Broadcast(r, toRecipients)
	}
}

// batchCast keeps a cast for a large room's next frame of casts.
func (sv *Service) batchCast(r *rooms.Room, m *wire.CastPush) {
	casts := sv.largeCasts[r]
	if len(casts) == 0 {
		sv.hub.After(largeCastDelay, func() {
			due := sv.largeCasts[r]
			delete(sv.largeCasts, r)
			sv.rooms.Broadcast(r, sv.renderCasts(due))
		})
	}
	casts = appendCast(casts, m, maxLargeCasts)
	bytes := 0
	for _, c := range casts {
		bytes += len(c.Body)
	}
	if bytes > largeCastBytes {
		casts = casts[:len(casts)-1]
	}
	sv.largeCasts[r] = casts
}

// renderCasts renders one shared frame for everyone except the senders, who do not get their own casts.
func (sv *Service) renderCasts(casts []*wire.CastPush) rooms.Render {
	all := &conn.Broadcast{Push: &wire.Push{Cast: casts}}
	return func(sub *rooms.Subscription, s *conn.Socket) []byte {
		push := all
		own := func(m *wire.CastPush) bool { return !isAddressed(m) && m.From == sub.User() }
		if slices.ContainsFunc(casts, own) {
			push = &conn.Broadcast{Push: &wire.Push{Cast: slices.DeleteFunc(slices.Clone(casts), own)}}
		}
		switch {
		case len(push.Push.Cast) == 0 || s.Phase() != conn.Live:
		case s.Congested() || len(sv.lateCasts[s]) > 0:
			sv.deferCasts(s, push.Push.Cast...)
		default:
			return push.Frame()
		}
		return nil
	}
}

// appendCast adds a cast to a list of waiting ones. It replaces an earlier cast with the same room, sender and key.
func appendCast(list []*wire.CastPush, m *wire.CastPush, limit int) []*wire.CastPush {
	list = slices.DeleteFunc(list, func(old *wire.CastPush) bool {
		return m.Key != "" && !isAddressed(m) && !isAddressed(old) &&
			old.Key == m.Key && old.From == m.From && old.Room == m.Room
	})
	if len(list) < limit {
		list = append(list, m)
	}
	return list
}

// deferCasts keeps casts until a socket is writable.
func (sv *Service) deferCasts(s *conn.Socket, casts ...*wire.CastPush) {
	for _, m := range casts {
		sv.lateCasts[s] = appendCast(sv.lateCasts[s], m, maxWaitingCasts)
	}
	if sv.hub.Out.Writable(s) {
		sv.sendLateCasts(s)
	}
}

func (sv *Service) sendLateCasts(s *conn.Socket) {
	if late := sv.lateCasts[s]; len(late) > 0 {
		delete(sv.lateCasts, s)
		s.Write(conn.PushFrame(&wire.Push{Cast: late}))
	}
}
