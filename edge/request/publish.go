package request

import (
	"github.com/google/uuid"
	"github.com/oklog/ulid/v2"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/publish"
)

func checkPublish(from Caller, m *wire.Publish) *Fault {
	if !from.Backend { // which names many users, and each is answered apart
		if bad := User(m.User); bad != nil {
			return bad.In("publish.user")
		}
	}
	_, good := ClientID(m.ClientId)
	_, known := publish.ClassOf(m.Class)
	switch {
	case !good:
		return Bad("publish.client_id: must be a UUIDv7 or a ULID")
	case !known:
		return Bad("publish.class: must be critical, normal or presence")
	case !goodTTL(m.TtlMs):
		return Bad("publish.ttl_ms: " + wantTTL)
	case len(m.CollapseKey) > wire.MaxCollapseKey:
		return Bad("publish.collapse_key: must be at most %d bytes", wire.MaxCollapseKey)
	case m.AckMode != "" && m.AckMode != "each_device" && m.AckMode != "any_device":
		return Bad("publish.ack_mode: must be each_device or any_device")
	}
	return checkBody(from, m.Body).In("publish.body")
}

// Entry is what a publish that was checked puts into an outbox, whosever it is.
func Entry(from Caller, m *wire.Publish) *link.Publish {
	id, _ := ClientID(m.ClientId)
	class, _ := publish.ClassOf(m.Class)
	e := &link.Publish{
		Id: id[:], ClientId: m.ClientId, Keyed: from.Keyed, Body: m.Body, Class: class,
		TtlMs: int64(m.TtlMs), Collapse: m.CollapseKey, AnyDevice: m.AckMode == "any_device",
	}
	if !from.Backend {
		e.Sender = from.User
	}
	return e
}

// goodTTL reports whether a ttl_ms is 0 or within its bounds.
func goodTTL(ms uint64) bool {
	return ms == 0 || ms >= uint64(wire.MinTTL.Milliseconds()) && ms <= uint64(wire.MaxTTL.Milliseconds())
}

// wantTTL says what goodTTL takes.
const wantTTL = "must be between 10000 and 2592000000, or 0"

// ClientID reads a client id: a UUIDv7 in its usual form, or a ULID. Both begin with the time in ms.
func ClientID(s string) (id [16]byte, ok bool) {
	switch len(s) {
	case 36:
		u, err := uuid.Parse(s)
		return u, err == nil && u.Version() == 7 && u.Variant() == uuid.RFC4122
	case ulid.EncodedSize:
		u, err := ulid.ParseStrict(s)
		return u, err == nil
	}
	return id, false
}

func askPublish(from Caller, c *wire.Command) *link.Up {
	m := c.GetPublish()
	act := &link.Act{App: from.App, User: m.User, What: &link.Act_Publish{Publish: Entry(from, m)}}
	return &link.Up{Body: &link.Up_Act{Act: act}}
}

func publishReply(c *wire.Command, d *link.Down) *wire.Reply {
	r := &wire.PublishReply{ClientId: c.GetPublish().ClientId, At: uint64(d.GetResult().GetPublished().GetAt())}
	return &wire.Reply{Body: &wire.Reply_Publish{Publish: r}}
}
