package presence

import "slices"

// A lobby notifies its members while it can be joined. Each member stores that as a claim whose ID is the lobby's. The
// claim itself is never shown: others see only View.Joinable.

const (
	lobbySource = "lobby"
	lobbyClaims = 2 // only the two latest are kept, enough for a party and a game
)

// Joinable is a transfer from a lobby that reports whether friends can join the user there.
type Joinable struct{ On bool }

func (Joinable) transferred() {}

func (c claim) ofLobby() bool { return c.Source == lobbySource }

// lobbies returns the lobbies in which others can join the user, oldest first.
func (u *User) lobbies() (rooms []string) {
	for _, c := range u.claims() {
		if c.ofLobby() {
			rooms = append(rooms, c.ID)
		}
	}
	return rooms
}

// JoinableIn returns the most recent lobby in which others can join the user, or "" if there is none.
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
	u.putClaim(claim{Claim: Claim{ID: room, Source: lobbySource}, at: u.nextClaimTime(now)}, out)
}
