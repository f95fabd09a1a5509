package request

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/internal/displaytext"
)

func checkProfileSet(from Caller, m *wire.ProfileSet) *Fault {
	if !from.Imported {
		m.Name = displaytext.Clean(m.Name)
	}
	scheme, rest, _ := strings.Cut(m.Picture, "://")
	isURL := (scheme == "https" || scheme == "http") && rest != "" &&
		!strings.ContainsFunc(rest, func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) })
	switch {
	case utf8.RuneCountInString(m.Name) > wire.MaxName:
		return Bad("profile.set.name: must be at most %d characters", wire.MaxName)
	case m.Picture != "" && (!isURL || len(m.Picture) > wire.MaxPicture):
		return Bad("profile.set.picture: must be an https or http URL of at most %d bytes", wire.MaxPicture)
	case m.Data == "":
		return nil
	case m.Data[0] != '{' || len(m.Data) > wire.MaxProfileData:
		return Bad("profile.set.data: must be a JSON object of at most %d bytes", wire.MaxProfileData)
	}
	return checkBody(from, m.Data).In("profile.set.data")
}

func checkProfiles(from Caller, m *wire.Profiles) *Fault {
	switch {
	case len(m.Users) > wire.MaxProfiles || len(m.Unwatch) > wire.MaxProfiles:
		return Over("profiles: users and unwatch can each have at most %d IDs", wire.MaxProfiles)
	case (m.Watch || len(m.Unwatch) > 0) && (from.Backend || from.Sessionless):
		return Bad("profiles: watch and unwatch require a session")
	}
	return cmp.Or(from.users("profiles.users", m.Users), from.users("profiles.unwatch", m.Unwatch))
}

// ProfileQueries returns one query for each shard that holds the profile of one of the users. The viewer is empty for
// the backend, which sees all profiles.
func ProfileQueries(app, viewer string, users []string) []*link.Up {
	distinct := slices.Compact(slices.Sorted(slices.Values(users)))
	return AskByShard(app, link.KindUser, distinct, func(part []string) *link.Ask {
		query := &link.ProfilesQuery{Users: part, Viewer: viewer, Unfiltered: viewer == ""}
		return &link.Ask{What: &link.Ask_Profiles{Profiles: query}}
	})
}

// AskByShard returns one query for each shard that holds some of the users or rooms.
func AskByShard(app, kind string, ids []string, build func(part []string) *link.Ask) (queries []*link.Up) {
	var parts [link.Shards][]string
	for _, id := range ids {
		n := link.ShardOf(app, kind, id)
		parts[n] = append(parts[n], id)
	}
	for n, part := range parts {
		if part != nil {
			ask := build(part)
			ask.App = app
			queries = append(queries, &link.Up{Shard: uint32(n), Body: &link.Up_Ask{Ask: ask}})
		}
	}
	return queries
}

// HasProfile reports whether a shard's answer for a user, which may be nil, is a profile and not just their ID.
func HasProfile(p *wire.Profile) bool {
	return p.GetName() != "" || p.GetPicture() != "" || p.GetData() != ""
}

// ProfilesReply returns the reply to the command profiles. It modifies the slice.
func ProfilesReply(c *wire.Command, found []*wire.Profile) *wire.Reply {
	found = slices.DeleteFunc(found, func(p *wire.Profile) bool { return !HasProfile(p) })
	slices.SortFunc(found, func(a, b *wire.Profile) int { return strings.Compare(a.User, b.User) })
	return &wire.Reply{Id: c.Id, Body: &wire.Reply_Profiles{Profiles: &wire.ProfilesReply{Profiles: found}}}
}
