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
	playInterval = 2 * time.Second // average time between two actions of a player
	maxDropout   = 8 * time.Second // longest time that a player stays disconnected
)

// player joins and leaves the lobbies of a venue. A player runs one operation at a time and waits for its result,
// because an abandoned operation could take effect at any later time.
type player struct {
	l     *workload
	b     *lobbyHistory
	venue *venue
	name  string
	rnd   *rand.Rand
	doing atomic.Pointer[string] // the operation in progress; nil if none

	client     *sdk.Client
	lobby      *sdk.Lobby // nil without a seat
	seatNumber uint64
}

// run performs random actions until work ends. The client stays connected until ctx ends.
func (p *player) run(work, ctx context.Context) {
	sleep(work, time.Duration(p.rnd.Int64N(int64(p.l.arrival))))
	for p.connect(ctx); sleep(work, time.Duration(p.rnd.Int64N(int64(2*playInterval)))); {
		p.doRandomAction(ctx)
	}
	p.doing.Store(nil)
}

func (p *player) connect(ctx context.Context) {
	p.beginOp("connect")
	for p.client = nil; p.client == nil && ctx.Err() == nil; {
		p.client, _ = p.l.dial(ctx, p.name, sdk.Options{OnConnection: p.recordConnection}, nil)
	}
	if p.client != nil {
		context.AfterFunc(ctx, p.client.Close)
	}
}

func (p *player) recordConnection(c sdk.Connection) {
	what := "connected to " + c.Session.Node
	if !c.Up {
		what = fmt.Sprint("not connected: ", c.Err)
	}
	p.b.recordConnection(p.name, p.l.now(), what)
}

func (p *player) beginOp(what string) time.Duration {
	p.doing.Store(&what)
	return p.l.now()
}

// recordOp records an operation that has just returned.
func (p *player) recordOp(lobby string, kind seatOpKind, call time.Duration, r lobbyValue) {
	op := seatOp{lobby: lobby, kind: kind, who: p.venue.bitOf(p.name), lobbyValue: r, call: call, ret: p.l.now()}
	p.b.withLock(func() { p.b.ops = append(p.b.ops, op) })
}

// recordSnapshot records and checks a lobby state that an operation returned.
func (p *player) recordSnapshot(kind seatOpKind, call time.Duration, s *sdk.RoomState) {
	p.recordOp(s.Room, kind, call, p.venue.valueOf(s))
	p.b.checkState(p.name, s)
}

// succeeded reports whether err is nil. It records a violation for an error whose code is not expected.
func (p *player) succeeded(err error, expected ...wire.Code) bool {
	var refused *sdk.Error
	if err != nil && p.client.Err() == nil && !errors.Is(err, context.Canceled) &&
		!(errors.As(err, &refused) && slices.Contains(expected, refused.Code)) {
		p.l.recordError(p.name, "cannot "+*p.doing.Load(), err)
	}
	return err == nil
}

func (p *player) doRandomAction(ctx context.Context) {
	p.verifySeat()
	if p.lobby == nil {
		p.join(ctx, p.venue.lobbies[p.rnd.IntN(len(p.venue.lobbies))], false)
		return
	}
	other := without(p.venue.lobbies, []string{p.lobby.ID()})[0]
	switch what := p.rnd.IntN(20); {
	case what < 3:
		p.quit(ctx)
	case what < 7:
		p.join(ctx, other, what > 3)
	case what < 8:
		p.dropOut(ctx)
	case what < 10:
		p.beginOp("change team")
		p.succeeded(p.lobby.Move(ctx, &sdk.Move{Type: teams[what%2]}), wire.CodeFull)
	case what < 13:
		p.beginOp("get ready")
		p.succeeded(p.lobby.Ready(ctx, what > 10), wire.CodeConflict) // the owner may just have changed the document
	case p.lobby.State().Role == "owner":
		p.write(ctx)
	default:
		call := p.beginOp("read")
		if s, err := p.client.GetRoom(ctx, p.lobby.ID()); p.succeeded(err) {
			p.recordSnapshot(opRead, call, s)
		}
	}
}

// verifySeat checks that the player still has their seat.
func (p *player) verifySeat() {
	if p.lobby == nil || p.client.Err() != nil {
		return
	}
	has := p.lobby.State().Seat(p.name).GetNumber()
	if p.lobby.Err() != nil {
		has = 0
	}
	p.b.checkSeatKept(p.name, p.lobby.ID(), p.seatNumber, has, p.lobby.Err())
	if has != p.seatNumber {
		p.lobby = nil
	}
}

