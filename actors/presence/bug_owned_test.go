package presence

import "slices"

// ownedBugs break one rule each of what a user owns for good.
var ownedBugs = []bug{
	{name: "outbox offset skipped", output: func(w *world, _ *actor, _ Input, out *Output) {
		for i, r := range out.Records {
			if e, ok := r.(EntryPut); ok && e.Entry.Offset > 1 && w.pick(8) == 0 {
				e.Entry.Offset++
				out.Records[i] = e
			}
		}
	}},
	{name: "duplicate check skipped", input: func(_ *world, _ *actor, in Input) Input {
		if p, ok := in.(Publish); ok {
			p.Known = nil
			return p
		}
		return in
	}},
	{name: "client IDs not stored", keep: func(r Record) bool { _, id := r.(DedupeSet); return !id }, input: nil},
	{name: "sender record not stored", keep: func(r Record) bool { _, sender := r.(SenderSet); return !sender }},
	{name: "outbox head lost with its last entry", keep: func(r Record) bool { o, ok := r.(OutboxSet); return !ok || !o.Lazy }},
	{name: "acknowledged entries not stored", keep: func(r Record) bool { _, entry := r.(EntryPut); return !entry }},
	{name: "gaps not reported", output: func(_ *world, _ *actor, _ Input, out *Output) {
		for i := range out.Deliver {
			out.Deliver[i].Gap = nil
		}
		if out.Reply.Outbox != nil {
			out.Reply.Outbox.Gap = nil
		}
	}},
	{name: "entries deleted on the first device's ack", input: func(_ *world, _ *actor, in Input) Input {
		if p, ok := in.(Publish); ok {
			p.AnyDevice = true
			return p
		}
		return in
	}},
	{name: "ack covers undelivered entries", input: func(_ *world, a *actor, in Input) Input {
		if k, ok := in.(AckOutbox); ok && a.u.outbox() != nil {
			k.Offset = a.u.outbox().head
			for i := range a.u.outbox().readers {
				a.u.outbox().readers[i].delivered = k.Offset
			}
			return k
		}
		return in
	}},
	{name: "no redelivery", input: func(_ *world, a *actor, in Input) Input {
		if o := a.u.outbox(); o != nil {
			for i := range o.readers {
				o.readers[i].redeliverAt = 0
			}
		}
		return in
	}},
	{name: "contact denial not sent", keep: func(r Record) bool {
		t, ok := r.(TransferOut)
		h, _ := t.What.(Handshake)
		return !ok || h.Stanza != StanzaUnsubscribed
	}},
	{name: "contact reply matches any request", input: func(_ *world, a *actor, in Input) Input {
		if r, ok := in.(TransferIn); ok {
			if h, ok := r.What.(Handshake); ok && h.Stanza != StanzaSubscribe {
				h.Serial = a.u.relations().of(r.From).sentSerial
				r.What = h
				return r
			}
		}
		return in
	}},
	{name: "block not sent to the other user", keep: func(r Record) bool {
		t, ok := r.(TransferOut)
		_, block := t.What.(BlockedBy)
		return !ok || !block
	}},
	{name: "reference to a user not registered", keep: func(r Record) bool {
		t, ok := r.(TransferOut)
		h, _ := t.What.(Handshake)
		return !ok || h.Stanza != StanzaNamed
	}},
	{name: "rejected transfer not rolled back", input: func(_ *world, _ *actor, in Input) Input {
		if _, ok := in.(TransferRefused); ok {
			return Wake{}
		}
		return in
	}},
	{name: "notify_when reveals invisible users", output: func(_ *world, a *actor, _ Input, out *Output) {
		if m := a.u.optional; m != nil && m.hiddenView != nil && len(a.u.sessions) > 0 {
			for _, x := range m.waiters {
				out.Records = append(out.Records, NotifyEnded{x.asker}, TransferOut{x.asker, Publish{Type: NotifyEntry}})
			}
		}
	}},
	{name: "sender learns of a block", output: func(_ *world, a *actor, in Input, out *Output) {
		if p, ok := in.(Publish); ok && a.u.relations().of(p.Sender).bits&RelationBlocked != 0 && out.Reply.Code == OK {
			out.Reply = Reply{Code: Blocked}
		}
	}},
	{name: "blocked sender's message is stored", input: func(_ *world, _ *actor, in Input) Input {
		if p, ok := in.(Publish); ok {
			p.Sender = ""
			return p
		}
		return in
	}},
	{name: "device cursors not stored", keep: func(r Record) bool { _, cursor := r.(CursorSet); return !cursor }},
	{name: "relations not stored", keep: func(r Record) bool { _, relation := r.(RelationSet); return !relation }},
	{name: "erasure leaves rows", keep: func(r Record) bool { _, erased := r.(Erased); return !erased }},
	{name: "transfers applied twice", input: func(_ *world, a *actor, in Input) Input {
		if _, ok := in.(TransferIn); ok && a.u.optional != nil {
			a.u.optional.transfers.rows = nil
		}
		return in
	}},
	{name: "purge not sent to devices", output: func(_ *world, _ *actor, in Input, out *Output) {
		if _, ok := in.(Purge); ok {
			out.Deliver = slices.DeleteFunc(out.Deliver, func(d Delivery) bool { return d.Reset })
		}
	}},
}
