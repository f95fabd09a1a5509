package request

import (
	"cmp"
	"fmt"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/publish"
)

func checkContact(from Caller, m *wire.Contact) *Fault {
	if _, ok := publish.Action(m.Action); !ok {
		return Bad("contact.action: must be subscribe, approve, deny, unsubscribe or remove")
	}
	return from.other(m.User).In("contact.user")
}

func contact(_ Caller, m *wire.Contact) *link.Act {
	action, _ := publish.Action(m.Action)
	return &link.Act{What: &link.Act_Contact{Contact: &link.ContactAct{User: m.User, Action: action}}}
}

func contactReply(c *wire.Command, d *link.Down) *wire.Reply {
	row := &wire.ContactRow{User: c.GetContact().User}
	if r := d.GetResult().Contact; r != nil {
		row = contactRow(r)
	}
	return &wire.Reply{Body: &wire.Reply_Contact{Contact: &wire.ContactReply{Contact: row}}}
}

func checkBlock(from Caller, m *wire.Block) *Fault {
	switch n := len(m.Add) + len(m.Remove); {
	case n == 0:
		return Bad("block: add or remove must list at least one user")
	case n > wire.MaxBlock && !from.Backend:
		return Over("block: at most %d users per request", wire.MaxBlock)
	}
	return cmp.Or(from.others("block.add", m.Add), from.others("block.remove", m.Remove))
}

// others validates a list of users that must not include the caller.
func (from Caller) others(field string, ids []string) *Fault {
	for i, id := range ids {
		if bad := from.other(id); bad != nil {
			return bad.In(fmt.Sprintf("%s[%d]", field, i))
		}
	}
	return nil
}

// block takes the users who fit. Result names the others.
func block(_ Caller, m *wire.Block) *link.Act {
	return &link.Act{What: &link.Act_Relations{Relations: &link.Relations{Block: m.Add, Unblock: m.Remove, Each: true}}}
}

func checkContacts(_ Caller, m *wire.Contacts) *Fault {
	switch {
	case len(m.After) > wire.MaxID:
		return Bad("contacts.after: " + wire.WantUser)
	case m.Limit > wire.MaxContactsPage:
		return Bad("contacts.limit: must be at most %d", wire.MaxContactsPage)
	}
	return nil
}

func contacts(from Caller, m *wire.Contacts) *link.Ask {
	limit := cmp.Or(m.Limit, wire.MaxContactsPage)
	return &link.Ask{
		What: &link.Ask_Contacts{Contacts: &link.ContactsPage{User: from.User, After: m.After, Limit: limit}},
	}
}

// contactsReply is one page of relations, as many as fit in a frame.
func contactsReply(_ *wire.Command, d *link.Down) *wire.Reply {
	r, rows := &wire.ContactsReply{More: d.GetAnswer().More}, ContactRows(d.GetAnswer().Contacts)
	if r.Contacts = rows[:Fitting(rows)]; len(r.Contacts) < len(rows) {
		r.More = true
	}
	return &wire.Reply{Body: &wire.Reply_Contacts{Contacts: r}}
}

// Chunk is the most bytes of a list in one frame.
const Chunk = 56 << 10

// Fitting is how many of the rows fit in a frame.
func Fitting(rows []*wire.ContactRow) int {
	size := 0
	for i, r := range rows {
		size += len(r.User) + 128
		if size > Chunk {
			return i
		}
	}
	return len(rows)
}

// ContactRows are relations as their user sees them.
func ContactRows(list []*link.ContactRow) []*wire.ContactRow {
	rows := make([]*wire.ContactRow, 0, len(list))
	for _, r := range list {
		rows = append(rows, contactRow(r))
	}
	return rows
}

func contactRow(r *link.ContactRow) *wire.ContactRow {
	w := &wire.ContactRow{
		User: r.User, PendingOut: r.PendingOut, PendingIn: r.PendingIn, Approved: r.Approved, Blocked: r.Blocked,
	}
	switch {
	case r.To && r.From:
		w.Subscription = "both"
	case r.To:
		w.Subscription = "to"
	case r.From:
		w.Subscription = "from"
	case r.PendingOut || r.PendingIn || r.Approved || r.Blocked:
		w.Subscription = "none"
	}
	return w
}