// join requests a seat. If the player already has one, a switch releases it; without a switch, the join must fail.
func (p *player) join(ctx context.Context, id string, switches bool) {
	call, old := p.beginOp("join "+id), p.lobby
	l, err := p.client.JoinLobby(ctx, &sdk.Join{Room: id, Switch: switches})
	p.succeeded(err, wire.CodeFull, wire.CodeElsewhere)
	switch {
	case errors.Is(err, &sdk.Error{Code: wire.CodeFull}):
		p.recordOp(id, opFull, call, lobbyValue{})
	case err != nil:
		p.recordOp(id, opElsewhere, call, lobbyValue{})
		if old != nil && !switches {
			p.b.checkSeatedIn(p.name, "a join", []string{old.ID()}, []string{old.ID()})
		}
	default:
		p.recordOp(id, opJoin, call, lobbyValue{})
		p.subscribe(ctx, l, call)
		p.seatNumber = l.State().Seat(p.name).GetNumber()
		if old != nil && !switches {
			p.b.checkSeatedIn(p.name, "a join", []string{old.ID(), id}, []string{old.ID()})
		} else if old != nil {
			p.beginOp("release the seat in " + old.ID())
			<-old.Done()
			p.recordOp(old.ID(), opQuit, call, lobbyValue{})
		}
	}
}

// subscribe records the state and the changes of a lobby that the player has just joined.
func (p *player) subscribe(ctx context.Context, l *sdk.Lobby, call time.Duration) {
	p.lobby = l
	p.recordSnapshot(opSnapshot, call, l.State().RoomState)
	p.l.running.Go(func() {
		var before *sdk.RoomState
		for c, err := range l.Changes(ctx) {
			if err != nil {
				return
			}
			p.b.checkState(p.name, c.State.RoomState)
			if c.Entry != nil {
				p.b.recordEntry(p.l.now(), before, c.Entry)
			}
			before = c.State.RoomState
		}
	})
}

func (p *player) quit(ctx context.Context) {
	if call := p.beginOp("quit"); p.succeeded(p.lobby.Quit(ctx)) {
		p.recordOp(p.lobby.ID(), opQuit, call, lobbyValue{})
		p.lobby = nil
	}
}

// write changes the document, unless the player has stopped being the owner meanwhile.
func (p *player) write(ctx context.Context) {
	call := p.beginOp("write")
	text := fmt.Sprint(p.name, " ", call)
	s, err := p.client.SetRoom(ctx, &sdk.RoomSet{
		Room: p.lobby.ID(), Document: &sdk.RoomDocument{Public: fmt.Sprintf(`{"text":%q}`, text)},
	})
	if p.succeeded(err, wire.CodePermissionDenied) {
		p.recordOp(s.Room, opWrite, call, lobbyValue{text: text})
		if s.Lobby != nil { // a retry that follows the loss of the seat returns only the ID
			p.recordSnapshot(opSnapshot, call, s)
		}
	}
}

// dropOut simulates a crash and restart of the player's client, which then returns to its seat.
func (p *player) dropOut(ctx context.Context) {
	k := dropout{user: p.name, lobby: p.lobby.ID(), after: p.lobby.State().Head, from: p.l.now()}
	p.b.recordConnection(p.name, k.from, "dropped out")
	p.client.Close()
	sleep(ctx, time.Duration(p.rnd.Int64N(int64(maxDropout)>>p.rnd.IntN(4))))
	p.connect(ctx)
	if p.client == nil {
		return
	}
	call := p.beginOp("rejoin")
	l, err := p.client.JoinLobby(ctx, &sdk.Join{Room: k.lobby})
	p.lobby = nil
	if p.succeeded(err) {
		p.subscribe(ctx, l, max(0, call-staleReads)) // a rejoin changes nothing, so it may be stale like a read
		k.upTo, k.to = l.State().Head, p.l.now()
		p.b.recordConnection(p.name, k.to, "rejoined")
		p.b.withLock(func() { p.b.dropouts = append(p.b.dropouts, k) })
	}
}

// venue is a pair of lobbies and a group of players that outnumbers their seats.
type venue struct {
	lobbies []string
	players []*player
}

func (v *venue) bitOf(user string) playerSet {
	return 1 << slices.IndexFunc(v.players, func(p *player) bool { return p.name == user })
}

func (v *venue) player(user string) *player {
	return v.players[bits.TrailingZeros64(uint64(v.bitOf(user)))]
}

func (v *venue) valueOf(s *sdk.RoomState) (r lobbyValue) {
	for _, seat := range s.Lobby.GetSeats() {
		if seat.State != "pending" {
			r.members |= v.bitOf(seat.User)
		}
	}
	var public struct{ Text string }
	_ = json.Unmarshal([]byte(s.Document.GetPublic()), &public) // the document is empty at first
	return lobbyValue{r.members, public.Text}
}
