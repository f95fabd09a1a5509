package presence

import "slices"

// A lobby that can be joined tells its members. A user keeps that as a claim under the lobby's id, which nobody is
// shown: others learn only that there is one.

const (
	lobbySource = "lobby"
	lobbyClaims = 2 // the latest: a party and a game
)

// Joinable is what a lobby says: friends can join the user there, or no longer.
type Joinable struct{ On bool }

func (Joinable) transferred() {}

func (c claim) ofLobby() bool { return c.Source == lobbySource }

// lobbies are those in which the user can be joined, the latest last.
func (u *User) lobbies() (rooms []string) {
	for _, c := range u.claims() {
		if c.ofLobby() {
			rooms = append(rooms, c.ID)
		}
	}
	return rooms
}

// JoinableIn is the lobby in which others join the user; "": there is none.
func (u *User) JoinableIn() string {
	if rooms := u.lobbies(); len(rooms) > 0 {
		return rooms[len(rooms)-1]
	}
	return ""
}

func (u *User) setJoinable(now int64, room string, on bool, out *Output) {
	rooms := u.lobbies()
	switch has := slices.Contains(rooms, room); {
	case has == on:
		return
	case has:
		u.endClaim(&EndClaim{ID: room}, out)
		return
	case len(rooms) == lobbyClaims:
		u.endClaim(&EndClaim{ID: rooms[0]}, out)
	}
	for _, old := range u.claims() { // what is stored is ordered by it
		now = max(now, old.at+1)
	}
	u.putClaim(claim{Claim: Claim{ID: room, Source: lobbySource}, at: now}, out)
}
