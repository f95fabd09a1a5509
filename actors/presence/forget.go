package presence

import (
	"iter"
	"slices"

	"muster/clients/wire"
)

// ForgetSender removes an erased user from the outbox. The caller selects the entries, because only their rows have
// their times and bodies.
type ForgetSender struct {
	Sender    string
	Drop      []uint64   // the offsets of the entries to delete, ascending
	Anonymize []EntryPut // the entries to keep without their sender, with their bodies
	Returned  bool       // a new user with the same ID has published since, and needs their dedupe state
}

func (ForgetSender) userInput() {}

// Senders iterates over the senders that the outbox refers to. It may yield a sender more than once.
func (u *User) Senders() iter.Seq[string] {
	return func(yield func(string) bool) {
		o := u.outbox()
		if o == nil {
			return
		}
		for i := range o.senders {
			if !yield(o.senders[i].name) {
				return
			}
		}
		for i := range o.entries {
			if _, yielded := o.findSender(o.entries[i].sender); !yielded && !yield(o.entries[i].sender) {
				return
			}
		}
	}
}

func (u *User) forgetSender(in *ForgetSender, out *Output) {
	o := u.outbox()
	if o == nil {
		return
	}
	o.sweepStale(out)
	o.dropEntries(GapPurged, out, func(h *entryMeta) bool {
		_, listed := slices.BinarySearch(in.Drop, h.offset)
		return listed && h.sender == in.Sender
	})
	i, known := o.findSender(in.Sender)
	for _, put := range in.Anonymize {
		e := put.Entry
		if at := o.indexAfter(e.Offset - 1); at < len(o.entries) && o.entries[at].offset == e.Offset {
			e.Sender, e.Collapse = wire.ErasedUser, ""
			o.entries[at] = e.meta()
			out.Records = append(out.Records, EntryPut{Entry: e, Body: put.Body, Indexed: true})
			if known && o.senders[i].entryOffset == e.Offset {
				o.markSender(&o.senders[i], durableChange)
			}
		}
	}
	if known && !in.Returned {
		o.senders = slices.Delete(o.senders, i, i+1)
		out.Records = append(out.Records, SenderSet{Sender: in.Sender})
	}
}
