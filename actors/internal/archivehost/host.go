// Package archivehost answers a shard's part of an export, and the part of an import that concerns erasures. Otherwise
// an import needs no host: each batch is one step of its room, and each account one of its user.
//
//	host.go      queries and profiles
//	accounts.go  the accounts of all users, for moving an app
//	erasures.go  the records of erasures, likewise
//	user.go      one user's data outside of rooms, for themselves
//	forms.go     the record for each kind of that data
package archivehost

import (
	"time"

	"google.golang.org/protobuf/proto"

	"muster/actors/bots"
	"muster/actors/chat"
	"muster/actors/chat/archive"
	"muster/actors/domain"
	"muster/actors/internal/erasurehost"
	"muster/actors/internal/presencehost"
	"muster/actors/link"
	"muster/actors/presence"
	"muster/actors/profiles"
	"muster/actors/row"
	"muster/actors/shard"
)

// profilesPerPage is small because the edge node merges the pages of all shards.
const profilesPerPage = 32

type host struct {
	shard    *shard.Shard
	users    *presencehost.Host
	erasures *erasurehost.Host
	bots     bots.Roster
}

// Register adds exports to a shard.
func Register(s *shard.Shard, users *presencehost.Host, roster bots.Roster) {
	s.On.Query.Add(host{s, users, users.Erasures(), roster}.answerQuery)
}

func (h host) answerQuery(q *shard.Query, now time.Time) bool {
	m := q.Ask.GetExport()
	if m == nil {
		return false
	}
	page := &archive.Page{}
	switch {
	case m.Room != "":
		if !q.Holds(q.Key(m.Room), link.KindRoom) {
			return true
		}
		room := domain.Actor{Kind: chat.RoomKind, Key: q.Key(m.Room)}
		rows := chat.RetainedRows(now, h.shard.Storage.PreloadedRows(room))
		exported, r := archive.Export(rows, m.Room, m.User, m.After, now.UnixMilli(), h.bots.Of(q.Ask.App)...)
		page = exported
		q.SetReply(r)
	case m.User != "":
		h.addUserData(page, q.Key(m.User), m.After)
	case m.Accounts:
		h.addAccounts(page, q.Ask.App, m.After, now)
	case m.Erasures:
		h.addErasures(page, q.Ask.App, m.After)
	case len(m.ImportErasures) > 0:
		q.SetCode(h.importErasures(q.Ask.App, m.ImportErasures, now))
	case len(m.Erased) > 0:
		page.Erased = archive.Erasures{}
		for _, user := range m.Erased {
			if record := h.erasures.ReadRecord(q.Key(user)); record.At != 0 {
				page.Erased[user] = archive.Erasure{At: record.At, MessagesAt: record.MessagesAt}
			}
			if !h.userExists(q.Key(user)) {
				page.Unknown = append(page.Unknown, user)
			}
			if h.profileWasRemoved(q.Key(user)) {
				page.Cleared = append(page.Cleared, user)
			}
		}
	default:
		h.addProfiles(page, q.Ask.App, m.After)
	}
	q.Answer.Json = string(archive.AppendLine(nil, page))
	q.SendWhenDurable(link.Code_MOVING) // the rows include changes that are only proposed
	return true
}

// userExists reports whether a user has any rows of their own. A guest has none after they have expired.
func (h host) userExists(user domain.Key) bool {
	for _, key := range [][]byte{row.ProfileKey(user), row.UserRow(user, presence.OfGuest)} {
		_, ok, err := h.shard.Storage.Get(key)
		h.shard.Must(err)
		if ok {
			return true
		}
	}
	return false
}

// addProfiles adds the profiles after a user, ordered by the length of the ID and then by the ID.
func (h host) addProfiles(page *archive.Page, app, after string) {
	for range profilesPerPage {
		owner, found := h.shard.Storage.FirstOwner(row.DurableFrom(profiles.Kind.Name, app, len(after), after+"\x00"))
		if !found {
			return
		}
		if profile := h.readProfile(owner.Key); profile != nil {
			page.Profiles = append(page.Profiles, profile)
		}
		after = owner.ID
	}
	page.Next = after
}

// profileWasRemoved reports whether a user's profile is empty because they or the backend have removed it.
func (h host) profileWasRemoved(k domain.Key) bool {
	stored := profiles.Read(h.shard.Storage.Rows(domain.Actor{Kind: profiles.Kind.Name, Key: k}))
	return stored.ChangedAt != 0 && proto.Size(stored.Profile) == 0
}

// readProfile returns nil if the user has no profile.
func (h host) readProfile(k domain.Key) *archive.User {
	p := profiles.Read(h.shard.Storage.Rows(domain.Actor{Kind: profiles.Kind.Name, Key: k})).Profile
	if proto.Size(p) == 0 {
		return nil
	}
	return &archive.User{Type: archive.TypeUser, ID: k.ID, Name: p.Name, Picture: p.Picture, Data: []byte(p.Data)}
}
