//go:build linux

package bench

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"time"

	sdk "muster/clients/go"
	"muster/clients/wire"
)

// fastPlayers do what the players of `lobby --part colyseus` do, but at full speed. They use the engine, because the
// Go client needs about as much CPU as the server.
type fastPlayers struct {
	*callers
	rooms      []string // member i sits in lobby i / lobbySeats
	changes    int
	deliveries int
}

// newFastPlayers starts one server of a pair, and creates players who are not connected yet.
func (r *runner) newFastPlayers(servers pair, side int) (*fastPlayers, error) {
	t, err := servers.start(side)
	if err != nil {
		return nil, err
	}
	f, err := newFleet(t, r.opt)
	if err != nil {
		return nil, errors.Join(err, t.stop())
	}
	p, err := addPlayers(f, r.conns(comparedPlayers))
	if err != nil {
		p.close()
		return nil, err
	}
	return p, nil
}

// addPlayers creates about n players in an empty fleet.
func addPlayers(f *fleet, n int) (*fastPlayers, error) {
	p := &fastPlayers{rooms: make([]string, max(n/lobbySeats, 1))}
	p.callers = &callers{fleet: f, calls: map[uint64]rawCall{}, lastID: 1, pushed: func(_ *member, text []byte) {
		p.deliveries += bytes.Count(text, changeMark)
	}}
	for user := range lobbySeats * len(p.rooms) {
		m, err := f.add(user, "d1")
		if err != nil {
			return p, err
		}
		m.line = p.line
	}
	return p, nil
}

func (p *fastPlayers) close() {
	p.e.close()
	_ = p.t.stop() // it kills a server that does not stop
}

// newPlainLobby is a lobby that anybody may join, without a listing or an exclusive group.
func newPlainLobby() *sdk.NewLobby {
	lobby := &sdk.LobbySettings{Capacity: new(uint32(lobbySeats))}
	return &sdk.NewLobby{Kind: "plain", Settings: &sdk.RoomSettings{Join: "everyone", Lobby: lobby}}
}

// seatAll connects all players and seats them. It fills several lobbies at once, each with one player after another.
func (p *fastPlayers) seatAll() error {
	const lobbiesAtOnce = 128
	started, seated := 0, 0
	var seatPlayer func(user int)
	fillNextLobby := func() {
		if started < len(p.rooms) {
			started++
			seatPlayer((started - 1) * lobbySeats)
		}
	}
	seatPlayer = func(user int) {
		p.connectAndJoin(p.members[user], func() {
			seated++
			if (user+1)%lobbySeats == 0 {
				fillNextLobby()
			} else {
				seatPlayer(user + 1)
			}
		})
	}
	for range lobbiesAtOnce {
		fillNextLobby()
	}
	for begin := time.Now(); seated < len(p.members); p.e.poll(playersTurn) {
		if err := p.run(0, 0, nil, nil); err != nil {
			return err
		}
		if seated < len(p.members) && time.Since(begin) > 2*lobbyPatience {
			return fmt.Errorf("only %d of %d players were seated", seated, len(p.members))
		}
	}
	return p.err()
}

// connectAndJoin connects a player, who creates their lobby if they are its first.
func (p *fastPlayers) connectAndJoin(m *member, then func()) {
	room := &p.rooms[m.user/lobbySeats]
	m.after = func() {
		cmd := createCommand(newPlainLobby())
		if *room != "" {
			cmd.Method = &wire.Command_RoomJoin{RoomJoin: &wire.RoomJoin{Room: *room, ClientId: clientID()}}
		}
		p.must(m, cmd, func(r *wire.Reply) {
			*room = cmp.Or(*room, r.GetRoomCreate().GetRoom())
			then()
		})
	}
	if err := p.e.dial(&m.client, p.t.entry(m.user)); err != nil {
		p.fail(err)
	}
}

// changeNext has the next player change their data.
func (p *fastPlayers) changeNext(then func(*wire.Reply)) {
	user := changingPlayer(p.changes, len(p.rooms))
	seat := &wire.LobbySeat{Room: p.rooms[user/lobbySeats], Data: memberData(changeText(p.changes))}
	p.changes++
	p.must(p.members[user], &wire.Command{Method: &wire.Command_LobbySeat{LobbySeat: seat}}, then)
}

// changeData has the players change their data in turn for a time, and waits until every change has been delivered.
func (p *fastPlayers) changeData(d time.Duration, progress func(float64)) error {
	const maxUnanswered = 512
	begin := time.Now()
	var sendChange func(int)
	sendChange = func(int) {
		p.changeNext(func(*wire.Reply) {
			if time.Since(begin) < d {
				sendChange(0)
			}
		})
	}
	err := p.run(min(maxUnanswered, len(p.rooms)), 0, sendChange, func() { progress(time.Since(begin).Seconds()) })
	if err != nil {
		return err
	}
	want := p.changes * lobbySeats
	p.e.until(10*time.Second, func() bool { return p.deliveries >= want })
	if p.deliveries != want {
		return fmt.Errorf("%d changes produced %d deliveries", p.changes, p.deliveries)
	}
	return p.err()
}

// compareJoins measures players who connect and join a lobby, on a new server for each turn.
func (r *runner) compareJoins(servers pair) (*Result, error) {
	const run = "connect and join a lobby, at full speed"
	return r.byTurns(servers, run, "joins", func(side int) (cost, float64, error) {
		p, err := r.newFastPlayers(servers, side)
		if err != nil {
			return cost{}, 0, err
		}
		defer p.close()
		c, err := r.measured(p.fleet, p.seatAll)
		return c, float64(len(p.members)), err
	})
}

// compareChanges measures players who change their data.
func (r *runner) compareChanges(servers pair) (*Result, error) {
	const run = "lobby changes at full speed"
	var sides [2]*fastPlayers
	for side, name := range servers.names {
		p, err := r.newFastPlayers(servers, side)
		if err == nil {
			defer p.close()
			err = p.seatAll()
		}
		if err != nil {
			return newResult(servers.scenario, run), fmt.Errorf("%s: %w", name, err)
		}
		sides[side] = p
	}
	d := r.turnLength(10 * time.Second)
	return r.byTurns(servers, run, "changes", func(side int) (cost, float64, error) {
		p, before := sides[side], sides[side].changes
		c, err := r.measured(p.fleet, func() error {
			return p.changeData(d, func(s float64) {
				sides[1-side].e.poll(0) // its pings
				r.bar.Show(run+": "+servers.names[side], s, d.Seconds())
			})
		})
		return c, float64(p.changes - before), err
	})
}
