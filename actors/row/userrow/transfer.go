package userrow

import (
	"time"

	"muster/actors/presence"
	"muster/actors/row"
)

// EncodeTransfer returns the stored form of a transfer's content. The shard adds the sender and the recipient.
func EncodeTransfer(what presence.Transferred) *row.Transfer {
	m := &row.Transfer{}
	switch w := what.(type) {
	case presence.Handshake:
		m.What, m.Serial = &row.Transfer_Stanza{Stanza: uint32(w.Stanza)}, w.Serial
	case presence.ContactSide:
		m.What = &row.Transfer_ContactSide{ContactSide: &row.ContactSide{Relation: uint32(w.Relation), Add: w.Add}}
	case presence.BlockedBy:
		m.What = &row.Transfer_BlockedBy{BlockedBy: w.On}
	case presence.NotifyWhen:
		m.What = &row.Transfer_NotifyWhen{NotifyWhen: &row.NotifyWhen{
			User: w.User, Ttl: int64(w.TTL), End: w.End, Hidden: uint32(w.Hidden)}}
	case presence.Publish:
		m.What = &row.Transfer_Publish{Publish: &row.Publish{
			Type: uint32(w.Type), Sender: w.Sender, Id: w.ID[:], ClientId: w.ClientID, Body: w.Body, Digest: w.Digest,
			Class: uint32(w.Class), Ttl: int64(w.TTL), Collapse: w.Collapse, AnyDevice: w.AnyDevice, Cause: w.Cause}}
	case presence.Erased:
		m.What = &row.Transfer_Erased{Erased: true}
	}
	return m
}

// DecodeTransfer is the inverse of EncodeTransfer. It returns nil for a message between durable actors.
func DecodeTransfer(m *row.Transfer) presence.Transferred {
	switch w := m.What.(type) {
	case *row.Transfer_Stanza:
		return presence.Handshake{Stanza: presence.ContactStanza(w.Stanza), Serial: m.Serial}
	case *row.Transfer_ContactSide:
		side := w.ContactSide
		return presence.ContactSide{Relation: presence.Relation(side.GetRelation()), Add: side.GetAdd()}
	case *row.Transfer_BlockedBy:
		return presence.BlockedBy{On: w.BlockedBy}
	case *row.Transfer_NotifyWhen:
		n := w.NotifyWhen
		return presence.NotifyWhen{
			User: n.GetUser(), TTL: time.Duration(n.GetTtl()), End: n.GetEnd(), Hidden: presence.Mask(n.GetHidden())}
	case *row.Transfer_Publish:
		p := w.Publish
		out := presence.Publish{Type: presence.EntryType(p.GetType()), Sender: p.GetSender(), ClientID: p.GetClientId(),
			Body: p.GetBody(), Digest: p.GetDigest(), Class: presence.Urgency(p.GetClass()),
			TTL: time.Duration(p.GetTtl()), Collapse: p.GetCollapse(), AnyDevice: p.GetAnyDevice(), Cause: p.GetCause()}
		copy(out.ID[:], p.GetId())
		return out
	case *row.Transfer_Erased:
		return presence.Erased{}
	}
	return nil
}
