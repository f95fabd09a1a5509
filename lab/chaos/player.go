//go:build linux

package chaos

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/bits"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	sdk "muster/clients/go"
	"muster/clients/wire"
)

const (
	playEach = 2 * time.Second // between two acts of a player, on average
	dropMost = 8 * time.Second // that one drops out for
)

// player comes and goes in the lobbies of its venue. It does one thing at a time, and waits for the outcome: what is
// given up may happen at any later time.
type player struct {
	l     *load
	b     *seatBook
	venue *venue
	name  string
	rnd   *rand.Rand
	doing atomic.Pointer[string] // what it waits for; nil: nothing

	client *sdk.Client
	lobby  *sdk.Lobby // nil: it has no seat
	number uint64     // of the seat
}

// live acts until work ends. The client stays until ctx does.
func (p *player) live(work, ctx context.Context) {
	pause(work, time.Duration(p.rnd.Int64N(int64(p.l.arrival))))
	for p.connect(ctx); pause(work, time.Duration(p.rnd.Int64N(int64(2*playEach)))); {
		p.act(ctx)
	}
	p.doing.Store(nil)
}

func (p *player) connect(ctx context.Context) {
	p.begins("connect")
	for p.client = nil; p.client == nil && ctx.Err() == nil; {
		p.client, _ = p.l.dial(ctx, p.name, sdk.Options{}, nil)
	}
	if p.client != nil {
		context.AfterFunc(ctx, p.client.Close)
	}
}

func (p *player) begins(what string) time.Duration {
	p.doing.Store(&what)
	return p.l.now()
}

// did notes an operation that has ended just now.
func (p *player) did(lobby string, verb seatVerb, call time.Duration, r roster) {
	op := seatOp{lobby: lobby, verb: verb, who: p.venue.crew(p.name), roster: r, call: call, back: p.l.now()}
	p.b.note(func() { p.b.ops = append(p.b.ops, op) })
}

// saw notes a snapshot.
func (p *player) saw(verb seatVerb, call time.Duration, s *sdk.RoomState) {
	p.did(s.Room, verb, call, p.venue.roster(s))
	p.b.shown(p.name, s)
}

// went reports that there was no error. Of refusals only some are expected.
func (p *player) went(err error, expected ...wire.Code) bool {
	var refused *sdk.Error
	if err != nil && p.client.Err() == nil && !errors.Is(err, context.Canceled) &&
		!(errors.As(err, &refused) && slices.Contains(expected, refused.Code)) {
		p.l.failed(p.name, "cannot "+*p.doing.Load(), err)
	}
	return err == nil
}

func (p *player) act(ctx context.Context) {
	p.look()
	if p.lobby == nil {
		p.join(ctx, p.venue.lobbies[p.rnd.IntN(len(p.venue.lobbies))], false)
		return
	}
	other := rest(p.venue.lobbies, []string{p.lobby.ID()})[0]
	switch what := p.rnd.IntN(20); {
	case what < 3:
		p.quit(ctx)
	case what < 7:
		p.join(ctx, other, what > 3)
	case what < 8:
		p.dropOut(ctx)
	case what < 10:
		p.begins("change team")
		p.went(p.lobby.Move(ctx, &sdk.Move{Type: teams[what%2]}), wire.CodeFull)
	case what < 13:
		p.begins("get ready")
		p.went(p.lobby.Ready(ctx, what > 10), wire.CodeConflict) // the owner may just have changed the document
	case p.lobby.State().Role == "owner":
		p.write(ctx)
	default:
		call := p.begins("read")
		if s, err := p.client.GetRoom(ctx, p.lobby.ID()); p.went(err) {
			p.saw(reads, call, s)
		}
	}
}

// look finds out whether the player still has its seat.
func (p *player) look() {
	if p.lobby == nil || p.client.Err() != nil {
		return
	}
	has := p.lobby.State().Seat(p.name).GetNumber()
	if p.lobby.Err() != nil {
		has = 0
	}
	p.b.holds(p.name, p.lobby.ID(), p.number, has, p.lobby.Err())
	if has != p.number {
		p.lobby = nil
	}
}

