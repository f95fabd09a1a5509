package presencehost

import (
	"muster/actors/chat"
	"muster/actors/domain"
	"muster/actors/erasure"
	"muster/actors/link"
	"muster/actors/row"
	"muster/actors/shard"
)

// Three commands of the backend spread beyond their user: a contact, an erasure and a removal of content. Each commits
// together with the transfers that finish it, and succeeds once those are applied. The shard's outcomes record that it
// was applied, because an erasure would delete a dedupe row. A copy therefore only waits for the same transfers.

// extras is what a step commits besides the user's records.
type extras struct {
	writes []row.Write
	job    *erasure.Job // may be nil
}

// spreads reports whether a command, which may be nil, is one of the three.
func spreads(act *link.Act) bool { return act.GetSetContact() != nil || jobOf(act) != nil }

// jobOf returns what a command asks of other shards, or nil.
func jobOf(act *link.Act) *erasure.Job {
	if w, ok := act.GetWhat().(*link.Act_RemoveContent); ok {
		return &erasure.Job{App: act.App, User: act.User, Removal: true, Room: w.RemoveContent}
	}
	if act.GetErase() && act.Everywhere {
		return &erasure.Job{App: act.App, User: act.User, Messages: act.Messages}
	}
	return nil
}

// listOf returns the sender of the messages to a user's rooms.
func listOf(k domain.Key) domain.Actor { return domain.Actor{Kind: chat.ListKind, Key: k} }

// hopsOf returns the transfers by which a command spreads.
func (u *user) hopsOf(act *link.Act) []shard.Hop {
	if job := jobOf(act); job != nil {
		return []shard.Hop{u.host.erasures.HopOf(job), shard.BulkHop(listOf(u.Key))}
	}
	other := domain.Key{App: act.App, ID: act.GetSetContact().GetRow().GetUser()}
	return []shard.Hop{{From: u.Name(), To: []domain.Actor{{Key: other}}}}
}
