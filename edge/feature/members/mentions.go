package members

import (
	"cmp"
	"slices"
	"strings"

	"muster/actors/link"
	"muster/clients/wire"
	"muster/edge/request"
)

const (
	maxNameCandidates = 200 // with more, some are left unconfirmed, so no name is known to be unique

	everyone = "room" // in mentions, whoever has that name or ID
)

// HasTypedMentions implements request.MemberSearch.
func (r *Rosters) HasTypedMentions(room string) bool {
	return slices.Contains(r.mentionKinds, "*") || slices.Contains(r.mentionKinds, wire.KindOf(room))
}

// FindMentions implements request.MemberSearch. After each @, the longest name wins, unless several members have it.
// A user without a name goes by their ID, and so does one whose profile the caller may not see. @room mentions
// everyone, if the caller may do that.
func (r *Rosters) FindMentions(
	from request.Caller, room, text string, known []request.Mention,
) ([]request.Mention, *wire.Error) {
	tails := afterSigns(text)
	from.Charge(foldingWork(text, tails))
	if len(tails) == 0 {
		return nil, nil
	}
	members, err := r.namedIn(from, room, tails)
	if err != nil {
		return nil, err
	}
	members = append(slices.DeleteFunc(members, passesForEveryone), request.Mention{User: everyone, Name: everyone})
	found := matchNames(tails, members, known)
	if !slices.ContainsFunc(found, isEveryone) {
		return found, nil
	}
	allowed, err := r.mayMentionEveryone(from, room)
	if !allowed {
		found = slices.DeleteFunc(found, isEveryone)
	}
	return found, err
}

// foldingWork returns the cost of finding a text's tails. Folding can make a text several times as long.
func foldingWork(text string, tails []tail) int {
	size := len(text)
	if len(tails) > 0 {
		size = max(size, len(tails[0].folded))
	}
	return link.WorkPerMentionKiB * size >> 10
}

func isEveryone(m request.Mention) bool { return m.User == everyone }

func passesForEveryone(m request.Mention) bool {
	return isEveryone(m) || strings.EqualFold(m.Name, everyone)
}

// mayMentionEveryone reports whether a room would accept that mention from the caller. It rejects the whole message
// otherwise, so a typed @room must then stay plain text. As in the UI kit, a direct room has no use for it.
func (r *Rosters) mayMentionEveryone(from request.Caller, room string) (bool, *wire.Error) {
	if wire.KindOf(room) == wire.DirectKind {
		return false, nil
	}
	c := &wire.Command{Method: &wire.Command_RoomGet{RoomGet: &wire.RoomGet{Room: room}}}
	response, _ := r.call(request.Of(c).Messages(from, c)[0])
	if err := request.SocketRefusal(response); err != nil {
		return false, err
	}
	state := response.GetResult().GetReply().GetRoomGet()
	isModerator := state.GetRole() == "moderator" || state.GetRole() == "owner"
	return isModerator || state.GetMembers() <= wire.MaxMentionAllMembers, nil
}

// matchNames returns the members whose names start some tails, except where a known mention is at least as long.
func matchNames(tails []tail, members, known []request.Mention) (found []request.Mention) {
	memberNames := indexMentions(members)
	knownNames := indexMentions(known)
	for _, t := range tails {
		picked, _ := knownNames.longestName(t, known)
		m, unique := memberNames.longestName(t, members)
		isOtherWord := isEveryone(m) && !strings.EqualFold(m.Name, everyone) // such as rõõm
		if unique && len(m.Name) > len(picked.Name) && !isOtherWord && !slices.Contains(found, m) {
			found = append(found, m)
		}
	}
	return found
}

// namedIn returns the members whose names may start one of some tails, with the names that the caller sees.
func (r *Rosters) namedIn(from request.Caller, room string, tails []tail) ([]request.Mention, *wire.Error) {
	access, err := r.readMembers(from, &wire.RoomMembers{Room: room, Users: []string{from.User}})
	if err != nil {
		return nil, err
	}
	roster, err := r.current(from, room, access.Version)
	if err != nil {
		return nil, err
	}
	users := findNamed(roster, tails)
	if len(users) == 0 {
		return nil, nil
	}
	from.Charge(link.WorkPerLookup * len(users))
	page, err := r.readMembers(from, &wire.RoomMembers{Room: room, Users: users, Limit: wire.MaxMembersPage})
	if err != nil {
		return nil, err
	}
	profiles, err := r.readProfiles(from.App, from.User, users)
	names := map[string]string{}
	for _, p := range profiles {
		names[p.User] = p.Name
	}
	var members []request.Mention
	for _, m := range page.GetMembers() {
		members = append(members, request.Mention{User: m.User, Name: cmp.Or(names[m.User], m.User)})
	}
	return members, err
}

// findNamed returns the users of a roster whose name or ID starts one of some tails, or none if there are too many.
func findNamed(roster snapshot, tails []tail) (users []string) {
	seenNames := map[string]bool{}
	seenMembers := map[int]bool{}
	for _, t := range tails {
		for _, entries := range roster.names().matches(t.prefixes()) {
			if seenNames[entries[0].folded] {
				continue
			}
			seenNames[entries[0].folded] = true
			for _, e := range entries {
				if !seenMembers[e.index] {
					seenMembers[e.index] = true
					users = append(users, roster.members[e.index].user)
				}
				if len(users) > maxNameCandidates {
					return nil
				}
			}
		}
	}
	return users
}