// join asks for a seat. One that the player has goes by a switch; else it is in the way.
func (p *player) join(ctx context.Context, id string, switches bool) {
	call, old := p.begins("join "+id), p.lobby
	l, err := p.client.JoinLobby(ctx, &sdk.Join{Room: id, Switch: switches})
	p.went(err, wire.CodeFull, wire.CodeElsewhere)
	switch {
	case errors.Is(err, &sdk.Error{Code: wire.CodeFull}):
		p.did(id, findsFull, call, roster{})
	case err != nil:
		p.did(id, strays, call, roster{})
		if old != nil && !switches {
			p.b.sits(p.name, "a join", []string{old.ID()}, []string{old.ID()})
		}
	default:
		p.did(id, joins, call, roster{})
		p.sit(ctx, l, call)
		p.number = l.State().Seat(p.name).GetNumber()
		if old != nil && !switches {
			p.b.sits(p.name, "a join", []string{old.ID(), id}, []string{old.ID()})
		} else if old != nil {
			p.begins("release the seat in " + old.ID())
			<-old.Done()
			p.did(old.ID(), quits, call, roster{})
		}
	}
}

// sit follows a lobby that the player has just joined.
func (p *player) sit(ctx context.Context, l *sdk.Lobby, call time.Duration) {
	p.lobby = l
	p.saw(isShown, call, l.State().RoomState)
	p.l.running.Go(func() {
		var before *sdk.RoomState
		for c, err := range l.Changes(ctx) {
			if err != nil {
				return
			}
			p.b.shown(p.name, c.State.RoomState)
			if c.Entry != nil {
				p.b.told(p.l.now(), before, c.Entry)
			}
			before = c.State.RoomState
		}
	})
}

func (p *player) quit(ctx context.Context) {
	if call := p.begins("quit"); p.went(p.lobby.Quit(ctx)) {
		p.did(p.lobby.ID(), quits, call, roster{})
		p.lobby = nil
	}
}

// write changes the document, unless the player has stopped being the owner meanwhile.
func (p *player) write(ctx context.Context) {
	call := p.begins("write")
	text := fmt.Sprint(p.name, " ", call)
	s, err := p.client.SetRoom(ctx, &sdk.RoomSet{
		Room: p.lobby.ID(), Document: &sdk.RoomDocument{Public: fmt.Sprintf(`{"text":%q}`, text)},
	})
	if p.went(err, wire.CodePermissionDenied) {
		p.did(s.Room, writes, call, roster{text: text})
		p.saw(isShown, call, s)
	}
}

// dropOut has the player's program end without a word, and go back to its seat when it has started again.
func (p *player) dropOut(ctx context.Context) {
	k := blink{user: p.name, lobby: p.lobby.ID(), after: p.lobby.State().Head, from: p.l.now()}
	p.client.Close()
	pause(ctx, time.Duration(p.rnd.Int64N(int64(dropMost)>>p.rnd.IntN(4))))
	p.connect(ctx)
	if p.client == nil {
		return
	}
	call := p.begins("rejoin")
	l, err := p.client.JoinLobby(ctx, &sdk.Join{Room: k.lobby})
	p.lobby = nil
	if p.went(err) {
		p.sit(ctx, l, max(0, call-staleReads)) // it has changed nothing
		k.upTo, k.to = l.State().Head, p.l.now()
		p.b.note(func() { p.b.blinks = append(p.b.blinks, k) })
	}
}

// venue is two lobbies, and more players than they have seats.
type venue struct {
	lobbies []string
	players []*player
}

var teams = [2]string{"red", "blue"}

func (v *venue) crew(user string) crew {
	return 1 << slices.IndexFunc(v.players, func(p *player) bool { return p.name == user })
}

func (v *venue) player(user string) *player {
	return v.players[bits.TrailingZeros64(uint64(v.crew(user)))]
}

func (v *venue) roster(s *sdk.RoomState) (r roster) {
	for _, seat := range s.Lobby.GetSeats() {
		if seat.State != "pending" {
			r.members |= v.crew(seat.User)
		}
	}
	var public struct{ Text string }
	_ = json.Unmarshal([]byte(s.Document.GetPublic()), &public) // it has none at first
	return roster{r.members, public.Text}
}
